package simulation;

import checkers.Property;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import sampo.config.RestoreSettings;
import sampo.config.Settings.ClusterState;
import sampo.config.Survivor;
import sampo.startup.MemberRecord;
import sampo.startup.StartupFlags;
import simulation.LifeExcuses.Beginning;
import simulation.LifeExcuses.Excuse;
import simulation.LifeExcuses.Position;

/// Checks the properties of an [Installation] against the contents of its disks, never against the
/// evidence of a member. It grants [LifeExcuses] when a history begins.
///
/// - [Property#ONE_HISTORY] has no excuse: a write has one place while any directory has it.
/// - [Property#NEWEST_STATE] for writes and [Property#LINEARIZABILITY] for reads: a response lacks
///   no write that an earlier one has shown, as long as that write is kept anywhere.
/// - [Property#FRESH_REVISIONS] and [Property#OWN_BACKUPS].
final class LifeChecker {

  /// The `--continue-from` to which a member has given way, and the state of that survivor.
  private record GivenWay(Survivor order, LifeWrite state) {}

  final LifeExcuses excuses;
  private final Installation cluster;
  private final Life life;
  private final Map<RestoreSettings, Integer> declaredIn = new HashMap<>();
  private final Map<LifeDirectory, GivenWay> givenWay = new HashMap<>();
  private final Set<LifeHost> toldNew = new HashSet<>();
  private final List<LifeWrite> aside = new ArrayList<>();

  /// The states of the directories that the operator has thrown away.
  private final List<LifeWrite> discarded = new ArrayList<>();

  /// The directories that were rolled back, each with the write that it must get again.
  private final Map<LifeDirectory, LifeWrite> olderCopies = new HashMap<>();

  /// The revisions with which recoveries have begun.
  private final TreeSet<Long> firstRevisions = new TreeSet<>(Set.of(0L));

  private @Nullable Installation original;
  private Position newest = new Position(LifeWrite.NONE, 0);

  /// The [Life#nextNumber] of the last bootstrap by a quorum with the state `new`; 0 for none.
  private long quorumWipedAt;

  private int episode;
  private boolean countsBackups;
  private boolean hadOwnRecord;

  LifeChecker(Installation cluster) {
    this.cluster = cluster;
    this.life = cluster.life;
    this.excuses = new LifeExcuses(life);
  }

  /// The newest state that a response has shown.
  Position newest() {
    return newest;
  }

  // -- stores and responses

  LifeWrite applied(LifeHost host, LifeWrite last, ByteString value) {
    LifeWrite write = life.applied(value, last);
    if (write.parent != last && isLostWithItsDisks(write)) {
      life.forget(value);
      write = life.applied(value, last);
    }
    if (write.parent != last) {
      life.fail(
          Property.ONE_HISTORY,
          "%s applies %s after %s, and another member after %s"
              .formatted(host, write, last, write.parent));
    }
    return write;
  }

  /// The log of a stale survivor may still have its request, or its member may propose it again.
  private boolean isLostWithItsDisks(LifeWrite write) {
    return Stream.concat(aside.stream(), directories().map(each -> each.last))
        .noneMatch(each -> each.contains(write));
  }

  void installs(LifeHost host, LifeWrite received) {
    if (!received.contains(host.directory.last)) {
      life.fail(
          Property.ONE_HISTORY,
          "%s loses %s to the store of a peer".formatted(host, host.directory.last));
    }
  }

  /// @param before the result of [#newest] when the request was sent
  void acknowledged(LifeHost host, Position now, Position before) {
    life.tally.add("operations");
    life.detail(() -> "%s acknowledges %s after %s".formatted(host, now, now.write().parent));
    requireNothingLost(Property.NEWEST_STATE, host, now, before);
    if (now.revision() <= before.revision() && !excuses.coverRevision(now, before)) {
      life.fail(
          Property.FRESH_REVISIONS, "%s acknowledges %s after %s".formatted(host, now, before));
    }
  }

  /// @param before the result of [#newest] when the request was sent
  void read(LifeHost host, Position now, Position before) {
    life.tally.add("reads");
    life.detail(() -> "%s reads %s".formatted(host, now));
    // A higher revision without a write is no stale read: a recovery has lost that write.
    boolean isLater = now.revision() > before.revision();
    requireNothingLost(
        isLater ? Property.NEWEST_STATE : Property.LINEARIZABILITY, host, now, before);
  }

  private void requireNothingLost(Property property, LifeHost host, Position now, Position before) {
    LifeWrite state = now.write();
    for (var lost = before.write(); !state.contains(lost); lost = lost.parent) {
      if (lost.isAcknowledged && !mayLack(state, lost)) {
        life.fail(property, "%s responds with %s, without %s".formatted(host, now, lost));
      }
    }
    state.isAcknowledged |= state != LifeWrite.NONE;
    if (!newest.write().contains(state)) {
      newest = now;
    }
  }

  private boolean mayLack(LifeWrite state, LifeWrite lost) {
    if (isKept(lost)) {
      return excuses.coverLoss(state, lost);
    }
    if (discarded.stream().anyMatch(each -> each.contains(lost))) {
      excuses.use(Excuse.GIVEN_UP);
    }
    return true;
  }

