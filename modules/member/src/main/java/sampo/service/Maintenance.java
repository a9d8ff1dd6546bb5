package sampo.service;

import com.google.protobuf.Message;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import sampo.backup.file.EtcdBackup;
import sampo.config.SampoVersion;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdVersion;
import sampo.etcd.etcdserverpb.AlarmMember;
import sampo.etcd.etcdserverpb.AlarmRequest;
import sampo.etcd.etcdserverpb.AlarmResponse;
import sampo.etcd.etcdserverpb.DefragmentRequest;
import sampo.etcd.etcdserverpb.DefragmentResponse;
import sampo.etcd.etcdserverpb.DowngradeInfo;
import sampo.etcd.etcdserverpb.DowngradeRequest;
import sampo.etcd.etcdserverpb.DowngradeResponse;
import sampo.etcd.etcdserverpb.HashKVRequest;
import sampo.etcd.etcdserverpb.HashKVResponse;
import sampo.etcd.etcdserverpb.HashRequest;
import sampo.etcd.etcdserverpb.HashResponse;
import sampo.etcd.etcdserverpb.MoveLeaderRequest;
import sampo.etcd.etcdserverpb.MoveLeaderResponse;
import sampo.etcd.etcdserverpb.SnapshotRequest;
import sampo.etcd.etcdserverpb.SnapshotResponse;
import sampo.etcd.etcdserverpb.StatusResponse;
import sampo.monitoring.metrics.StoreMetrics;
import sampo.monitoring.metrics.StoreMetrics.Work;
import sampo.raft.MemberId;
import sampo.raft.proposal.DeferredRead;
import sampo.raft.proposal.wire.Proposal;
import sampo.service.request.Caller;
import sampo.service.request.Headers;
import sampo.service.request.MemberContext;
import sampo.service.request.RaftRequests;
import sampo.service.request.RequestListener;
import sampo.service.request.ResponseStream;
import sampo.state.auth.AccessCheck;
import sampo.state.mvcc.KeyHash;

/// etcd's Maintenance service without a transport: the status of a member, and requests of
/// operators.
public final class Maintenance {

  /// The size of the store.
  ///
  /// @param onDisk returns the size of its files, in bytes
  /// @param inUse returns how many of these bytes hold live data
  /// @param quota the limit of live data, in bytes
  public record StoreSize(LongSupplier onDisk, LongSupplier inUse, long quota) {

    /// etcd's default quota, in bytes.
    public static final long DEFAULT_QUOTA = 2L << 30;
  }

  /// The parts of the member that operators can access.
  ///
  /// @param size the size of the store
  /// @param alarms the alarms that are on
  /// @param effectiveAlarms those of them that forbid something
  /// @param problems why no leader is elected, and the log entries that this member has refused
  ///   since its start because of a bug
  /// @param transfers transfers leadership
  /// @param backups opens a backup of the store; called on a thread for bulk reads
  /// @param snapshotTimeout how long the client of a backup may accept no message
  /// @param times receives the durations of backups and hashes
  /// @param giveBackSpace starts to free the disk space of deleted data, and returns immediately
  public record Context(
      StoreSize size,
      Supplier<List<AlarmMember>> alarms,
      Supplier<List<AlarmMember>> effectiveAlarms,
      Supplier<List<String>> problems,
      LeaderTransfers transfers,
      Supplier<EtcdBackup> backups,
      Duration snapshotTimeout,
      WorkTimes times,
      Runnable giveBackSpace) {}

  /// Receives the duration of work on the whole store.
  public interface WorkTimes {
    void worked(StoreMetrics.Work work, long nanos);
  }

  /// The number of hashes that are kept, as in etcd.
  private static final int KEPT_HASHES = 10;

  private static final Pattern VERSION = Pattern.compile("\\d+\\.\\d+(\\.\\d+)?");

  private final MemberContext member;
  private final RaftRequests raftRequests;
  private final Context maintenanceContext;
  private final Headers headers;
  private final Backups backups;

  /// The last responses of HashKV, by revision.
  private final ConcurrentSkipListMap<Long, KeyHash> hashes = new ConcurrentSkipListMap<>();

