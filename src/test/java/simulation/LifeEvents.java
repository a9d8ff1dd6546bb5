package simulation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import sampo.config.HttpUrl;
import sampo.config.InitialCluster;
import sampo.config.RestoreSettings;
import sampo.config.Settings.ClusterState;
import sampo.config.Survivor;

/// Carries out each [LifeEvent], often together with a pause, a partition or a crash.
final class LifeEvents {

  private static final int MAX_MEMBERS = 5;
  private static final List<ClusterState> STATES =
      List.of(ClusterState.NEW, ClusterState.EXISTING, ClusterState.AUTO);

  private final Installation cluster;
  private final Life life;
  private Map<String, List<HttpUrl>> firstList = Map.of();

  LifeEvents(Installation cluster) {
    this.cluster = cluster;
    this.life = cluster.life;
  }

  void bootstrap() {
    boolean restores = cluster.locations != Installation.Locations.NONE && !life.oneIn(3);
    begin(cluster, restores, life.pick(List.of(1, 1, 1, 2, 3, 3, 3, 3, 3, 5)));
    firstList = cluster.listOfAll();
    disturb();
    if (firstList.size() == 1 && !life.oneIn(4)) {
      life.count("setup", "clusters that grow from one");
      grow();
      grow();
    }
  }

  private void begin(Installation begun, boolean restores, int size) {
    begun.restore = restores ? Installation.AUTO_RESTORE : Installation.NO_RESTORE;
    var state = restores || life.oneIn(2) ? ClusterState.AUTO : ClusterState.NEW;
    IntStream.range(0, size).forEach(_ -> begun.addHost());
    for (LifeHost host : begun.members()) {
      host.state = state;
      host.listed = begun.listOfAll();
      host.restart();
    }
  }

  void run(LifeEvent event) {
    life.count("--", "event " + event);
    keepCopies();
    switch (event) {
      case GROW -> grow();
      case REPLACE -> replace();
      case REMOVE_IN_PARTITION -> cluster.leader().ifPresent(this::removeInPartition);
      case RENAME -> rename(any());
      case CHANGE_FLAGS -> some().forEach(this::changeFlags);
      case CRASH -> some().forEach(this::restartLater);
      case WIPE_SOME -> wipe(some());
      case WIPE_MOST -> wipe(allBut(any()));
      case WIPE_ALL -> wipe(cluster.members());
      case WIPE_ALL_TWICE -> wipeTwice();
      case WIPE_ALL_EXISTING -> wipeAsExisting();
      case LEAVE_STALE_SURVIVOR -> leaveStale(any());
      case DESTROY -> some().stream().skip(1).forEach(LifeHost::destroy);
      case ROLL_BACK -> rollBack(some());
      case BREAK_LOCATION -> breakLocation(any().location);
      case SECOND_INSTALLATION ->
          runBeside(
              life.oneIn(2)
                  ? cluster.another("b", cluster.token)
                  : cluster.another(cluster.domain, "other"));
      case TWIN -> runBeside(cluster.another(cluster.domain, cluster.token));
      case REHEARSAL -> rehearse();
      case CONTINUE -> continueFrom(any());
      case FORCE_NEW_CLUSTER -> force(any());
      case DECLARED_RESTORE -> declare();
      case MANUAL_RESTORE -> restoreManually();
    }
    disturb();
  }

  private void disturb() {
    if (life.oneIn(3)) {
      cluster.members().forEach(each -> each.isFragile = true);
    }
    if (life.oneIn(2)) {
      return;
    }
    life.runFor(life.random.nextLong(life.oneIn(2) ? 1 : 6 * Life.SECOND));
    long duration = life.random.nextLong(7 * Life.SECOND);
    var hosts = some();
    if (life.oneIn(2)) {
      life.count(hosts.getFirst(), "pauses");
      hosts.getFirst().pause(duration);
    } else {
      life.count(hosts, "partitions");
      cluster.cutOff.addAll(hosts);
    }
    life.runFor(duration);
  }

