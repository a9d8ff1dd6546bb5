package torture;

import static java.util.concurrent.TimeUnit.SECONDS;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.grpc.Channel;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.TxnResponse;

/// A client that sends bursts of small and large writes to any member, more than it lets into the
/// log at once, and transactions that write and list. Such a list must show the keys exactly as its
/// transaction has left them.
final class HeavyClient {

  /// More than the applier reads itself.
  private static final int KEYS = 300;

  private static final int KEYS_PER_TXN = 100;
  private static final int SMALL_WRITES = 200;
  private static final int LARGE_WRITES = 4;
  private static final int LISTS = 3;
  private static final int INTERVAL_SECONDS = 5;

  private final Supplier<List<Channel>> members;
  private final ByteString prefix;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final List<String> violations = new ArrayList<>();
  private final Thread thread;
  private int written;
  private long writes;
  private long lists;

  /// Starts the client.
  HeavyClient(Supplier<List<Channel>> members, String prefix, long seed) {
    this.members = members;
    this.prefix = ByteString.copyFromUtf8(prefix);
    thread = Thread.startVirtualThread(() -> run(new SplittableRandom(seed)));
  }

  private void run(SplittableRandom random) {
    try {
      do {
        var all = members.get();
        var kv = KVGrpc.newFutureStub(all.get(random.nextInt(all.size())));
        if (fill(kv)) {
          burst(kv.withDeadlineAfter(INTERVAL_SECONDS, SECONDS));
        }
      } while (!stopped.await(INTERVAL_SECONDS, SECONDS));
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean fill(KVGrpc.KVFutureStub kv) {
    for (; written < KEYS; written += KEYS_PER_TXN) {
      var txn = TxnRequest.newBuilder();
      for (int i = 0; i < KEYS_PER_TXN; i++) {
        txn.addSuccess(put(written + i, 1));
      }
      var call = kv.withDeadlineAfter(INTERVAL_SECONDS, SECONDS).txn(txn.build());
      if (responses(List.of(call)).isEmpty()) {
        return false;
      }
    }
    return true;
  }

  /// Most writes are in the branch that is not taken, so that the checkers get few more events.
  private void burst(KVGrpc.KVFutureStub kv) {
    var calls = new ArrayList<ListenableFuture<TxnResponse>>();
    for (int i = 0; i < LARGE_WRITES + SMALL_WRITES; i++) {
      var unused = put(0, i < LARGE_WRITES ? 200_000 : 1);
      calls.add(kv.txn(TxnRequest.newBuilder().addFailure(unused).build()));
    }
    var all = RangeRequest.newBuilder().setKey(prefix).setRangeEnd(KeyRange.endOfPrefix(prefix));
    var list =
        TxnRequest.newBuilder()
            .addSuccess(put(0, 1))
            .addSuccess(RequestOp.newBuilder().setRequestRange(all));
    for (int i = 0; i < LISTS; i++) {
      calls.add(kv.txn(list.build()));
    }
    for (var response : responses(calls)) {
      writes++;
      if (response.getResponsesCount() > 0) {
        check(response);
      }
    }
  }

  private void check(TxnResponse response) {
    lists++;
    long revision = response.getHeader().getRevision();
    var keys = response.getResponses(1).getResponseRange().getKvsList();
    if (keys.size() != KEYS
        || keys.getFirst().getModRevision() != revision
        || keys.stream().anyMatch(key -> key.getModRevision() > revision)) {
      violations.add("the list of the transaction of revision " + revision + " is not of it");
    }
  }

  private RequestOp put(int key, int bytes) {
    var name = prefix.concat(ByteString.copyFromUtf8(Integer.toString(key)));
    var put = PutRequest.newBuilder().setKey(name).setValue(ByteString.copyFrom(new byte[bytes]));
    return RequestOp.newBuilder().setRequestPut(put).build();
  }

  /// Any call may fail under faults.
  private static List<TxnResponse> responses(List<ListenableFuture<TxnResponse>> calls) {
    return Futures.getUnchecked(Futures.successfulAsList(calls)).stream()
        .filter(Objects::nonNull)
        .toList();
  }

  /// Stops the client.
  ///
  /// @return the violations
  List<String> stop() throws InterruptedException {
    stopped.countDown();
    thread.join();
    return List.copyOf(violations);
  }

  /// Whether a list was checked; valid after [#stop].
  boolean hasListed() {
    return lists > 0;
  }

  /// The counts, for the summary after [#stop].
  String counts() {
    return String.format(Locale.ROOT, "%,d writes in bursts, %,d with a list", writes, lists);
  }
}
