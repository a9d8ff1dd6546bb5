package sampo.pekko.ask;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.Compare;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.etcd.mvccpb.KeyValue;
import sampo.pekko.ask.Requests.Outcome;
import sampo.pekko.ask.Requests.Request;

/// Consecutive [Store.Get], [Store.Put] and [Store.Delete] commands for one key, which take effect
/// in their order. Only the store actor runs this code.
///
/// A round trip for each would make a busy key many times slower, so those that wait share one:
///
/// 1. Consecutive gets share a read.
/// 2. The first of several puts also reads the version of the key.
/// 3. The next puts are sent together, each on the condition that the key has the version and the
///    value that the put before it leaves. So none can overtake another, whatever is lost or
///    retried, and each has a revision of its own. A get between them has the value of the last.
/// 4. The puts whose condition has failed, as after a write of another client, continue with step
///    2.
///
/// Another client may happen to leave just the version and the value that a put expects, so that
/// this one is applied although earlier ones have failed. Its revision then goes to the first of
/// them with the same value. Those before that one have lost their place, and are rejected.
final class KeyQueue implements KeyOrder.Task {

  /// The most puts of step 3. It leaves room for other keys in `sampo.client.max-in-flight`.
  private static final int MAX_PUTS = 256;

  /// A put with a larger value is sent alone, because the next condition would repeat the value.
  private static final int MAX_VALUE_BYTES = 64 << 10;

  /// A put of step 2 or 3, and the gets that follow it.
  private record SentPut(
      Request request,
      Store.Put put,
      List<Request> gets,
      CompletableFuture<Outcome<TxnResponse>> outcome) {

    /// The revision of the put; 0 unless it is known to be applied.
    long revision() {
      var response = outcome.join().response();
      return response != null && response.getSucceeded() ? response.getHeader().getRevision() : 0;
    }

    /// The failure, if it leaves open whether the put is applied.
    @Nullable Throwable doubt() {
      var failure = outcome.join().failure();
      return failure == null || Requests.hadNoEffect(failure) ? null : failure;
    }

    /// Whether the write of a put is as good as this one's own.
    boolean canClaim(SentPut applied) {
      return doubt() == null && put.value().equals(applied.put.value());
    }
  }

  private final Requests requests;
  private final ByteString key;
  private final Deque<Request> waiting = new ArrayDeque<>();
  private Runnable end = () -> {};

  /// The key as the last put has left it; null if step 2 is next.
  private @Nullable KeyValue expected;

  /// Shrinks when conditions fail, so that few puts are sent in vain.
  private int maxPuts = MAX_PUTS;

  /// False when the user has turned out to lack a permission that conditions need.
  private boolean mayCompare = true;

  KeyQueue(Requests requests, ByteString key, Request first) {
    this.requests = requests;
    this.key = key;
    waiting.add(first);
  }

  void add(Request request) {
    waiting.add(request);
  }

  @Override
  public void begin(Runnable end) {
    this.end = end;
    next();
  }

  private void next() {
    var first = waiting.poll();
    if (first == null) {
      end.run();
    } else if (requests.isLate(first)) {
      sendAlone(first);
    } else if (first.command() instanceof Store.Get) {
      read(first);
    } else if (isSmallPut(first) && mayCompare && (expected != null || !waiting.isEmpty())) {
      sendTogether(first);
    } else {
      sendAlone(first);
    }
  }

  private static boolean isSmallPut(@Nullable Request request) {
    return request != null
        && request.command() instanceof Store.Put put
        && put.value().size() <= MAX_VALUE_BYTES;
  }

  private void sendAlone(Request request) {
    expected = null;
    requests.send(request, this::next);
  }

  private List<Request> takeGets() {
    var gets = new ArrayList<Request>();
    while (!waiting.isEmpty() && waiting.element().command() instanceof Store.Get) {
      gets.add(waiting.remove());
    }
    return gets;
  }

  private void putBack(List<Request> unanswered) {
    for (int i = unanswered.size() - 1; i >= 0; i--) {
      waiting.addFirst(unanswered.get(i));
    }
  }

  /// The read has the timeout of the first get. Unless the cluster has rejected it, the others go
  /// on with their own.
  private void read(Request first) {
    var others = takeGets();
    requests.then(
        requests.call(first, client -> client.get(key)),
        outcome -> {
          var failure = outcome.failure();
          if (outcome.response() != null) {
            var reply = found(outcome.response());
            reply(List.of(first), reply);
            reply(others, reply);
          } else if (failure instanceof EtcdException) {
            requests.reject(first, failure);
            others.forEach(get -> requests.reject(get, failure));
          } else if (failure != null) {
            requests.reject(first, failure);
            putBack(others);
          }
          next();
        });
  }