  private LifeHost any() {
    return life.pick(cluster.members());
  }

  /// At least one member, in any order.
  private List<LifeHost> some() {
    var all = new ArrayList<>(cluster.members());
    Collections.shuffle(all, life.random);
    return all.subList(0, 1 + life.random.nextInt(all.size()));
  }

  private List<LifeHost> allBut(LifeHost host) {
    return cluster.those(each -> each != host);
  }

  private void restartLater(LifeHost host) {
    host.advice = null;
    host.restartAfter(life.random.nextLong((life.oneIn(4) ? 6 : 1) * Life.SECOND));
  }

  private void keepCopies() {
    boolean renews = life.oneIn(3);
    for (LifeHost host : cluster.those(each -> each.directory != null)) {
      if (renews || host.olderCopy == null) {
        host.olderCopy = host.directory.copy();
      }
    }
    cluster
        .leader()
        .flatMap(LifeMember::backup)
        .ifPresent(each -> cluster.files.put(life.nextNumber() + ".db", each));
  }

  private void grow() {
    if (cluster.members().size() == MAX_MEMBERS) {
      return;
    }
    var before = cluster.listOfAll();
    LifeHost host = cluster.addHost();
    host.listed = life.oneIn(2) ? before : cluster.listOfAll();
    if (!host.restore.isOn() && life.oneIn(2)) {
      host.state = ClusterState.EXISTING;
      cluster.leader().ifPresent(leader -> leader.members.join(List.of(host.url.text())));
    }
    host.restart();
  }

  private void replace() {
    LifeHost old = any();
    var leader = cluster.leader();
    if (leader.isPresent() && old.directory != null && cluster.members().size() > 1) {
      var removal = leader.get().remove(old.directory.member);
      if (life.await(3, removal::isDone) && !removal.isCompletedExceptionally()) {
        life.count(old, "members removed");
        if (life.oneIn(2)) {
          old.destroy();
          grow();
        }
      }
    }
  }

  private void removeInPartition(LifeMember leader) {
    cluster.cutOff.addAll(cluster.those(each -> each.member == leader));
    var _ = leader.remove(life.pick(leader.directory.members.members()));
    life.runFor(6 * Life.SECOND);
  }

  private void rename(LifeHost host) {
    host.name = (life.oneIn(2) ? "a" : "z") + life.nextNumber();
    host.restart();
  }

  private void changeFlags(LifeHost host) {
    host.state = life.pick(STATES);
    host.listed = life.pick(List.of(firstList, cluster.listOfAll(), Map.of()));
    host.restore = host.state == ClusterState.AUTO ? cluster.restore : Installation.NO_RESTORE;
    host.survivor = null;
    host.restart();
  }

  private void wipe(List<LifeHost> hosts) {
    for (LifeHost host : hosts) {
      host.wipe();
      if (life.oneIn(6)) {
        host.location = cluster.newLocation();
      }
      restartLater(host);
    }
  }

  private void wipeTwice() {
    wipe(cluster.members());
    LifeWrite before = cluster.checker.newest().write();
    life.await(12, () -> cluster.checker.newest().write() != before);
    wipe(cluster.members());
  }

  private void wipeAsExisting() {
    for (LifeHost host : life.oneIn(2) ? cluster.members() : allBut(any())) {
      host.state = ClusterState.EXISTING;
      host.restore = Installation.NO_RESTORE;
      host.survivor = null;
    }
    wipe(cluster.members());
  }

  private void leaveBehind(LifeHost host) {
    life.count(host, "partitions");
    cluster.cutOff.add(host);
    life.runFor(4 * Life.SECOND);
  }

  private void leaveStale(LifeHost survivor) {
    leaveBehind(survivor);
    wipe(allBut(survivor));
  }

