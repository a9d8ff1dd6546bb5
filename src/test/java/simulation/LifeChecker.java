package simulation;

import checkers.Property;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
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

/// Checks the rules of an [Installation] against the contents of its disks, never against the
/// evidence of a member.
///
/// - `OneHistory`: all stores apply a write after the same writes, and none loses one to a peer.
///   This rule has no excuse.
/// - `NewestState`: an acknowledged write follows each earlier one that a directory still has, or a
///   location if the cluster was to be recovered. So nobody has begun a cluster beside the data.
/// - `FreshRevisions`: its revision is above all earlier ones, unless the cluster has begun empty.
/// - `OwnBackups`: no installation restores the state of another one automatically.
final class LifeChecker {

  /// The situations that no member can know of. Each suspends rules until the end of its episode.
  enum Excuse {
    /// A quorum of an `--initial-cluster` has no data, the state `new`, and no readable record.
    TOLD_NEW,
    /// A member begins a cluster, and neither its flags, its data nor its newest record name some
    /// other member, directly or through those of others.
    UNKNOWN_MEMBER,
    /// A leader is elected while a voter has an older copy of its disk and has not caught up, or a
    /// recovery is made from such a copy.
    OLDER_COPY,
    /// Members that have given way to a survivor restart without that `--continue-from` before they
    /// have joined it, and elect a leader.
    FLAG_REMOVED,
    /// A declaration stays in the settings of members, none of which has the note of its restore.
    LOST_NOTE,
    /// Another installation with the same addresses and token has used the location.
    TWIN,
    /// Only revisions: no directory or readable location has a trace of the last recovery.
    NO_TRACE,
    /// Only revisions: a manual restore or a forced member adds its bump to a state from before the
    /// last recovery.
    MANUAL_BUMP
  }

  /// The newest acknowledged write and revision when a request is sent.
  record Before(LifeWrite write, long revision) {}

  private final Installation cluster;
  private final Life life;
  private final Map<String, LifeWrite> writes = new HashMap<>();
  private final Set<Excuse> excuses = EnumSet.noneOf(Excuse.class);
  private final Set<Excuse> used = EnumSet.noneOf(Excuse.class);
  private final Map<RestoreSettings, Integer> declaredIn = new HashMap<>();
  private final Map<LifeDirectory, Survivor> givenWay = new HashMap<>();
  private final Set<LifeHost> toldNew = new HashSet<>();
  private final List<LifeWrite> aside = new ArrayList<>();

  /// The directories that were rolled back, each with the write that it must get again.
  private final Map<LifeDirectory, LifeWrite> olderCopies = new HashMap<>();

  /// The operator has given up the writes below this number.
  private long givenUp;

  /// The revisions with which recoveries have begun.
  private final TreeSet<Long> firstRevisions = new TreeSet<>(Set.of(0L));

  private @Nullable Installation original;
  private LifeWrite newest = LifeWrite.NONE;
  private long revision;
  private int episode;
  private boolean countsBackups;
  private boolean hadOwnRecord;

  LifeChecker(Installation cluster) {
    this.cluster = cluster;
    this.life = cluster.life;
  }

  LifeWrite newest() {
    return newest;
  }

  // -- writes

  LifeWrite applied(LifeHost host, LifeWrite last, String key) {
    LifeWrite write =
        writes.computeIfAbsent(key, _ -> new LifeWrite(last, Long.parseLong(key.substring(1))));
    if (write.parent != last) {
      life.fail(
          Property.ONE_HISTORY,
          "%s applies %s after %s, and another member after %s"
              .formatted(host, key, last, write.parent));
    }
    return write;
  }

  void installs(LifeHost host, LifeWrite received) {
    if (!received.contains(host.directory.last)) {
      life.fail(
          Property.ONE_HISTORY,
          "%s loses %s to the store of a peer".formatted(host, host.directory.last));
    }
  }

  Before before() {
    return new Before(newest, revision);
  }

  LifeWrite acknowledged(LifeHost host, String key, long at, Before before) {
    LifeWrite write = writes.get(key);
    write.acknowledgedAs = at;
    life.tally.add("operations");
    life.detail(() -> "%s acknowledges %s after %s at %d".formatted(host, key, write.parent, at));
    for (var lost = before.write; !write.contains(lost); lost = lost.parent) {
      if (lost.acknowledgedAs > 0 && lost.number > givenUp && isKept(lost)) {
        broken(
            Property.NEWEST_STATE,
            Excuse.TWIN,
            "%s acknowledges %s without %s".formatted(host, key, lost));
      }
    }
    if (at <= before.revision && !hasBegunEmpty(write, before.write)) {
      broken(
          Property.FRESH_REVISIONS,
          Excuse.MANUAL_BUMP,
          "%s acknowledges revision %d after %d".formatted(host, at, before.revision));
    }
    if (!newest.contains(write)) {
      newest = write;
      revision = at;
    }
    return write;
  }

