package simulation;

import com.google.protobuf.Message;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.service.Kv;
import sampo.service.request.Caller;
import sampo.tools.verify.Operation;
import sampo.tools.verify.Outcome;
import sampo.util.threads.Failures;

/// A client that reads and writes keys through the service of one member. A request that times out
/// has an unknown outcome.
sealed class KeyClient extends SimulatedClient permits RepeatingClient {

  static final Caller CALLER = Caller.inside(Runnable::run);

  /// Errors that prove that the request had no effect. After any other error the outcome is
  /// unknown.
  static final Set<EtcdError> REFUSALS =
      Set.of(EtcdError.COMPACTED, EtcdError.FUTURE_REVISION, EtcdError.KEY_NOT_FOUND);

  private final int number;
  private final History history;
  private final Workload workload;
  private boolean readsAll;

  KeyClient(
      int number,
      SimulatedCluster cluster,
      SimulatedMember member,
      History history,
      Workload workload) {
    super(cluster, member);
    this.workload = workload;
    this.number = number;
    this.history = history;
  }

  /// After an unknown outcome the client reads all keys. This tells the linearizability check early
  /// whether the request took effect.
  @Override
  void send() {
    var random = cluster.chance().clients();
    var request = readsAll ? Ranges.all() : workload.request(history.known(), random);
    readsAll = false;
    send(request, this::pause);
  }

  /// Sends one request.
  ///
  /// @param then runs after the response or the timeout
  void send(Message request, Runnable then) {
    var call = new Call(request, cluster.eventQueue().now(), then);
    cluster
        .eventQueue()
        .after(cluster.weather().clients().timeout().duration().toNanos(), call::timeOut);
    member.whenAwake(call::send);
  }

  /// Sends a request to the member of this client.
  ///
  /// @param answered gets the response or the failure; only the first call counts
  /// @return false if the member does not run
  boolean transmit(Message request, BiConsumer<@Nullable Message, @Nullable Throwable> answered) {
    var kv = member.kv();
    if (kv == null) {
      return false;
    }
    var _ = call(kv, request, CALLER).whenComplete(answered);
    return true;
  }

  static CompletableFuture<? extends Message> call(Kv kv, Message request, Caller caller) {
    return switch (request) {
      case RangeRequest range -> kv.range(range, caller);
      case PutRequest put -> kv.put(put, caller);
      case DeleteRangeRequest delete -> kv.deleteRange(delete, caller);
      case TxnRequest txn -> kv.txn(txn, caller);
      case CompactionRequest compaction -> kv.compact(compaction, caller);
      default -> throw new IllegalArgumentException("no such request: " + request);
    };
  }

  private final class Call {
    private final Message request;
    private final long began;
    private final Runnable then;
    private boolean over;

    Call(Message request, long began, Runnable then) {
      this.request = request;
      this.began = began;
      this.then = then;
    }

    void send() {
      if (!transmit(request, this::end)) {
        end(Outcome.UNKNOWN);
      }
    }

    void timeOut() {
      end(Outcome.UNKNOWN);
    }

    private void end(@Nullable Message response, @Nullable Throwable error) {
      if (response != null) {
        countResponse();
        end(new Outcome.Answered(response));
      } else if (error != null
          && Failures.cause(error) instanceof EtcdException refused
          && REFUSALS.contains(refused.error())) {
        end(new Outcome.Refused(refused.error()));
      } else if (error != null && !(Failures.cause(error) instanceof EtcdException)) {
        cluster.fail(Failures.cause(error));
      } else {
        end(Outcome.UNKNOWN);
      }
    }

    private void end(Outcome outcome) {
      if (over) {
        return;
      }
      over = true;
      readsAll |= !outcome.isKnown();
      if (outcome instanceof Outcome.Answered(RangeResponse range)) {
        range.getKvsList().forEach(history.known()::saw);
      }
      var now = cluster.eventQueue().now();
      history.add(new Operation(number, began, now, request, outcome));
      then.run();
    }
  }
}