  private void rollBack(List<LifeHost> hosts) {
    life.runFor(life.random.nextLong(2 * Life.SECOND));
    for (LifeHost host : hosts) {
      if (host.olderCopy != null) {
        life.count(host, "disks rolled back");
        restartLater(host);
        host.directory = host.olderCopy.copy();
        cluster.checker.rolledBack(host.directory);
      }
    }
  }

  private void breakLocation(@Nullable LifeLocation location) {
    if (location != null) {
      location.isWritable = false;
      location.isReadable = life.oneIn(2);
    }
  }

  private void runBeside(Installation other) {
    if (cluster.locations == Installation.Locations.SHARED) {
      other.checker.runsBeside(cluster);
      begin(other, !life.oneIn(3), life.oneIn(2) ? 1 : firstList.size());
      life.runFor(7 * Life.SECOND);
      other.members().forEach(LifeHost::destroy);
    }
  }

  private void rehearse() {
    runBeside(cluster.another(cluster.domain, cluster.token));
    var location = cluster.bucket;
    cluster
        .leader()
        .filter(leader -> leader.directory.last.contains(cluster.checker.newest().write()))
        .flatMap(LifeMember::backup)
        .filter(_ -> cluster.locations == Installation.Locations.SHARED && location.isWritable)
        .ifPresent(state -> {
          life.count(state.last(), "timelines made current");
          location.makeCurrent(state);
        });
  }

  private void continueFrom(LifeHost host) {
    if (host.directory != null) {
      int variant = life.random.nextInt(5);
      var order = new Survivor(host.name, host.directory.clusterId, variant == 0, false);
      if (variant == 1 || variant == 2) {
        leaveBehind(host);
      }
      if (variant == 2) {
        // Only its data name the others.
        host.listed = Map.of();
      }
      for (LifeHost each : life.oneIn(4) ? some() : cluster.members()) {
        each.state = ClusterState.AUTO;
        each.survivor = order;
        restartLater(each);
      }
    }
  }

  private void force(LifeHost host) {
    if (host.member == null || !host.directory.isComplete) {
      return;
    }
    life.count(host, "clusters forced");
    allBut(host).forEach(LifeEvents::startEmpty);
    host.restart();
    long firstRevision = host.directory.revision + LifeStartup.BUMP;
    cluster.checker.overrules(cluster.checker.fromDirectory(host.directory, firstRevision));
    LifeMember.force(host, firstRevision, () -> {});
  }

  private void declare() {
    var timelines = cluster.allLocations().flatMap(each -> each.timelines.stream()).toList();
    if (timelines.isEmpty() || cluster.files.isEmpty()) {
      return;
    }
    var declared =
        life.oneIn(2)
            ? new RestoreSettings(true, life.pick(List.copyOf(cluster.files.keySet())), "", "", "")
            : new RestoreSettings(
                true, "", "", Long.toHexString(life.pick(timelines).end().timeline()), "");

    for (LifeHost host : cluster.members()) {
      host.restore = declared;
      startEmpty(host);
    }
    cluster.checker.discarded();
  }

  private void restoreManually() {
    if (!cluster.files.isEmpty()) {
      var file = life.pick(List.copyOf(cluster.files.values()));
      long revision = file.end().revision() + LifeStartup.BUMP;
      life.count(file.last(), "manual restores");
      cluster.checker.overrules(cluster.checker.fromBackup(file.last(), revision));
      var members =
          new InitialCluster(
              cluster.listOfAll(), cluster.token, (file.end().hashCode() + revision) | 1);
      for (LifeHost host : cluster.members()) {
        host.restart();
        host.moveAside();
        host.directory = LifeDirectory.restored(file, revision, members, host.name);
      }
    }
  }

  private static void startEmpty(LifeHost host) {
    host.restart();
    host.moveAside();
    host.listed = host.cluster.listOfAll();
    host.state = ClusterState.AUTO;
  }
}
