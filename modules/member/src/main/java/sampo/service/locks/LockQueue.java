package sampo.service.locks;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.LockRecipe;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseGrantResponse;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.service.Kv;
import sampo.service.Leases;
import sampo.service.Watches;
import sampo.service.request.Caller;
import sampo.service.request.MemberContext;
import sampo.util.threads.Failures;

/// The queue of a lock or an election. [LockRecipe] has its keys, so clients that follow the same
/// recipe themselves share it with clients of this service.
///
/// 1. The caller needs a lease. A caller without one gets a new lease.
/// 2. A transaction creates the key `<name>/<lease in hex>` with this lease, unless the key already
///    exists.
/// 3. The caller waits until all keys of the queue with a lower create revision are deleted
///    ([PredecessorWait]). It then owns the lock, or is the leader.
/// 4. If this member does not protect the key ([OpenCalls]), the call that has created it may still
///    be abandoned elsewhere. So the caller writes the key once before it is told that it holds. If
///    the key is deleted before that, it continues with step 2.
/// 5. The key is deleted when the owner releases it, or when the lease expires. The member that has
///    created it also deletes it when all its calls for the key have failed or were abandoned,
///    unless somebody else has written it (step 4).
///
/// The create revision of the owner's key is a fencing token, because it increases with each owner.
public final class LockQueue {

  /// The time to live of the lease for a caller without one, in seconds.
  private static final long SESSION_SECONDS = 60;

  /// The most attempts to delete the key of abandoned calls. Each waits for a request timeout.
  private static final int WITHDRAW_ATTEMPTS = 30;

  private static final Set<EtcdError> TIMEOUTS =
      Set.of(
          EtcdError.TIMEOUT,
          EtcdError.TIMEOUT_DUE_TO_LEADER_FAIL,
          EtcdError.TIMEOUT_DUE_TO_CONNECTION_LOST);

  /// The services that a queue uses.
  public record Context(MemberContext member, Kv kv, Watches watches, Leases leases) {}

  private final Context context;
  private final OpenCalls open = new OpenCalls();

  /// For each waiting call, the step that fails it.
  private final Set<Runnable> timeouts = ConcurrentHashMap.newKeySet();

  LockQueue(Context context) {
    this.context = context;
    context.member.withdrawal().onChange(this::limitWaits);
  }

  /// A withdrawn member cannot tell a caller that its turn has come, and a lease that is still
  /// renewed would block the queue for all. So the calls time out as any request does there.
  private void limitWaits(boolean isWithdrawn) {
    if (!isWithdrawn) {
      return;
    }
    var member = context.member;
    long withdrawal = member.withdrawal().count();
    var calls = List.copyOf(timeouts);
    Runnable timeOut =
        () -> {
          if (member.withdrawal().lasts(withdrawal)) {
            calls.forEach(Runnable::run);
          }
        };
    var _ = member.time().schedule(member.limits().requestTimeout(), Runnable::run, timeOut);
  }

  /// Returns the lease, or grants a new one if it is 0.
  CompletableFuture<Long> session(long lease, Caller caller) {
    return lease != 0
        ? CompletableFuture.completedFuture(lease)
        : context
            .leases
            .grant(LeaseGrantRequest.newBuilder().setTTL(SESSION_SECONDS).build(), caller)
            .thenApply(LeaseGrantResponse::getID);
  }

  /// Runs a call of Lock or Campaign. Its errors have the code UNKNOWN, but for that of
  /// [#limitWaits], which clients retry. To cancel the result abandons the call.
  ///
  /// @param value the value of a candidate; null for a lock
  <R> CompletableFuture<R> acquire(
      ByteString name,
      long lease,
      @Nullable ByteString value,
      Caller caller,
      Function<QueueCall.Turn, R> response) {
    var answer = new CompletableFuture<R>();
    Runnable timeOut = () -> answer.completeExceptionally(EtcdError.TIMEOUT.exception());
    timeouts.add(timeOut);
    var _ = answer.whenComplete((_, _) -> timeouts.remove(timeOut));
    var _ =
        session(lease, caller)
            .thenAccept(id ->
                run(
                    new QueueCall(context, open, name, id, value, answer, caller),
                    answer,
                    response))
            .exceptionally(failure -> {
              answer.completeExceptionally(asUnknown(failure));
              return null;
            });
    return answer;
  }

  private <R> void run(
      QueueCall call, CompletableFuture<R> answer, Function<QueueCall.Turn, R> response) {
    var key = LockRecipe.keyOf(call.name(), call.lease());
    open.begin(key);
    var _ =
        call.run()
            .whenComplete((turn, failure) -> {
              if (failure != null) {
                answer.completeExceptionally(asUnknown(failure));
              } else if (answer.complete(response.apply(turn))) {
                open.holds(key, turn.ticket().revision());
              }
              open.end(key)
                  .ifPresent(deletion -> withdraw(deletion, call.caller(), WITHDRAW_ATTEMPTS));
            });
  }

  /// Deletes a key that no call needs. A proposal can be lost, as when the leader changes, or be
  /// rejected by a full leader, and the key would then block the queue as long as its lease lives.
  /// A late deletion is harmless, because this member does not protect the key any more.
  private void withdraw(TxnRequest deletion, Caller caller, int attempts) {
    var _ =
        context
            .kv
            .txn(deletion, caller)
            .whenComplete((_, failure) -> {
              if (attempts > 1
                  && failure != null
                  && Failures.cause(failure) instanceof EtcdException rejected) {
                Runnable retry = () -> withdraw(deletion, caller, attempts - 1);
                if (TIMEOUTS.contains(rejected.error())) {
                  retry.run();
                } else if (rejected.error() == EtcdError.TOO_MANY_REQUESTS) {
                  var backoff = context.member.limits().requestTimeout();
                  var _ = context.member.time().schedule(backoff, Runnable::run, retry);
                }
              }
            });
  }

  /// Deletes a key from its queue.
  CompletableFuture<TxnResponse> leave(ByteString key, long revision, Caller caller) {
    return context.kv.txn(LockRecipe.leave(key, revision), caller);
  }

  /// Creates the response to a client. It completes with the result of `work`, and its errors have
  /// the code UNKNOWN.
  static <R> CompletableFuture<R> answer(CompletionStage<R> work) {
    var answer = new CompletableFuture<R>();
    var _ =
        work.whenComplete((result, failure) -> {
          if (failure == null) {
            answer.complete(result);
          } else {
            answer.completeExceptionally(asUnknown(failure));
          }
        });
    return answer;
  }

  static Throwable asUnknown(Throwable failure) {
    return Failures.cause(failure) instanceof EtcdException refused
        ? refused.asUnknown()
        : Failures.cause(failure);
  }
}
