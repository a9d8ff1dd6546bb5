package sampo.tools.probe;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.util.HashMap;
import java.util.Map;
import java.util.random.RandomGenerator;
import sampo.etcd.etcdserverpb.DeleteRangeResponse;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.PutResponse;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.etcd.mvccpb.KeyValue;

/// Chooses the requests of one client at random, from a seed and the responses so far.
final class RequestChooser {

  /// The next request to send.
  record Invocation(Kind kind, Message request) {}

  private static final int PERCENT = 100;

  private final Keys keys;
  private final int client;
  private final RandomGenerator random;
  private final Map<ByteString, Long> modRevisions = new HashMap<>();
  private final boolean onlyCompares;
  private int values;

  /// @param onlyCompares whether some linearizable reads are transactions that only compare
  RequestChooser(Keys keys, int client, RandomGenerator random, boolean onlyCompares) {
    this.onlyCompares = onlyCompares;
    this.keys = keys;
    this.client = client;
    this.random = random;
  }

  Invocation next() {
    Kind kind = kind(random.nextInt(PERCENT));
    ByteString key = anyKey();
    return new Invocation(
        kind,
        switch (kind) {
          case PUT -> Keys.put(key, value());
          case DELETE -> Keys.delete(key);
          case COMPARE_AND_SWAP ->
              Keys.compareAndSwap(key, modRevisions.getOrDefault(key, 0L), value());
          case PAIR -> pair(key);
          case READ ->
              onlyCompares && random.nextInt(3) == 0
                  ? Keys.compare(key, modRevisions.getOrDefault(key, 0L))
                  : Keys.read(key);
          case STALE_READ -> stale(Keys.read(key));
          case RANGE -> keys.all();
          case STALE_RANGE -> stale(keys.all());
        });
  }

  private static Kind kind(int roll) {
    if (roll < 25) {
      return Kind.PUT;
    } else if (roll < 32) {
      return Kind.DELETE;
    } else if (roll < 45) {
      return Kind.COMPARE_AND_SWAP;
    } else if (roll < 50) {
      return Kind.PAIR;
    } else if (roll < 75) {
      return Kind.READ;
    } else if (roll < 85) {
      return Kind.STALE_READ;
    }
    return roll < 95 ? Kind.RANGE : Kind.STALE_RANGE;
  }

  private Message pair(ByteString one) {
    ByteString other = anyKey();
    return one.equals(other) ? Keys.put(one, value()) : Keys.putBoth(one, other, value());
  }

  private static RangeRequest stale(RangeRequest range) {
    return range.toBuilder().setSerializable(true).build();
  }

  private ByteString anyKey() {
    return keys.key(random.nextInt(keys.count()));
  }

  private String value() {
    return client + "." + values++;
  }

  /// Remembers the revisions of keys in a response, for the next compare-and-swap.
  void remember(Message request, Message response) {
    switch (response) {
      case RangeResponse range -> {
        RangeRequest read = (RangeRequest) request;
        if (read.getRangeEnd().isEmpty()) {
          modRevisions.put(read.getKey(), 0L);
        }
        range.getKvsList().forEach(this::rememberRevision);
      }
      case PutResponse put ->
          modRevisions.put(((PutRequest) request).getKey(), put.getHeader().getRevision());
      case TxnResponse txn -> remember((TxnRequest) request, txn);
      case DeleteRangeResponse _ -> {}
      default -> {}
    }
  }

  private void remember(TxnRequest request, TxnResponse response) {
    if (response.getSucceeded()) {
      request.getSuccessList().stream()
          .filter(RequestOp::hasRequestPut)
          .map(operation -> operation.getRequestPut().getKey())
          .forEach(key -> modRevisions.put(key, response.getHeader().getRevision()));
    } else {
      request.getCompareList().forEach(compare -> modRevisions.put(compare.getKey(), 0L));
      response.getResponsesList().stream()
          .flatMap(inner -> inner.getResponseRange().getKvsList().stream())
          .forEach(this::rememberRevision);
    }
  }

  private void rememberRevision(KeyValue pair) {
    modRevisions.put(pair.getKey(), pair.getModRevision());
  }
}