  private static boolean hasBegunEmpty(LifeWrite write, LifeWrite earlier) {
    var first = write;
    while (first.depth > 1) {
      first = first.parent;
    }
    return write.acknowledgedAs == write.depth + 1 && !earlier.contains(first);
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

  /// @param last the excuses up to this one apply to the rule
  private void broken(Property rule, Excuse last, String what) {
    excuses.stream()
        .filter(each -> each.compareTo(last) <= 0)
        .findFirst()
        .ifPresentOrElse(this::use, () -> life.fail(rule, what));
  }

  private void use(Excuse excuse) {
    if (used.add(excuse)) {
      life.count("checker", "excused " + excuse);
    }
  }

  // -- decisions

  void bootstraps(LifeHost host, StartupFlags flags) {
    countsBackups =
        cluster.members().stream().allMatch(each -> each.restore.automatic())
            && flags.restore().isOn();
    if (flags.state() == ClusterState.NEW && recorded(host, flags).isEmpty()) {
      toldNew.add(host);
      if (2 * toldNew.size() > flags.cluster().members().size()) {
        excuses.add(Excuse.TOLD_NEW);
      }
    }
    if (flags.state() != ClusterState.EXISTING) {
      noteUnknown(host, flags);
    }
  }

  void recovers(LifeHost host, StartupFlags flags, boolean isDeclared, long firstRevision) {
    countsBackups = true;
    cluster
        .those(
            each ->
                each != host
                    && each.member == null
                    && each.directory != null
                    && each.survivor != null)
        .forEach(each -> givenWay.put(each.directory, each.survivor));
    noteUnknown(host, flags);
    if (olderCopies.containsKey(host.directory)) {
      excuses.add(Excuse.OLDER_COPY);
    }
    if (original != null && !original.checker.isTwin(cluster)) {
      requireOwnBackups(host);
    } else if (original != null) {
      use(Excuse.TWIN);
    }
    if ((isDeclared && isFirstUse(flags.restore()))
        || (host.directory != null && flags.survivor() != null && flags.survivor().acceptsLoss())) {
      givenUp = life.nextNumber();
    }
    long trace =
        LongStream.concat(
                directories().mapToLong(each -> each.revision),
                cluster
                    .allLocations()
                    .filter(each -> each.isReadable)
                    .mapToLong(
                        each -> Math.max(each.owedRevision, each.highestRevision(life.millis()))))
            .reduce(0, Math::max);
    if (trace < firstRevisions.floor(revision)) {
      excuses.add(Excuse.NO_TRACE);
    }
    firstRevisions.add(firstRevision);
    if (host.location != null && host.location.isWritable) {
      host.location.owedRevision = firstRevision;
    }
  }

  /// A declaration gives writes up only in the episode in which it is first restored.
  private boolean isFirstUse(RestoreSettings declaration) {
    if (declaredIn.computeIfAbsent(declaration, _ -> episode) == episode) {
      return true;
    }
    if (cluster.those(each -> each.restore.equals(declaration)).stream()
        .noneMatch(each -> each.location != null && each.location.hasUsed(declaration))) {
      excuses.add(Excuse.LOST_NOTE);
    }
    return false;
  }

  private void requireOwnBackups(LifeHost host) {
    if (!hadOwnRecord) {
      life.fail(Property.OWN_BACKUPS, host + " restores the backups of another installation");
    }
  }

  private void noteUnknown(LifeHost host, StartupFlags flags) {
    var known = new ArrayList<>(List.of(host));
    for (int next = 0; next < known.size(); next++) {
      LifeHost each = known.get(next);
      var named = new HashSet<>(recorded(each, flags));
      each.listed.values().forEach(urls -> named.add(urls.getFirst().address()));
      if (each.directory != null && !each.directory.isRemoved) {
        named.addAll(LifeDirectory.addresses(each.directory.members));
      }
      known.addAll(cluster.those(other -> named.contains(other.address) && !known.contains(other)));
    }
    if (known.size() < cluster.members().size()) {
      excuses.add(Excuse.UNKNOWN_MEMBER);
    }
  }

  /// The members in the newest record that has the token and an address of some flags.
  private static Set<String> recorded(LifeHost host, StartupFlags flags) {
    if (host.location == null || !host.location.isReadable) {
      return Set.of();
    }
    long token = MemberRecord.hash(flags.cluster().token());
    var listed = LifeDirectory.addresses(flags.cluster().membership());
    return host.location.records.reversed().stream()
        .filter(each -> each.token() == token && !Collections.disjoint(each.addresses(), listed))
        .findFirst()
        .map(MemberRecord::addresses)
        .orElse(Set.of());
  }

  void elected(LifeHost host) {
    LifeDirectory leader = host.directory;
    if (givenWay.containsKey(leader) && !givenWay.get(leader).equals(host.survivor)) {
      excuses.add(Excuse.FLAG_REMOVED);
    }
    olderCopies
        .entrySet()
        .removeIf(
            each ->
                each.getKey().last.contains(each.getValue())
                    && each.getKey().last != each.getValue());
    if (directories()
        .anyMatch(each -> olderCopies.containsKey(each) && each.clusterId == leader.clusterId)) {
      excuses.add(Excuse.OLDER_COPY);
    }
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
    olderCopies.put(directory, newest);
  }

  void runsBeside(Installation first) {
    original = first;
    hadOwnRecord =
        cluster.bucket.records.stream()
            .anyMatch(
                each ->
                    each.token() == MemberRecord.hash(cluster.token)
                        && each.addresses().contains("m1." + cluster.domain + ":2380"));
  }

  private boolean isTwin(Installation other) {
    return other.token.equals(cluster.token) && other.domain.equals(cluster.domain);
  }

  /// The operator gives all writes so far up, unless the state that is chosen has them.
  void declared() {
    givenUp = life.nextNumber();
  }

  /// The operator begins a cluster without the decision of a member.
  void overrules(long firstRevision) {
    declared();
    firstRevisions.add(firstRevision);
    if (firstRevision < revision) {
      excuses.add(Excuse.MANUAL_BUMP);
    }
  }

  /// Ends an episode: all members serve one history.
  void settled() {
    Stream.of(excuses, used, toldNew, aside, olderCopies.keySet(), givenWay.keySet())
        .forEach(Collection::clear);
    countsBackups = false;
    givenUp = 0;
    episode++;
  }
}
