package simulation;

import actors.peers.RemovedFromCluster;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import sampo.api.ask.AskProtocol;
import sampo.config.HttpUrl;
import sampo.config.Identity;
import sampo.config.InitialCluster;
import sampo.config.RestoreSettings;
import sampo.config.Settings.ClusterState;
import sampo.config.Survivor;
import sampo.raft.MemberId;
import sampo.startup.Decision;
import sampo.startup.Disk;
import sampo.startup.StartupFlags;

/// A machine in a [Life], with its settings, its disks, and a service manager that restarts the
/// process. The process runs a [LifeStartup] and then a [LifeMember], as `SampoNode` does.
final class LifeHost {

  final Installation cluster;
  final Life life;
  final String address;
  final HttpUrl url;
  final long latency;

  /// The key of its actors in the [BehaviorPool].
  final MemberId slot;

  String name;
  ClusterState state = ClusterState.AUTO;

  /// `--initial-cluster`; empty without that flag.
  Map<String, List<HttpUrl>> listed = Map.of();

  RestoreSettings restore;
  @Nullable Survivor survivor;
  @Nullable LifeLocation location;
  @Nullable LifeDirectory directory;
  @Nullable LifeDirectory olderCopy;
  boolean isGone;

  /// Whether the operator has stopped the service.
  boolean isStopped;

  /// The text that the last wait or exit has logged.
  String printed = "";

  /// Whether the process may end between two steps of a recovery.
  boolean isFragile;

  @Nullable LifeStartup startup;
  @Nullable LifeMember member;

  /// The reason for which the last startup waits or has ended; null for none.
  Decision.@Nullable Wait advice;

  /// The failure that has ended the last member; null for none, or if a member has served since.
  @Nullable RuntimeException failure;

  private long pausedUntil;
  private int generation;

  LifeHost(Installation cluster, int number, MemberId slot) {
    this.cluster = cluster;
    this.life = cluster.life;
    this.slot = slot;
    this.name = "m" + number;
    this.address = name + "." + cluster.domain + ":2380";
    this.url = HttpUrl.parse("http://" + address);
    this.latency = life.pick(List.of(1, 1, 5, 30)) * 1_000_000L;
    this.restore = cluster.restore;
    this.location = cluster.newLocation();
  }

  StartupFlags flags() {
    var all = new LinkedHashMap<>(listed);
    boolean isListed = all.isEmpty() || all.values().remove(List.of(url));
    all.put(name, List.of(url));
    return new StartupFlags(
        name,
        state == ClusterState.AUTO && !isListed ? ClusterState.JOINING : state,
        new InitialCluster(all, cluster.token),
        restore,
        survivor,
        true);
  }

  /// Runs a task of the current process later, and not during a pause.
  void after(long nanos, Runnable task) {
    int before = generation;
    life.queue.after(
        nanos,
        () -> {
          if (generation == before && life.queue.now() < pausedUntil) {
            after(pausedUntil - life.queue.now(), task);
          } else if (generation == before) {
            task.run();
          }
        });
  }

  void pause(long nanos) {
    pausedUntil = life.queue.now() + nanos;
  }

  void stop() {
    if (member != null) {
      member.close();
    }
    generation++;
    member = null;
    startup = null;
  }

  /// Starts a new process within a second, with the current settings.
  void restart() {
    advice = null;
    failure = null;
    printed = "";
    isStopped = false;
    restartAfter(life.random.nextLong(Life.SECOND));
  }

  void restartAfter(long nanos) {
    stop();
    after(nanos, this::start);
  }

  private void start() {
    life.detail(() ->
        "%s starts: %s %s %s %s, with %s"
            .formatted(
                this, state, listed.keySet(), restore.isOn() ? restore : "", survivor, directory));
    if (directory != null && survivor == null) {
      directory.voided = "";
    }
    decide(flags(), disk());
  }

  Disk disk() {
    return directory == null ? Disk.Vacant.EMPTY : directory.read();
  }

  private void decide(StartupFlags flags, Disk disk) {
    startup = new LifeStartup(this, flags, disk);
    startup.step(Map.of());
  }

  /// Opens the directory as `DirectoryOwner` does, and starts the member. The process is silent in
  /// between.
  ///
  /// @param decided null if the member resumes
  void open(StartupFlags flags, @Nullable Identity decided) {
    stop();
    advice = null;
    printed = failure == null ? "" : printed;
    after(
        life.random.nextLong(Life.SECOND / 2),
        () -> {
          var basis = decided == null ? Identity.Basis.ASSUMED : decided.basis();
          if (decided != null && (directory == null || directory.isRemoved)) {
            var first =
                Objects.requireNonNullElseGet(decided.members(), flags.cluster()::membership);
            directory = new LifeDirectory(decided.clusterId(), decided.member(), first);
            directory.hasLostJournal = basis == Identity.Basis.REJOINS;
          }
          if (directory.isRemoved) {
            exit(new RemovedFromCluster(directory.member));
          } else {
            member = new LifeMember(this, flags, basis, null);
            member.start(false);
          }
        });
  }

  /// Asks the others, after a peer has rejected the ids that the member had assumed.
  void findCluster(StartupFlags flags) {
    life.count(this, "startups after a rejection");
    stop();
    boolean onlyJoins = flags.restore().isOn() && flags.state() == ClusterState.AUTO;
    var next = onlyJoins ? ClusterState.JOINING : flags.state();
    decide(
        new StartupFlags(flags.name(), next, flags.cluster(), flags.restore(), null, true)
            .withoutRecovery(),
        Disk.Vacant.REJECTED);
  }

  void exit(RuntimeException why) {
    life.count(this, "exit " + why.getClass().getSimpleName());
    failure = why;
    if (!(why instanceof RemovedFromCluster)) {
      printed = LifeShell.SUPERVISOR.explain("", List.of(flags().rejoining())).lines();
    }
    restartAfter(3 * Life.SECOND);
  }

  /// The response at the peer port to the question for the members; null for none.
  AskProtocol.@Nullable Answer respond() {
    if (member != null) {
      return member.respond();
    }
    return startup == null ? null : startup.respond();
  }

  boolean respondsToClients() {
    return member != null && member.respond() != null;
  }

  void moveAside() {
    if (directory != null) {
      life.note(this + " moves aside: " + directory);
      cluster.checker.movedAside(directory);
    }
    directory = null;
  }

  void wipe() {
    life.note(this + " loses its data");
    stop();
    directory = null;
    cluster.checker.lostDisk();
  }

  /// Loses the machine with all its disks.
  void destroy() {
    wipe();
    life.note(this + " is gone");
    olderCopy = null;

    location = cluster.newLocation();
    isGone = true;
  }

  @Override
  public String toString() {
    return url.host() + (slot.value() < 0 ? "'" : "");
  }
}
