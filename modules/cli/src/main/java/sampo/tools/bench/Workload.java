package sampo.tools.bench;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import java.util.Collections;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;

/// Unary requests of one kind, sent again and again.
///
/// @param name `put`, `range`, `txn` or `lease grant`
/// @param method the method to call; its responses are not decoded
/// @param requests returns the next encoded request; several threads call it at the same time
public record Workload(
    String name, MethodDescriptor<byte[], byte[]> method, Supplier<byte[]> requests)
    implements Work {

  /// Returns puts with values of one size.
  public static Workload put(KeySpace keys, int valueBytes) {
    ByteString value = value(valueBytes);
    return of("put", KVGrpc.getPutMethod(), new Template(key -> put(key, value), keys));
  }

  /// Returns puts of random keys that begin with a prefix, for a cluster that has other keys too.
  public static Workload putBelow(ByteString prefix, int keyBytes, int valueBytes) {
    ByteString value = value(valueBytes);
    return new Workload(
        "put",
        RawMarshaller.descriptor(KVGrpc.getPutMethod()),
        () -> {
          var key =
              ("%0" + keyBytes + "d").formatted(ThreadLocalRandom.current().nextLong(1L << 62));
          return put(prefix.concat(ByteString.copyFromUtf8(key)), value).toByteArray();
        });
  }

  /// Returns transactions with some puts and no compares.
  ///
  /// @throws IllegalArgumentException if a transaction might put the same key twice
  public static Workload txn(KeySpace keys, int valueBytes, int puts) {
    if (puts < 1 || (puts > 1 && (!keys.sequential() || puts > keys.keys()))) {
      throw new IllegalArgumentException(
          "--txn-ops must be positive, and above 1 needs --sequential-keys and as many keys: etcd"
              + " refuses a transaction that puts one key twice");
    }
    ByteString value = value(valueBytes);
    return of("txn", KVGrpc.getTxnMethod(), new Template(key -> txn(key, value, puts), keys));
  }

  /// Returns reads of one key, or of a range that starts with it.
  ///
  /// @param shape the request without its key; with a `range_end`, the key is the start of the
  ///   range
  public static Workload range(KeySpace keys, RangeRequest shape) {
    return of(
        "range",
        KVGrpc.getRangeMethod(),
        new Template(key -> shape.toBuilder().setKey(key).build(), keys));
  }

  private static PutRequest put(ByteString key, ByteString value) {
    return PutRequest.newBuilder().setKey(key).setValue(value).build();
  }

  private static TxnRequest txn(ByteString key, ByteString value, int puts) {
    RequestOp op = RequestOp.newBuilder().setRequestPut(put(key, value)).build();
    return TxnRequest.newBuilder().addAllSuccess(Collections.nCopies(puts, op)).build();
  }

  /// Returns reads of the same range.
  public static Workload sameRange(RangeRequest request) {
    byte[] encoded = request.toByteArray();
    return new Workload("range", RawMarshaller.descriptor(KVGrpc.getRangeMethod()), () -> encoded);
  }

  /// Returns grants of leases; the server chooses the ids.
  ///
  /// @throws IllegalArgumentException if the TTL is not positive
  public static Workload grant(long ttlSeconds) {
    if (ttlSeconds < 1) {
      throw new IllegalArgumentException("--ttl must be positive");
    }
    byte[] encoded = LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build().toByteArray();
    return new Workload(
        "lease grant", RawMarshaller.descriptor(LeaseGrpc.getLeaseGrantMethod()), () -> encoded);
  }

  private static Workload of(
      String name,
      MethodDescriptor<? extends MessageLite, ? extends MessageLite> method,
      Template template) {
    return new Workload(name, RawMarshaller.descriptor(method), template::next);
  }

  /// Returns the same printable bytes in every run, so that runs can be compared.
  private static ByteString value(int bytes) {
    byte[] value = new byte[bytes];
    Random random = new Random(1);
    for (int i = 0; i < bytes; i++) {
      value[i] = (byte) ('0' + random.nextInt(75));
    }
    return ByteString.copyFrom(value);
  }
}