  private static Store.GetReply found(RangeResponse read) {
    return read.getKvsCount() == 0
        ? new Store.NotFound()
        : new Store.Found(read.getKvs(0).getValue(), read.getKvs(0).getModRevision());
  }

  private void reply(List<Request> gets, Store.GetReply reply) {
    gets.forEach(get -> requests.reply(get, ((Store.Get) get.command()).replyTo(), reply));
  }

  /// Steps 2 and 3. All puts have the timeout of the first, whose reply waits for them.
  private void sendTogether(Request first) {
    var sent = new ArrayList<SentPut>();
    sent.add(send(first, first));
    while (expected != null && sent.size() < maxPuts && isSmallPut(waiting.peek())) {
      sent.add(send(waiting.remove(), first));
    }
    var outcomes = sent.stream().map(SentPut::outcome).toArray(CompletableFuture<?>[]::new);
    requests.then(CompletableFuture.allOf(outcomes), all -> settle(sent));
  }

  private SentPut send(Request request, Request first) {
    var put = (Store.Put) request.command();
    var write = PutRequest.newBuilder().setKey(key).setValue(put.value());
    var txn = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(write));
    if (expected == null) {
      var read = RangeRequest.newBuilder().setKey(key).setKeysOnly(true);
      txn.addSuccess(RequestOp.newBuilder().setRequestRange(read));
    } else {
      txn.addCompare(equal(Compare.CompareTarget.VERSION).setVersion(expected.getVersion()))
          .addCompare(equal(Compare.CompareTarget.VALUE).setValue(expected.getValue()))
          .addCompare(
              equal(Compare.CompareTarget.CREATE).setCreateRevision(expected.getCreateRevision()));
      expected =
          expected.toBuilder().setVersion(expected.getVersion() + 1).setValue(put.value()).build();
    }
    return new SentPut(
        request, put, takeGets(), requests.call(first, client -> client.txn(txn.build())));
  }

  private Compare.Builder equal(Compare.CompareTarget target) {
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(target)
        .setResult(Compare.CompareResult.EQUAL);
  }

  /// Gives the revision of each applied put to one command.
  private void settle(List<SentPut> sent) {
    int replied = 0;
    for (var applied : sent) {
      if (applied.revision() > 0) {
        for (; !sent.get(replied).canClaim(applied); replied++) {
          overtaken(sent.get(replied));
        }
        written(sent.get(replied++), applied.revision());
      }
    }
    var response = sent.get(0).outcome.join().response();
    if (replied < sent.size()) {
      maxPuts = Math.min(MAX_PUTS, 2 * replied + 2);
      retry(sent.subList(replied, sent.size()));
      return;
    }
    if (expected == null && response != null) {
      var read = response.getResponses(1).getResponseRange().getKvs(0);
      expected = read.toBuilder().setValue(sent.get(0).put.value()).build();
    } else {
      maxPuts = Math.min(MAX_PUTS, 2 * maxPuts);
    }
    next();
  }

  private void written(SentPut sent, long revision) {
    requests.reply(sent.request, sent.put.replyTo(), new Store.Written(revision));
    reply(sent.gets, new Store.Found(sent.put.value(), revision));
  }

  /// A later put is applied, so neither this one nor its gets can be sent again in their order.
  private void overtaken(SentPut sent) {
    var busy = EtcdError.TOO_MANY_REQUESTS.exception();
    requests.fail(sent.request, Objects.requireNonNullElse(sent.doubt(), busy));
    sent.gets.forEach(get -> requests.reject(get, busy));
  }

  /// Step 4. A put that may have been applied is never sent again. After a rejection, the first
  /// command is sent alone, so that it fails only for a reason of its own.
  private void retry(List<SentPut> failed) {
    expected = null;
    var again = new ArrayList<Request>();
    for (var sent : failed) {
      var doubt = sent.doubt();
      if (doubt == null) {
        again.add(sent.request);
      } else {
        requests.fail(sent.request, doubt);
      }
      again.addAll(sent.gets);
    }
    putBack(again);
    var first = failed.get(0).outcome.join().failure();
    if (first instanceof EtcdException denied && denied.error() == EtcdError.PERMISSION_DENIED) {
      mayCompare = false;
    }
    if (first != null && Requests.hadNoEffect(first)) {
      sendAlone(waiting.remove());
    } else {
      next();
    }
  }
}
