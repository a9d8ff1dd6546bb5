package simulation;

import static java.util.Objects.requireNonNull;
import static simulation.SpaceSetup.QUOTA;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import sampo.autobackup.SimulatedBackups;
import sampo.backup.archive.Owner;
import sampo.config.AutoCompaction;
import sampo.config.SpaceSettings;
import sampo.raft.MemberId;
import sampo.service.Kv;
import sampo.service.request.MemberContext;
import sampo.service.request.Quota;
import sampo.service.request.RaftRequests;
import sampo.service.space.Compactor;
import sampo.service.space.Space;
import sampo.service.space.SpaceGuard;
import sampo.state.apply.AlarmMachine;
import sampo.state.mvcc.Store;

/// One process of a member in a [SpaceSimulation], with the shipped guard, quota and archive.
final class SpaceMember {

  /// The components that outlast a process.
  ///
  /// @param bucket null without an archive
  record Machine(SimulatedMember member, SpaceDisk disk, @Nullable SpaceBucket bucket) {}

  final Machine machine;
  final Store store;
  final Kv kv;
  private final MemberContext context;
  private final AlarmMachine alarms;
  private final SpaceGuard guard;
  private final RaftRequests requests;
  private final @Nullable SimulatedBackups backups;

  /// The writes that wait for their response.
  int writes;

  /// The true time at which a write has last ended here, or a tick has found a new revision.
  private long lastActive;

  private long revision;

  /// @param onCompaction gets each revision to which the member decides to compact
  SpaceMember(
      SimulatedCluster cluster,
      SpaceSetup setup,
      Machine machine,
      BiConsumer<SpaceMember, Long> onCompaction) {
    var member = machine.member;
    this.machine = machine;
    this.context = requireNonNull(member.context());
    this.store = requireNonNull(member.store());
    this.alarms = member.alarms();
    machine.disk.open(store, context.time());
    this.guard = guard(cluster, setup);
    this.requests =
        member.requests((way, request, flow) -> {
          if (request.hasCompaction() && isRunning()) {
            onCompaction.accept(this, request.getCompaction().getRevision());
          }
          return guard.check(way, request, flow);
        });
    this.kv = new Kv(context, requests, this::swept);
    var interval = context.limits().requestTimeout().plus(Duration.ofSeconds(1));
    var owner = new Owner("m" + member.id().value(), SimulatedCluster.CLUSTER_ID);
    this.backups =
        machine.bucket == null
            ? null
            : new SimulatedBackups(
                machine.bucket, owner, store, context.time(), interval, requests::confirm);
  }

  private SpaceGuard guard(SimulatedCluster cluster, SpaceSetup setup) {
    var quota =
        new Quota(
            context,
            new Quota.Bounds(QUOTA, QUOTA * 9 / 10, context.limits().electionTimeout()),
            () -> store.view().liveBytes(),
            new Quota.IndexMemory(() -> 0, Long.MAX_VALUE, Long.MAX_VALUE, _ -> true),
            cost -> cost <= machine.disk.room(),
            new Quota.Alarms(alarms::raised, alarms::foundByMembers),
            id -> cluster.member(new MemberId(id)).isUp(),
            context.time()::nanoTime);
    var retention = setup.retention();
    var settings =
        SpaceSettings.of(
            QUOTA,
            retention == null ? new AutoCompaction.Off() : new AutoCompaction.Periodic(retention),
            setup.protects(machine.member.id()),
            "",
            setup.reserves() ? SpaceWrites.MODEST : "");
    var archive =
        new Compactor.Archive() {
          @Override
          public long restorable() {
            return store.tail().restorable();
          }

          @Override
          public void expedite(long revision) {
            store.tail().expedite(revision);
          }
        };
    var sources =
        new Compactor.Sources(
            store,
            this::swept,
            archive,
            machine.disk,
            machine.disk,
            context.bulkReads().background());
    return new SpaceGuard(
        context, quota, new Space(QUOTA, Long.MAX_VALUE, () -> 0), settings, sources);
  }

  private CompletableFuture<Void> swept() {
    return isRunning() ? machine.member.swept() : new CompletableFuture<>();
  }

  /// False once this process has ended.
  boolean isRunning() {
    return machine.member.store() == store;
  }

  /// Notes that one of the [#writes] has its response.
  void noteEnd(long now) {
    writes--;
    lastActive = now;
  }

  /// Whether a write was waiting or applied here since a true time.
  boolean isWrittenSince(long nanos) {
    return writes > 0 || store.view().revision() > revision || lastActive >= nanos;
  }

  boolean isAlarmed() {
    return !alarms.raised().isEmpty();
  }

  /// The periodic work of a member.
  ///
  /// @param now the true time
  void tick(long now) {
    if (store.view().revision() > revision) {
      revision = store.view().revision();
      lastActive = now;
    }
    requests.sweep();
    guard.tick(requests);
  }

  void archive() {
    if (backups != null) {
      backups.tick();
    }
  }

  @Override
  public String toString() {
    return "member " + machine.member;
  }
}
