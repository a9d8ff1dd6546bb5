package simulation;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static java.util.Objects.requireNonNull;
import static simulation.SpaceSetup.VALUE;

import checkers.Checker;
import checkers.Property;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.raft.MemberId;
import sampo.service.request.RequestLimits;
import sampo.state.mvcc.EventHistory;
import sampo.state.mvcc.Store;
import sampo.state.mvcc.StoreLimits;
import sampo.state.mvcc.read.Resource;

/// A run in which keys and history fill the quota or the disk, with the flags of a [SpaceSetup].
///
/// 1. During the faults, runaways create keys without end, one client rewrites a large key, and a
///    modest one replaces a small key. Wall clocks jump, and the archive has outages.
/// 2. The faults end, and the runaways' keys are deleted. Every member must accept writes again.
/// 3. The other two clients go on, so that history alone fills the store. Writes must resume again.
/// 4. With only a retention, all members stop for a while, and some lose their ages. Writes must
///    then get the room that they have with release 0.5.0.
///
/// [SpaceCompactions], [SpaceWatcher], [SpaceWrites] and [SpaceForwards] check the rules.
///
/// Some violations are *excused*, so they do not fail the run, and `SpaceSimulationTest` fails if
/// excuses become common. The journal's disk space, the limit of the index, and the merging of the
/// archive's files are not simulated.
final class SpaceSimulation extends Simulation {

  /// The prefix of the runaways and of the steady keys before them. It is beside the modest one.
  private static final String FILLERS = "/registry/r";

  private static final long TWO_DAYS = Duration.ofDays(2).toMillis();

  private enum Phase {
    RUNAWAYS,
    QUIET,
    HISTORY
  }

  private record Process(SpaceMember member, SpaceWatcher watcher) {}

  private final Map<MemberId, SpaceMember.Machine> machines = new TreeMap<>();
  private final Map<MemberId, Process> processes = new TreeMap<>();
  private final SplittableRandom random;
  private final SpaceSetup setup;
  private final SpaceCompactions compactions;
  private final SpaceWrites writes;
  private final long election;
  private Phase phase = Phase.RUNAWAYS;
  private boolean hasFaults = true;
  private boolean hasRightClocks;
  private long newest = 1;
  private int ticks;

  SpaceSimulation(BehaviorPool behaviors, Climate climate, long seed, boolean messages) {
    super(behaviors, Focus.SPACE, climate, seed, messages);
    var timeout = cluster.weather().settings().electionTimeout();
    election = timeout.toNanos();
    random = new SplittableRandom(cluster.chance().clients().nextLong());
    setup = SpaceSetup.of(seed, timeout, random);
    cluster.note(setup.toString());
    limit(cluster.limits());
    compactions = new SpaceCompactions(cluster, setup);
    writes = new SpaceWrites(cluster, setup);
    cluster.addChecker(new SpaceForwards(cluster));
    cluster.addChecker(
        new Checker() {
          @Override
          public void applied(MemberId member, Store store) {
            noteApplied(member, store);
          }
        });
    for (var member : cluster.members()) {
      member.wallClock.setError(0);
      var bucket = setup.bucket() == SpaceSetup.Bucket.NONE ? null : new SpaceBucket(this::isDown);
      var disk = new SpaceDisk(setup.disk(), timeout.dividedBy(5));
      machines.put(member.id(), new SpaceMember.Machine(member, disk, bucket));
    }
  }

  private void limit(RequestLimits usual) {
    cluster.limitStores(new StoreLimits(1 << 20, random.nextBoolean() ? 1 << 20 : 2000));
    cluster.limit(
        new RequestLimits(
            usual.maxRequestBytes(),
            usual.maxTxnOps(),
            usual.maxPending(),
            usual.maxQueuedBytes(),
            usual.minProposalWindow(),
            usual.inlineReadKeys(),
            usual.electionTimeout().multipliedBy(7),
            usual.electionTimeout()));
  }

  /// Some seeds send entries in chunks of a few bytes.
  @Override
  int maxWait() {
    return 150;
  }