  private boolean isKept(LifeWrite write) {
    return Stream.of(
            aside.stream(),
            directories().map(each -> each.last),
            cluster
                .allLocations()
                .filter(_ -> countsBackups)
                .flatMap(each -> each.timelines.stream())
                .map(LifeLocation.Backup::last))
        .flatMap(each -> each)
        .anyMatch(each -> each.contains(write));
  }

  private Stream<LifeDirectory> directories() {
    return cluster.members().stream()
        .map(each -> each.directory)
        .filter(each -> each != null && !each.isRemoved);
  }

  // -- decisions

  /// A history that begins now with a restored store.
  Beginning fromBackup(LifeWrite state, long firstRevision) {
    return new Beginning(state, false, firstRevision, life.nextNumber());
  }

  /// A history that begins now with the store and the log of a member.
  Beginning fromDirectory(LifeDirectory directory, long firstRevision) {
    return new Beginning(directory.last, true, firstRevision, life.nextNumber());
  }

  /// @param hasAskedInVain whether it has asked, and a member was silent or none has listed it
  /// @param silent the addresses that have not responded to its last questions
  void bootstraps(LifeHost host, StartupFlags flags, boolean hasAskedInVain, Set<String> silent) {
    var beginning = fromBackup(LifeWrite.NONE, 0);
    countsBackups =
        cluster.members().stream().allMatch(each -> each.restore.automatic())
            && flags.restore().isOn();
    if (flags.state() == ClusterState.NEW
        && (newestRecord(host, flags).isEmpty()
            || (hasAskedInVain && !isWarned(host, flags, silent)))) {
      toldNew.add(host);
      if (2 * toldNew.size() > flags.cluster().members().size()) {
        excuses.grant(Excuse.QUORUM_WIPED_WITH_STATE_NEW, beginning);
        quorumWipedAt = beginning.number();
      }
    }
    if (flags.state() != ClusterState.EXISTING) {
      noteUnknown(host, flags, beginning);
    }
  }

  void recovers(LifeHost host, StartupFlags flags, boolean isDeclared, Beginning beginning) {
    countsBackups = true;
    cluster
        .those(each ->
            each != host && each.member == null && each.directory != null && each.survivor != null)
        .forEach(
            each -> givenWay.put(each.directory, new GivenWay(each.survivor, beginning.state())));
    noteUnknown(host, flags, beginning);
    if (olderCopies.containsKey(host.directory)) {
      grantOlderCopy(beginning);
    }
    if (original != null && !original.checker.isTwin(cluster)) {
      requireOwnBackups(host);
    } else if (original != null) {
      excuses.use(Excuse.SECOND_CLUSTER_WITH_SAME_FLAGS);
    }
    if ((isDeclared && (flags.restore().acceptsLoss() || isFirstUse(flags.restore(), beginning)))
        || (host.directory != null && flags.survivor() != null && flags.survivor().acceptsLoss())) {
      excuses.grant(Excuse.GIVEN_UP, beginning);
    }
    noteRevisions(host, beginning);
  }

  private void noteRevisions(LifeHost host, Beginning beginning) {
    long firstRevision = beginning.firstRevision();
    long seen = Math.max(newest.revision(), cluster.client.watcher.revision());
    long trace =
        LongStream.concat(
                directories().mapToLong(each -> each.revision),
                cluster
                    .allLocations()
                    .filter(each -> each.isReadable)
                    .mapToLong(
                        each -> Math.max(each.owedRevision, each.highestRevision(life.millis()))))
            .reduce(0, Math::max);
    if (trace < firstRevisions.floor(seen)) {
      excuses.grant(Excuse.NO_TRACE, beginning);
    }
    firstRevisions.add(firstRevision);
    if (host.location != null && host.location.isWritable) {
      host.location.owedRevision = firstRevision;
    }
  }

  /// A declaration gives writes up only in the episode in which it is first restored.
  private boolean isFirstUse(RestoreSettings declaration, Beginning beginning) {
    if (declaredIn.computeIfAbsent(declaration, _ -> episode) == episode) {
      return true;
    }
    if (cluster.those(each -> each.restore.equals(declaration)).stream()
        .noneMatch(each -> each.location != null && each.location.hasUsed(declaration))) {
      excuses.grant(Excuse.DECLARED_RESTORE_REPEATED, beginning);
    }
    return false;
  }

  private void requireOwnBackups(LifeHost host) {
    if (!hadOwnRecord) {
      life.fail(Property.OWN_BACKUPS, host + " restores the backups of another installation");
    }
  }

