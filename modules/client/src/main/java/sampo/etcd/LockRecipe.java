package sampo.etcd;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;
import sampo.etcd.etcdserverpb.Compare;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.etcd.mvccpb.KeyValue;

/// The keys and requests of a lock or an election, as in etcd's `client/v3/concurrency`. All
/// clients that use them share their queues.
///
/// Each owner and each waiting client has a key `<name>/<lease in hex>` with its lease. The key
/// with the lowest create revision belongs to the owner. This revision is a fencing token, because
/// it increases with each owner.
public final class LockRecipe {

  private static final ByteString SLASH = ByteString.copyFromUtf8("/");

  private LockRecipe() {}

  /// A key in a queue.
  ///
  /// @param revision the create revision of the key
  /// @param header the header of the response that has returned the key
  /// @param before the key and its old value if it existed already, otherwise null
  /// @param isFirst whether this key is the first of the queue
  public record Ticket(
      ByteString key,
      long lease,
      long revision,
      ResponseHeader header,
      @Nullable KeyValue before,
      boolean isFirst) {

    /// Reads the response to [#enter].
    public static Ticket of(ByteString name, long lease, TxnResponse answer) {
      KeyValue before =
          answer.getSucceeded() ? null : answer.getResponses(0).getResponseRange().getKvs(0);
      long revision =
          before == null ? answer.getHeader().getRevision() : before.getCreateRevision();
      var owner = answer.getResponses(1).getResponseRange().getKvs(0);
      boolean isFirst = owner.getCreateRevision() == revision;
      return new Ticket(keyOf(name, lease), lease, revision, answer.getHeader(), before, isFirst);
    }
  }

  /// The prefix of all keys of a queue.
  public static ByteString prefixOf(ByteString name) {
    return name.concat(SLASH);
  }

  /// The key of a lease in a queue. A negative id is written with a minus sign, as in Go.
  public static ByteString keyOf(ByteString name, long lease) {
    String hex = lease < 0 ? "-" + Long.toHexString(-lease) : Long.toHexString(lease);
    return prefixOf(name).concat(ByteString.copyFromUtf8(hex));
  }

  /// A request for the first key of a queue.
  public static RangeRequest first(ByteString name) {
    return queue(name).setSortOrder(RangeRequest.SortOrder.ASCEND).build();
  }

  /// A request for the last key of a queue that is older than a create revision.
  public static RangeRequest predecessor(ByteString name, long revision) {
    return queue(name)
        .setSortOrder(RangeRequest.SortOrder.DESCEND)
        .setMaxCreateRevision(revision - 1)
        .build();
  }

  private static RangeRequest.Builder queue(ByteString name) {
    var prefix = prefixOf(name);
    return RangeRequest.newBuilder()
        .setKey(prefix)
        .setRangeEnd(KeyRange.endOfPrefix(prefix))
        .setSortTarget(RangeRequest.SortTarget.CREATE)
        .setLimit(1);
  }

  /// A transaction that adds a key to a queue, or finds the key that the lease already has there.
  /// It has the same effect when it runs twice.
  public static TxnRequest enter(ByteString name, long lease, ByteString value) {
    var key = keyOf(name, lease);
    var put = PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease);
    var get = RangeRequest.newBuilder().setKey(key);
    var owner = RequestOp.newBuilder().setRequestRange(first(name));
    return ifCreatedAt(key, 0)
        .addSuccess(RequestOp.newBuilder().setRequestPut(put))
        .addSuccess(owner)
        .addFailure(RequestOp.newBuilder().setRequestRange(get))
        .addFailure(owner)
        .build();
  }

  /// A transaction that deletes a key from its queue, if it still has this create revision.
  public static TxnRequest leave(ByteString key, long revision) {
    var delete = DeleteRangeRequest.newBuilder().setKey(key);
    return ifCreatedAt(key, revision)
        .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(delete))
        .build();
  }

  /// As [#leave], but only if the key also has this version, so that any other write keeps it.
  public static TxnRequest withdraw(ByteString key, long revision, long version) {
    return leave(key, revision).toBuilder()
        .addCompare(
            Compare.newBuilder()
                .setKey(key)
                .setTarget(Compare.CompareTarget.VERSION)
                .setResult(Compare.CompareResult.EQUAL)
                .setVersion(version))
        .build();
  }

  /// A transaction that raises the version of a key, if it still has this create revision. The
  /// value and the lease stay.
  public static TxnRequest claim(ByteString key, long revision) {
    var put = PutRequest.newBuilder().setKey(key).setIgnoreValue(true).setIgnoreLease(true);
    return ifCreatedAt(key, revision).addSuccess(RequestOp.newBuilder().setRequestPut(put)).build();
  }

  /// A transaction that changes the value of a key, if it still has this create revision.
  public static TxnRequest update(ByteString key, long revision, ByteString value, long lease) {
    var put = PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease);
    return ifCreatedAt(key, revision).addSuccess(RequestOp.newBuilder().setRequestPut(put)).build();
  }

  private static TxnRequest.Builder ifCreatedAt(ByteString key, long revision) {
    return TxnRequest.newBuilder()
        .addCompare(
            Compare.newBuilder()
                .setKey(key)
                .setTarget(Compare.CompareTarget.CREATE)
                .setResult(Compare.CompareResult.EQUAL)
                .setCreateRevision(revision));
  }
}
