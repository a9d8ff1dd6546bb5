package sampo.service;

import com.google.protobuf.Message;
import java.security.SecureRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.CompactionResponse;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.DeleteRangeResponse;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.PutResponse;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.RangeStreamResponse;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.raft.proposal.DeferredRead;
import sampo.raft.proposal.PostponedRead;
import sampo.raft.proposal.RequestChecks;
import sampo.raft.proposal.wire.Proposal;
import sampo.raft.proposal.wire.RegisterWriter;
import sampo.service.request.Caller;
import sampo.service.request.Headers;
import sampo.service.request.LargeRead;
import sampo.service.request.MemberContext;
import sampo.service.request.Permissions;
import sampo.service.request.RaftRequests;
import sampo.service.request.RequestListener;
import sampo.service.request.ResponseStream;
import sampo.service.request.SortOrders;
import sampo.service.request.TxnKind;
import sampo.state.auth.AccessCheck;
import sampo.state.auth.RequestRules;
import sampo.state.mvcc.LateReads;
import sampo.state.mvcc.View;
import sampo.state.mvcc.read.StoreRead;
import sampo.util.threads.Failures;

/// etcd's KV service (https://etcd.io/docs/latest/learning/api/#key-value-api) without a transport.
///
/// - Put, DeleteRange, Compact and transactions that write are proposed to the log.
/// - Linearizable ranges, and transactions of such ranges or of compares only, wait for a read
///   index.
/// - Serializable ranges read the store of this member immediately.
///
/// Futures fail with an [sampo.etcd.EtcdException] if a request is refused. Callbacks of the future
/// of a write run on the thread that applies entries, and must be short. Methods without a [Caller]
/// are for the application that embeds the member.
public final class Kv {

  /// Receives the durations of reads, for metrics.
  @FunctionalInterface
  public interface RangeTimes {
    /// Called after each range with the time it took, excluding the wait for the read index.
    void range(double seconds);

    /// Called after each range and each read-only transaction with the time since its request
    /// arrived.
    default void answered(long nanos) {}
  }

  private final MemberContext member;
  private final RaftRequests raftRequests;
  private final Supplier<CompletionStage<Void>> sweep;
  private final RangeTimes times;
  private final Headers headers;
  private final SecureRandom writerIds = new SecureRandom();
  private final Permissions permissions;

  /// Creates a service without metrics.
  public Kv(
      MemberContext member, RaftRequests raftRequests, Supplier<CompletionStage<Void>> sweep) {
    this(member, raftRequests, sweep, _ -> {});
  }

  /// @param sweep returns a stage that completes when this member has deleted all revisions from
  ///   its disk that have been compacted so far
  public Kv(
      MemberContext member,
      RaftRequests raftRequests,
      Supplier<CompletionStage<Void>> sweep,
      RangeTimes times) {
    this.member = member;
    this.raftRequests = raftRequests;
    this.sweep = sweep;
    this.times = times;
    this.headers = new Headers(member);
    this.permissions = member.permissions();
  }

  /// Reads a range. The read is linearizable unless the request says otherwise.
  public CompletableFuture<RangeResponse> range(RangeRequest request) {
    return range(request, inside());
  }

  /// Reads a range.
  ///
  /// A small serializable read runs on the calling thread before this method returns. A small
  /// linearizable read runs on the thread of the caller's connection, once its read index is
  /// applied. All other reads are a [LargeRead].
  public CompletableFuture<RangeResponse> range(RangeRequest request, Caller caller) {
    try {
      RequestChecks.check(request);
    } catch (EtcdException refused) {
      return CompletableFuture.failedFuture(refused);
    }
    var query = View.Query.of(SortOrders.explicit(request));
    return read(
        new Read<>(query, check -> RequestRules.check(check, request), headers::range, true, true),
        request.getSerializable(),
        caller);
  }

  /// Reads a range in several chunks, of which only one is in memory at a time.
  public RequestListener<RangeRequest> rangeStream(
      ResponseStream<RangeStreamResponse> client, Caller caller) {
    return new RangeStream(member, raftRequests, this::range, client, caller);
  }

  /// Writes one key.
  public CompletableFuture<PutResponse> put(PutRequest request) {
    return put(request, inside());
  }

  /// Writes one key.
  public CompletableFuture<PutResponse> put(PutRequest request, Caller caller) {
    try {
      RequestChecks.check(request);
    } catch (EtcdException refused) {
      return CompletableFuture.failedFuture(refused);
    }
    return raftRequests.propose(Proposal.newBuilder().setPut(request), caller, headers::put);
  }

  /// Deletes the keys of a range.
  public CompletableFuture<DeleteRangeResponse> deleteRange(DeleteRangeRequest request) {
    return deleteRange(request, inside());
  }

  /// Deletes the keys of a range.
  public CompletableFuture<DeleteRangeResponse> deleteRange(
      DeleteRangeRequest request, Caller caller) {
    try {
      RequestChecks.check(request);
    } catch (EtcdException refused) {
      return CompletableFuture.failedFuture(refused);
    }
    return raftRequests.propose(
        Proposal.newBuilder().setDeleteRange(request),
        caller,
        headers::deleteRange,
        late -> finishLater((LateReads) late, caller));
  }