  private void noteUnknown(LifeHost host, StartupFlags flags, Beginning beginning) {
    var known = new ArrayList<>(List.of(host));
    for (int next = 0; next < known.size(); next++) {
      LifeHost each = known.get(next);
      var named =
          new HashSet<>(newestRecord(each, flags).map(MemberRecord::addresses).orElse(Set.of()));
      each.listed.values().forEach(urls -> named.add(urls.getFirst().address()));
      if (each.directory != null && !each.directory.isRemoved) {
        named.addAll(LifeDirectory.addresses(each.directory.members));
      }
      known.addAll(cluster.those(other -> named.contains(other.address) && !known.contains(other)));
    }
    if (known.size() < cluster.members().size()) {
      var ofNamed =
          known.stream()
              .filter(each -> each.directory != null && !each.directory.isRemoved)
              .map(each -> each.directory.last);
      excuses.grant(
          Excuse.UNKNOWN_MEMBER,
          beginning,
          Stream.concat(ofNamed, Stream.of(beginning.state())).toList());
    }
  }

  /// Whether its location records the cluster or the members of its flags, and that this member and
  /// a silent one have run.
  private static boolean isWarned(LifeHost host, StartupFlags flags, Set<String> silent) {
    var record = newestRecord(host, flags).orElseThrow();
    return (record.addresses().equals(LifeDirectory.addresses(flags.cluster().membership()))
            || host.location.records.stream()
                .anyMatch(each -> each.clusterId() == flags.cluster().clusterId()))
        && !record.unstarted().contains(host.address)
        && silent.stream()
            .anyMatch(
                each -> record.addresses().contains(each) && !record.unstarted().contains(each));
  }

  /// The newest record that has the token and an address of some flags.
  private static Optional<MemberRecord> newestRecord(LifeHost host, StartupFlags flags) {
    if (host.location == null || !host.location.isReadable) {
      return Optional.empty();
    }
    long token = MemberRecord.hash(flags.cluster().token());
    var listed = LifeDirectory.addresses(flags.cluster().membership());
    return host.location.records.reversed().stream()
        .filter(each -> each.token() == token && !Collections.disjoint(each.addresses(), listed))
        .findFirst();
  }

  void elected(LifeHost host) {
    LifeDirectory leader = host.directory;
    var given = givenWay.get(leader);
    if (given != null && !given.order.equals(host.survivor)) {
      var common = leader.last.lastCommon(given.state);
      excuses.grant(Excuse.FLAG_REMOVED, new Beginning(common, true, 0, life.nextNumber()));
    }
    olderCopies
        .entrySet()
        .removeIf(each ->
            each.getKey().last.contains(each.getValue()) && each.getKey().last != each.getValue());
    if (directories()
        .anyMatch(each -> olderCopies.containsKey(each) && each.clusterId == leader.clusterId)) {
      grantOlderCopy(fromDirectory(leader, 0));
    }
    if (quorumWipedAt > 0
        && !toldNew.contains(host)
        && toldNew.stream().anyMatch(each -> isEmptyPeer(each, leader))) {
      excuses.grant(
          Excuse.QUORUM_WIPED_WITH_STATE_NEW, new Beginning(leader.last, true, 0, quorumWipedAt));
    }
  }

  private static boolean isEmptyPeer(LifeHost host, LifeDirectory of) {
    var directory = host.directory;
    return directory != null && directory.clusterId == of.clusterId && directory.revision == 1;
  }

  /// A copy may bring writes back that were given up, and the operator may give them up again.
  private void grantOlderCopy(Beginning beginning) {
    var shared = beginning.state().lastCommon(newest.write());
    excuses.grant(Excuse.OLDER_COPY, beginning, List.of(shared));
  }

  // -- events

  void movedAside(LifeDirectory directory) {
    if (!directory.isRemoved) {
      aside.add(directory.last);
    }
  }

  /// Data were moved aside for those of another member, which may be lost now.
  void lostDisk() {
    aside.clear();
  }

  void rolledBack(LifeDirectory directory) {
    olderCopies.put(directory, newest.write());
    if (!directory.last.sharesHistory(newest.write())) {
      excuses.grant(Excuse.COPY_OF_OTHER_HISTORY, new Beginning(directory.last, false, 0, 0));
    }
  }

  void runsBeside(Installation first) {
    original = first;
    hadOwnRecord =
        cluster.bucket.records.stream()
            .anyMatch(each ->
                each.token() == MemberRecord.hash(cluster.token)
                    && each.addresses().contains("m1." + cluster.domain + ":2380"));
  }

  private boolean isTwin(Installation other) {
    return other.token.equals(cluster.token) && other.domain.equals(cluster.domain);
  }

  /// The operator has moved all directories aside, and does not want their data any more.
  void discarded() {
    discarded.addAll(aside);
    aside.clear();
  }

  /// The operator begins a cluster without the decision of a member.
  void overrules(Beginning beginning) {
    excuses.grant(Excuse.GIVEN_UP, beginning);
    excuses.grant(Excuse.MANUAL_BUMP, beginning);
    firstRevisions.add(beginning.firstRevision());
  }

  /// Ends an episode: all members serve one history.
  void settled() {
    excuses.clear();
    Stream.of(toldNew, aside, discarded, olderCopies.keySet(), givenWay.keySet())
        .forEach(Collection::clear);
    countsBackups = false;

    quorumWipedAt = 0;
    episode++;
  }
}