  @Override
  void startClients() {
    tick();
  }

  @Override
  void stopChanges() {
    hasFaults = false;
  }

  private boolean isDown(String file) {
    return switch (setup.bucket()) {
      case NONE, RELIABLE -> false;
      case LATE_BACKUP -> hasFaults && !file.contains("/");
      case OUTAGES -> cluster.eventQueue().now() / (10 * election) % 3 == 1;
    };
  }

  /// Tells the checkers the events of the revisions that no member has applied before.
  private void noteApplied(MemberId member, Store store) {
    var process = processes.get(member);
    if (process != null && process.member.store == store) {
      process.watcher.noteApplied();
    }
    long revision = store.view().revision();
    if (revision > newest) {
      var all = new EventHistory.Bounds(1 << 20, 1 << 30);
      var window = (EventHistory.Window) store.readEvents(newest + 1, revision, all);
      for (var each : window.revisions()) {
        each.events().forEach(compactions::add);
        each.events().forEach(writes::add);
      }
      newest = revision;
    }
  }

  private Process process(SimulatedMember member) {
    var process = processes.get(member.id());
    if (process == null || !process.member.isRunning()) {
      var started =
          new SpaceMember(
              cluster,
              setup,
              machines.get(member.id()),
              (at, revision) -> {
                writes.noteCompaction(at, revision);
                compactions.check(at, revision);
              });
      process = new Process(started, new SpaceWatcher(cluster, started, random.split()));
      processes.put(member.id(), process);
    }
    return process;
  }

  private List<SpaceMember> running() {
    return cluster.members().stream()
        .filter(one -> one.isUp() && !one.isPaused())
        .map(one -> process(one).member)
        .toList();
  }

  /// Runs ten times in an election timeout.
  private void tick() {
    ticks++;
    if (hasRightClocks) {
      long now = cluster.eventQueue().now();
      cluster
          .members()
          .forEach(one -> one.wallClock.setError((long) (now - now / one.clockRate()) / 1_000_000));
    }
    var running = running();
    writes.observe(running);
    for (var at : running) {
      at.tick(cluster.eventQueue().now());
      process(at.machine.member()).watcher.tick();
      if (ticks % 4 == 0) {
        at.archive();
      }
      if (ticks % 5 == 0 && phase != Phase.QUIET) {
        writes.probe(at);
      }
    }
    if (phase != Phase.QUIET && !running.isEmpty()) {
      var at = running.get(random.nextInt(running.size()));
      write(at);
      if (setup.hasWrongClocks() && !hasRightClocks && random.nextInt(30) == 0) {
        at.machine.member().wallClock.setError(random.nextInt(-1, 2) * TWO_DAYS);
        compactions.noteWrongClock();
      }
    }
    cluster.eventQueue().after(election / 10, this::tick);
  }

  private void write(SpaceMember at) {
    if (at.writes >= 4) {
      return;
    }
    if (phase == Phase.RUNAWAYS) {
      fill(at);
    }
    if (ticks % setup.pace() == 0) {
      writes.put(at, "/large", VALUE);
    }
    if (ticks % 5 == 0) {
      deleteBelow(at, SpaceWrites.MODEST);
      writes.put(at, SpaceWrites.MODEST + ticks % 2, 1);
      compactAsKubernetes(at);
    }
  }

  /// Several runaways begin when steady keys have filled most of the store, so that only their
  /// parent shows their growth. Where room is reserved, values grow instead, which no rule stops.
  private void fill(SpaceMember at) {
    var keys = at.store.view().current();
    if (setup.reserves()) {
      String key = FILLERS + "/" + ticks % 60;
      writes.put(at, key, keys.contains(copyFromUtf8(key)) ? 2 * VALUE : 1);
    } else if (setup.runaways() > 1 && keys.bytes(Resource.QUOTA) < 0.86 * SpaceSetup.QUOTA) {
      writes.put(at, FILLERS + "/" + keys.countBelow(copyFromUtf8(FILLERS + "/")), 2 * VALUE);
    } else {
      writes.put(at, FILLERS + ticks % setup.runaways() + "/" + ticks, VALUE);
    }
  }