  /// Runs a transaction.
  public CompletableFuture<TxnResponse> txn(TxnRequest request) {
    return txn(request, inside());
  }

  /// Runs a transaction. A transaction that only reads is not proposed ([TxnKind]).
  public CompletableFuture<TxnResponse> txn(TxnRequest request, Caller caller) {
    try {
      RequestChecks.check(request, member.limits().maxTxnOps());
    } catch (EtcdException refused) {
      return CompletableFuture.failedFuture(refused);
    }
    var ordered = SortOrders.explicit(request);
    var kind = TxnKind.of(request);
    if (kind == TxnKind.WRITE) {
      return raftRequests.propose(
          Proposal.newBuilder().setTxn(ordered),
          caller,
          headers::txn,
          late -> finishLater((LateReads) late, caller));
    }
    return read(
        new Read<>(
            View.Query.of(ordered),
            check -> RequestRules.check(check, request),
            headers::txn,
            false,
            request.getCompareList().stream().allMatch(one -> one.getRangeEnd().isEmpty())),
        kind == TxnKind.LOCAL_READ,
        caller);
  }

  /// Reads the large ranges of a write that has been applied. Called on the applier's thread.
  private CompletableFuture<Message> finishLater(LateReads late, Caller caller) {
    return LargeRead.finish(member, caller, late.open());
  }

  /// A range, or a transaction that only reads.
  ///
  /// @param rule the permissions that the request needs
  /// @param finish completes the header of the response
  /// @param mayBeSmall false if it compares ranges, whose size is not measured
  private record Read<R>(
      View.Query<R> query,
      Consumer<AccessCheck> rule,
      UnaryOperator<R> finish,
      boolean isRange,
      boolean mayBeSmall) {}

  /// Runs a read.
  ///
  /// 1. A linearizable read waits for its read index. So does a serializable one whose token this
  ///    member cannot know yet.
  /// 2. The thread of the caller reads it if the index shows that it is small, and there is memory.
  /// 3. Otherwise it starts again as a [LargeRead].
  ///
  /// The permissions are checked before and after the state of the store is chosen.
  private <R> CompletableFuture<R> read(Read<R> read, boolean serializable, Caller caller) {
    long received = member.time().nanoTime();
    boolean now = serializable && !permissions.isAhead(caller, member.views());
    var deferred =
        new DeferredRead<>(
            () -> permissions.read(caller, read.rule, () -> readSmall(read, caller, received)),
            now ? Runnable::run : caller.thread());
    if (now) {
      deferred.serve();
      return deferred;
    }
    return raftRequests.read(deferred);
  }

  @SuppressWarnings("unchecked") // the postponed read is the one that has called this method
  private <R> R readSmall(Read<R> read, Caller caller, long received) {
    long began = member.time().nanoTime();
    int maxBytes = member.memory().unclaimedBytes(LargeRead.CHUNK_BYTES);
    var response =
        read.mayBeSmall
            ? member.views().get().readSmall(read.query, member.limits().inlineReadKeys(), maxBytes)
            : null;
    if (response == null) {
      throw new PostponedRead(result ->
          LargeRead.start(
              member,
              caller,
              () -> open(read, caller),
              large -> finish(read, large, received, began),
              (CompletableFuture<R>) result));
    }
    return finish(read, response, received, began);
  }

  private <R> StoreRead<R> open(Read<R> read, Caller caller) {
    var view = permissions.read(caller, read.rule, member.views());
    var opened = view.tryOpen(read.query);
    return opened != null ? opened : open(read, caller);
  }

  private <R> R finish(Read<R> read, R response, long received, long began) {
    long now = member.time().nanoTime();
    if (read.isRange) {
      times.range((now - began) / 1e9);
    }
    times.answered(now - received);
    return read.finish.apply(response);
  }

  /// Registers a client that may send its writes again ([sampo.state.apply.WriterTable]).
  ///
  /// @return the id of the writer, for [sampo.raft.WriteId]
  public CompletableFuture<Long> registerWriter(Caller caller) {
    var writer = RegisterWriter.newBuilder().setWriter(writerIds.nextLong());
    return raftRequests.propose(
        Proposal.newBuilder().setRegisterWriter(writer),
        caller,
        applied -> ((RegisterWriter) applied).getWriter());
  }

  /// Makes every revision before the given one unreadable.
  public CompletableFuture<CompactionResponse> compact(CompactionRequest request) {
    return compact(request, inside());
  }

  /// Makes every revision before the given one unreadable. If `physical` is set, the response, even
  /// an error, waits until this member has deleted all compacted revisions from its disk.
  public CompletableFuture<CompactionResponse> compact(CompactionRequest request, Caller caller) {
    var compacted =
        raftRequests.propose(
            Proposal.newBuilder().setCompaction(request), caller, headers::compact);
    if (!request.getPhysical()) {
      return compacted;
    }
    return compacted
        .handle((_, _) -> sweep.get())
        .thenCompose(done -> done)
        .thenCompose(_ -> compacted);
  }

  /// The failure of a request without the wrapper of its future, for applications that embed a
  /// member.
  public static Throwable cause(Throwable failure) {
    return Failures.cause(failure);
  }

  private Caller inside() {
    return Caller.inside(member.bulkReads());
  }
}
