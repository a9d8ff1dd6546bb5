package sampo.pekko.ask;

import com.google.protobuf.ByteString;
import com.typesafe.config.Config;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import sampo.client.ClientException;
import sampo.client.SampoClient;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.util.threads.Failures;
import sampo.util.time.Time;

/// The [Store.Get], [Store.Put], [Store.Delete] and [Store.Txn] commands that have no reply yet.
/// Only the store actor runs this code.
///
/// A command waits only for earlier ones, and is then sent with the rest of its timeout. So each
/// has its reply within the timeout, without a timer.
final class Requests {

  /// A command that has been accepted.
  ///
  /// @param arrival by [Time#nanoTime]
  /// @param waitingBytes its share of the memory; 0 if it has not had to wait
  record Request(Store.Command command, long arrival, long waitingBytes) {}

  /// How a call of the client has ended: with a response, or with a failure.
  record Outcome<T>(@Nullable T response, @Nullable Throwable failure) {}

  /// Gets that use their key together with other readers.
  ///
  /// @param writer the task that they have to wait for, if any
  private record Gets(KeyQueue queue, KeyOrder.@Nullable Task writer) {}

  /// The memory of a command besides its keys and values, as the client counts it.
  private static final int OVERHEAD_BYTES = 1024;

  private final SampoClient client;
  private final Time time;
  private final Executor actor;
  private final KeyOrder order;
  private final Duration timeout;
  private long freeBytes;

  /// The latest of each key that have not ended.
  private final Map<ByteString, Gets> gets = new HashMap<>();

  /// @param config has the settings of the client
  /// @param actor runs a task in the store actor, after its present message
  Requests(SampoClient client, Config config, Time time, Executor actor, KeyOrder order) {
    this.client = client;
    this.time = time;
    this.actor = actor;
    this.order = order;
    this.timeout = config.getDuration("sampo.client.timeout");
    this.freeBytes = config.getBytes("sampo.client.max-waiting-bytes");
  }

  /// Takes a [Store.Get], [Store.Put] or [Store.Delete].
  void add(Store.Command command, ByteString key, int valueBytes) {
    var uses = KeyOrder.Use.exclusive(key);
    var latest = order.latest(uses);
    if (command instanceof Store.Get get && !(latest instanceof KeyQueue)) {
      addReader(get, key);
      return;
    }
    var request = accept(command, latest != null, key.size() + valueBytes);
    if (request == null) {
      return;
    }
    if (latest instanceof KeyQueue queue) {
      queue.add(request);
    } else {
      order.add(uses, new KeyQueue(this, key, request));
    }
  }

  /// A get joins the earlier ones of its key, unless a write has come in between.
  private void addReader(Store.Get get, ByteString key) {
    var uses = KeyOrder.Use.shared(key);
    var writer = order.latest(uses);
    var earlier = gets.get(key);
    var joined = earlier != null && (writer == null || writer == earlier.writer) ? earlier : null;
    var request = accept(get, joined != null || writer != null, key.size());
    if (request != null && joined != null) {
      joined.queue.add(request);
    } else if (request != null) {
      var own = new Gets(new KeyQueue(this, key, request), writer);
      gets.put(key, own);
      order.add(
          uses,
          end ->
              own.queue.begin(() -> {
                gets.remove(key, own);
                end.run();
              }));
    }
  }

  void add(Store.Txn txn) {
    List<KeyOrder.Use> uses = KeyOrder.Use.of(txn.request());
    var request = accept(txn, order.latest(uses) != null, txn.request().getSerializedSize());
    if (request != null) {
      order.add(uses, end -> send(request, end));
    }
  }

  /// @return null if the command is rejected, because it would wait and the memory is full
  private @Nullable Request accept(Store.Command command, boolean waits, long bytes) {
    long share = waits ? bytes + OVERHEAD_BYTES : 0;
    if (share > freeBytes) {
      reject(new Request(command, 0, 0), EtcdError.TOO_MANY_REQUESTS.exception());
      return null;
    }
    freeBytes -= share;
    return new Request(command, time.nanoTime(), share);
  }