  private static void deleteBelow(SpaceMember at, String prefix) {
    var key = copyFromUtf8(prefix);
    var range = DeleteRangeRequest.newBuilder().setKey(key).setRangeEnd(KeyRange.endOfPrefix(key));
    var _ = at.kv.deleteRange(range.build());
  }

  /// Only the write of the compactor, as if its interval were long.
  private void compactAsKubernetes(SpaceMember at) {
    if (setup.isKubernetes()) {
      var put = PutRequest.newBuilder().setKey(copyFromUtf8("compact_rev_key"));
      var txn = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(put));
      at.writes++;
      var _ = at.kv.txn(txn.build()).whenComplete((_, _) -> at.noteEnd(cluster.eventQueue().now()));
    }
  }

  @Override
  void stopClients() {
    cluster.runFor(5 * election);
    phase = Phase.QUIET;
    cluster.runFor(cluster.limits().requestTimeout().toNanos());
    awaitConvergence();
    for (var at : running()) {
      var keys = at.store.view().current();
      if (!writes.acknowledged().stream()
          .allMatch(
              key -> key.startsWith(SpaceWrites.MODEST) || keys.contains(copyFromUtf8(key)))) {
        throw Property.KEYS_KEPT.violation(at + " has lost a key");
      }
    }
    awaitWrites("/registry/r0/after-cleanup-");
    phase = Phase.HISTORY;
    cluster.runFor(25 * election);
    phase = Phase.QUIET;
    awaitWrites("/registry/r0/after-history-");
    if (setup.flags() == SpaceSetup.Flags.RETENTION) {
      restartAll(requireNonNull(setup.retention()));
    }
    super.stopClients();
  }

  /// The twin is 0.5.0, which compacts after a startup what its recorded times show as expired.
  /// etcd counts from its startup, as a member without ages does, and so has no more room than
  /// either.
  private void restartAll(Duration retention) {
    // Times are recorded to a second, and read once a second.
    var expiry = retention.plusSeconds(2);
    hasRightClocks = true;
    cluster.runFor(2 * expiry.toNanos());
    long datedFrom = newest;
    rewrite(70);
    for (var machine : machines.values()) {
      machine.member().crash(false);
      if (random.nextInt(4) > 0) {
        machine.disk().loseAges();
      }
    }
    cluster.runFor(expiry.toNanos() * random.nextInt(1, 5) / 3);
    long twin = compactions.olderThan(expiry);
    cluster.members().forEach(SimulatedMember::start);
    awaitConvergence();
    cluster.runFor(cluster.limits().requestTimeout().toNanos());
    if (twin > datedFrom) {
      writes.compareWith(at -> compactions.leavesRoom(at, twin));
      cluster.tally().add("restarts after which the twin compacts");
    }
    rewrite(70);
  }

  /// Adds history, one write after the other.
  private void rewrite(int percent) {
    for (int i = 0; i < percent; i++) {
      var running = running();
      var at = running.get(random.nextInt(running.size()));
      writes.put(at, "/large", VALUE);
      awaitLiveness(Property.CLIENTS_SERVED, "a write does not end", () -> at.writes == 0);
    }
  }

  /// A client retries at each tick, which can keep a leader with a small limit full.
  private void awaitWrites(String prefix) {
    for (var member : cluster.members()) {
      String key = prefix + member;
      awaitLiveness(
          setup.hasSmallDisk() ? Property.DISK_IS_A_LIMIT : Property.WRITES_RESUME,
          member + " does not accept " + key,
          () -> {
            if (member.isUp() && process(member).member.writes == 0) {
              var at = process(member).member;
              deleteBelow(at, FILLERS);
              compactAsKubernetes(at);
              writes.put(at, key, VALUE);
            }
            return writes.acknowledged().contains(key);
          });
    }
  }

  /// These clients are not in the history.
  @Override
  void check() {}
}