  public Maintenance(MemberContext member, RaftRequests raftRequests, Context maintenanceContext) {
    this.member = member;
    this.raftRequests = raftRequests;
    this.maintenanceContext = maintenanceContext;
    this.headers = new Headers(member);
    this.backups =
        new Backups(
            member,
            raftRequests,
            new Backups.Source(
                maintenanceContext.backups,
                nanos -> maintenanceContext.times.worked(Work.BACKUP, nanos)),
            maintenanceContext.snapshotTimeout);
  }

  /// Returns the status of this member. Any user may read it. No leader is needed, unless this
  /// member has yet to apply the entry of the caller's token.
  public CompletableFuture<StatusResponse> status(Caller caller) {
    var read =
        new DeferredRead<>(
            () ->
                member
                    .permissions()
                    .read(caller, check -> check.allowingStale().requireUser(), this::status),
            Runnable::run);
    if (member.permissions().isAhead(caller, member.views())) {
      return raftRequests.read(read);
    }
    read.run();
    return read;
  }

  /// Returns the status of this member. No leader is needed.
  public StatusResponse status() {
    var raft = member.status().get();
    var leader = raft.leader();
    // As in etcd never 0, which clients take for a missing value.
    long inUse = Math.max(1, maintenanceContext.size.inUse().getAsLong());
    var response =
        StatusResponse.newBuilder()
            .setHeader(headers.now())
            .setVersion(EtcdVersion.SERVER)
            .setSampoVersion(SampoVersion.CURRENT)
            .setStorageVersion(EtcdVersion.STORAGE)
            // The size of the files is measured less often, but never smaller than the live data.
            .setDbSize(Math.max(inUse, maintenanceContext.size.onDisk().getAsLong()))
            .setDbSizeInUse(inUse)
            .setDbSizeQuota(maintenanceContext.size.quota())
            .setLeader(leader == null ? 0 : leader.value())
            .setRaftIndex(raft.commitIndex())
            .setRaftTerm(raft.term())
            .setRaftAppliedIndex(raft.lastApplied())
            .setIsLearner(member.isLearner())
            .setDowngradeInfo(DowngradeInfo.getDefaultInstance());
    if (leader == null) {
      response.addErrors(EtcdError.NO_LEADER.text());
    }
    for (var alarm : alarms()) {
      response.addErrors(text(alarm));
    }
    response.addAllErrors(maintenanceContext.problems.get());
    return response.build();
  }

  /// The alarms that are on, as far as this member has applied the log.
  public List<AlarmMember> alarms() {
    return maintenanceContext.alarms.get();
  }

  /// The alarms that forbid something, and make a member unhealthy.
  public List<AlarmMember> effectiveAlarms() {
    return maintenanceContext.effectiveAlarms.get();
  }

  /// Formats an alarm as etcd does in the errors of a status: without the member if its id is 0.
  private static String text(AlarmMember alarm) {
    long member = alarm.getMemberID();
    return (member == 0 ? "" : "memberID:" + Long.toUnsignedString(member) + " ")
        + "alarm:"
        + alarm.getAlarm().name();
  }

  /// Lists, activates or deactivates alarms. All three go through the log.
  public CompletableFuture<AlarmResponse> alarm(AlarmRequest request, Caller caller) {
    return raftRequests.propose(Proposal.newBuilder().setAlarm(request), caller, this::alarm);
  }

  private AlarmResponse alarm(Message applied) {
    return ((AlarmResponse) applied).toBuilder().setHeader(headers.now()).build();
  }

  /// Frees disk space soon, and returns immediately. LevelDB compacts its files in the background,
  /// so that Defragment has nothing else to do.
  public CompletableFuture<DefragmentResponse> defragment(
      DefragmentRequest request, Caller caller) {
    return asRoot(
        caller,
        () -> {
          maintenanceContext.giveBackSpace.run();
          return CompletableFuture.completedFuture(
              DefragmentResponse.newBuilder().setHeader(headers.now()).build());
        });
  }

  /// Computes a checksum of the whole store.
  public CompletableFuture<HashResponse> hash(HashRequest request, Caller caller) {
    return asRoot(caller, () -> inBulk(caller, this::hash));
  }

  private HashResponse hash() {
    int hash = timed(Work.HASH, () -> member.views().get().hashOfAll());
    return HashResponse.newBuilder().setHeader(headers.now()).setHash(hash).build();
  }