  private Duration timeLeft(Request request) {
    return timeout.minusNanos(time.nanoTime() - request.arrival);
  }

  /// Whether a request has waited so long that its response would hardly come in time. It is not
  /// sent then, because the outcome of a write would be unknown.
  boolean isLate(Request request) {
    return request.waitingBytes > 0 && timeLeft(request).compareTo(timeout.dividedBy(10)) <= 0;
  }

  /// Sends a write or a transaction, and replies.
  ///
  /// @param next runs after the reply
  void send(Request request, Runnable next) {
    if (isLate(request)) {
      reject(request, EtcdError.TIMEOUT.exception());
      actor.execute(next);
    } else if (request.command instanceof Store.Put put) {
      send(
          request,
          to -> to.put(put.key(), put.value()).thenApply(done -> written(done.getHeader())),
          put.replyTo(),
          next);
    } else if (request.command instanceof Store.Delete delete) {
      send(
          request,
          to -> to.delete(delete.key()).thenApply(done -> written(done.getHeader())),
          delete.replyTo(),
          next);
    } else if (request.command instanceof Store.Txn txn) {
      send(
          request,
          to -> to.txn(txn.request()).thenApply(Store.Committed::new),
          txn.replyTo(),
          next);
    }
  }

  private static Store.WriteReply written(ResponseHeader header) {
    return new Store.Written(header.getRevision());
  }

  private <R> void send(
      Request request,
      Function<SampoClient, CompletionStage<R>> call,
      ActorRef<R> replyTo,
      Runnable next) {
    then(
        call(request, call),
        outcome -> {
          if (outcome.response != null) {
            reply(request, replyTo, outcome.response);
          } else if (outcome.failure != null) {
            fail(request, outcome.failure);
          }
          next.run();
        });
  }

  /// Calls the client with the time that a request has left. One call that throws must not end the
  /// subscriptions and locks of all others.
  ///
  /// @return never fails
  <T> CompletableFuture<Outcome<T>> call(
      Request request, Function<SampoClient, CompletionStage<T>> call) {
    return CompletableFuture.completedFuture(request)
        .thenApply(own -> own.waitingBytes == 0 ? client : client.withTimeout(timeLeft(own)))
        .thenCompose(call)
        .handle((response, failure) ->
            new Outcome<>(response, failure == null ? null : Failures.cause(failure)));
  }

  /// Continues in the store actor.
  <T> void then(CompletionStage<T> stage, Consumer<T> next) {
    stage.thenAccept(result -> actor.execute(() -> next.accept(result)));
  }

  <R> void reply(Request request, ActorRef<R> replyTo, R reply) {
    freeBytes += request.waitingBytes;
    replyTo.tell(reply);
  }

  void reject(Request request, Throwable cause) {
    fail(request, cause, true);
  }

  /// Replies to a request that the client has sent.
  void fail(Request request, Throwable cause) {
    fail(request, cause, hadNoEffect(cause));
  }

  private void fail(Request request, Throwable cause, boolean hadNoEffect) {
    freeBytes += request.waitingBytes;
    var command = request.command;
    var rejected = new Store.Rejected(command, cause);
    var unknown = new Store.OutcomeUnknown(command, cause);
    if (command instanceof Store.Get get) {
      Replies.tell(get.replyTo(), Store.GetReply.class, rejected);
    } else if (command instanceof Store.Put put) {
      Replies.tell(put.replyTo(), Store.WriteReply.class, hadNoEffect ? rejected : unknown);
    } else if (command instanceof Store.Delete delete) {
      Replies.tell(delete.replyTo(), Store.WriteReply.class, hadNoEffect ? rejected : unknown);
    } else if (command instanceof Store.Txn txn) {
      Replies.tell(txn.replyTo(), Store.TxnReply.class, hadNoEffect ? rejected : unknown);
    }
  }

  /// A failure that the client does not name leaves the outcome open too.
  static boolean hadNoEffect(Throwable failure) {
    return failure instanceof EtcdException rejected
        ? rejected.error() != EtcdError.RESPONSE_LOST
        : failure instanceof ClientException
            && !(failure instanceof ClientException.OutcomeUnknown);
  }
}
