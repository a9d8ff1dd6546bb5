package sampo.tools.probe;

import com.google.protobuf.ByteString;
import sampo.etcd.etcdserverpb.Compare;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;

/// The keys under a prefix, and requests for them.
final class Keys {

  private final String prefix;
  private final int count;

  private Keys(String prefix, int count) {
    this.prefix = prefix;
    this.count = count;
  }

  /// All keys that a plan may use.
  static Keys everything(Plan plan) {
    return new Keys(plan.prefix(), 0);
  }

  /// The keys that all key clients read and write.
  static Keys shared(Plan plan) {
    return new Keys(plan.prefix() + "keys/", plan.keys());
  }

  /// The keys that are attached to leases.
  static Keys leased(Plan plan) {
    return new Keys(plan.prefix() + "leases/", 0);
  }

  /// The keys that need a permission to read.
  static Keys protectedByPermissions(Plan plan) {
    return new Keys(plan.prefix() + "rights/", 0);
  }

  /// The keys of clients that do not belong to the workload.
  static Keys ofOthers(Plan plan) {
    return new Keys(plan.prefixOfOthers(), 0);
  }

  int count() {
    return count;
  }

  ByteString key(int number) {
    return named("k" + number);
  }

  ByteString named(String name) {
    return ByteString.copyFromUtf8(prefix + name);
  }

  static PutRequest put(ByteString key, String value) {
    return PutRequest.newBuilder().setKey(key).setValue(ByteString.copyFromUtf8(value)).build();
  }

  static DeleteRangeRequest delete(ByteString key) {
    return DeleteRangeRequest.newBuilder().setKey(key).build();
  }

  static RangeRequest read(ByteString key) {
    return RangeRequest.newBuilder().setKey(key).build();
  }

  /// Returns a read of all keys under the prefix.
  RangeRequest all() {
    return RangeRequest.newBuilder().setKey(first()).setRangeEnd(end()).build();
  }

  DeleteRangeRequest deleteAll() {
    return DeleteRangeRequest.newBuilder().setKey(first()).setRangeEnd(end()).build();
  }

  /// @param modRevision the expected revision of the last write to the key; 0 if the key must not
  ///   exist
  static TxnRequest compareAndSwap(ByteString key, long modRevision, String value) {
    return compare(key, modRevision).toBuilder()
        .addSuccess(RequestOp.newBuilder().setRequestPut(put(key, value)))
        .addFailure(RequestOp.newBuilder().setRequestRange(read(key)))
        .build();
  }

  /// Returns a transaction without operations that compares as [#compareAndSwap] does.
  static TxnRequest compare(ByteString key, long modRevision) {
    return TxnRequest.newBuilder()
        .addCompare(
            Compare.newBuilder()
                .setKey(key)
                .setTarget(Compare.CompareTarget.MOD)
                .setResult(Compare.CompareResult.EQUAL)
                .setModRevision(modRevision))
        .build();
  }

  static TxnRequest putBoth(ByteString one, ByteString other, String value) {
    return TxnRequest.newBuilder()
        .addSuccess(RequestOp.newBuilder().setRequestPut(put(one, value)))
        .addSuccess(RequestOp.newBuilder().setRequestPut(put(other, value)))
        .build();
  }

  ByteString first() {
    return ByteString.copyFromUtf8(prefix);
  }

  /// Returns the first key after the prefix: the prefix with its last byte incremented. The last
  /// byte of UTF-8 text is never 255.
  ByteString end() {
    byte[] bytes = first().toByteArray();
    bytes[bytes.length - 1]++;
    return ByteString.copyFrom(bytes);
  }
}