  /// Computes a checksum of the history of all keys up to a revision. It is equal on all members
  /// whose stores are equal.
  ///
  /// The last hashes are kept, because a compaction removes a part of the history: for its revision
  /// the response is the same before and after it, as in etcd.
  ///
  /// Fails with COMPACTED or FUTURE_REVISION.
  public CompletableFuture<HashKVResponse> hashKv(HashKVRequest request, Caller caller) {
    return asRoot(caller, () -> inBulk(caller, () -> hashKv(request)));
  }

  private <R> R timed(Work work, Supplier<R> hash) {
    long begun = member.time().nanoTime();
    try {
      return hash.get();
    } finally {
      maintenanceContext.times.worked(work, member.time().nanoTime() - begun);
    }
  }

  private <R> CompletableFuture<R> inBulk(Caller caller, Supplier<R> read) {
    var bulk = new DeferredRead<>(read, member.bulkReadsOf(caller));
    bulk.serve();
    return bulk;
  }

  private HashKVResponse hashKv(HashKVRequest request) {
    long revision = request.getRevision();
    var view = member.views().get();
    var kept = revision == view.compactRevision() ? hashes.get(revision) : null;
    var hash = kept == null ? timed(Work.HASH_KV, () -> view.hash(revision)) : kept;
    if (hash.revision() > hash.compactRevision()) {
      hashes.put(hash.revision(), hash);
      while (hashes.size() > KEPT_HASHES) {
        hashes.pollFirstEntry();
      }
    }
    return HashKVResponse.newBuilder()
        .setHeader(headers.now())
        .setHash(hash.hash())
        .setCompactRevision(hash.compactRevision())
        .setHashRevision(hash.revision())
        .build();
  }

  /// Streams a backup of the store.
  public RequestListener<SnapshotRequest> snapshot(
      ResponseStream<SnapshotResponse> client, Caller caller) {
    return backups.open(client, caller);
  }

  /// Fails the backups whose clients have stopped reading. Must be called regularly, by one thread.
  ///
  /// @param nowNanos in [System#nanoTime] units
  public void tick(long nowNanos) {
    backups.tick(nowNanos);
  }

  /// Transfers leadership from this member to another.
  ///
  /// Fails with NOT_LEADER, BAD_LEADER_TRANSFEREE or TIMEOUT_LEADER_TRANSFER.
  public CompletableFuture<MoveLeaderResponse> moveLeader(
      MoveLeaderRequest request, Caller caller) {
    return asRoot(
        caller,
        () ->
            maintenanceContext
                .transfers
                .move(new MemberId(request.getTargetID()))
                .thenApply(_ -> MoveLeaderResponse.newBuilder().setHeader(headers.now()).build()));
  }

  /// Sampo cannot downgrade a cluster: no target version is valid, and there is never a downgrade
  /// to cancel. To cancel one is not an error.
  public CompletableFuture<DowngradeResponse> downgrade(DowngradeRequest request, Caller caller) {
    return asRoot(caller, () -> downgradeAsRoot(request, caller));
  }

  private <R> CompletableFuture<R> asRoot(Caller caller, Supplier<CompletableFuture<R>> work) {
    return raftRequests.admit(caller, AccessCheck::requireRoot, _ -> work.get());
  }

  private CompletableFuture<DowngradeResponse> downgradeAsRoot(
      DowngradeRequest request, Caller caller) {
    return switch (request.getAction()) {
      case VALIDATE, ENABLE ->
          raftRequests.read(new DeferredRead<>(() -> refuseTarget(request), caller.thread()));
      case CANCEL ->
          CompletableFuture.completedFuture(
              DowngradeResponse.newBuilder()
                  .setHeader(headers.now())
                  .setVersion(EtcdVersion.CLUSTER.replaceFirst("\\.\\d+$", ""))
                  .build());
      case UNRECOGNIZED -> CompletableFuture.failedFuture(EtcdError.UNKNOWN_METHOD.exception());
    };
  }

  private static DowngradeResponse refuseTarget(DowngradeRequest request) {
    throw VERSION.matcher(request.getVersion()).matches()
        ? EtcdError.INVALID_DOWNGRADE_TARGET_VERSION.exception()
        : EtcdError.WRONG_DOWNGRADE_VERSION_FORMAT.exception();
  }
}
