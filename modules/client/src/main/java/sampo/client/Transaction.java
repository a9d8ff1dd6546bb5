package sampo.client;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import sampo.coordination.Fence;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.Compare;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.TxnResponse;

/// Builds a transaction: conditions, what happens if all of them hold, and what happens otherwise.
///
/// ```java
/// client.transaction()
///     .ifValue("stock/42", "1").ifAbsent("orders/7")
///     .put("orders/7", "42").delete("stock/42")
///     .otherwise().get("stock/42")
///     .run();   // getSucceeded() tells which part has run
/// ```
///
/// Each condition and operation on one key also has a form for the keys and values of a [KeySpace],
/// and [#commit] decodes what those have read.
///
/// The members run all of it or nothing. For what this class does not have, change the request of
/// [#toRequest]. Not thread-safe.
public final class Transaction {

  /// Null within [#request].
  private final @Nullable SampoClient client;

  private final TxnRequest.Builder request = TxnRequest.newBuilder();
  private boolean isOtherwise;

  Transaction(@Nullable SampoClient client) {
    this.client = client;
  }

  /// Builds a request without a client.
  ///
  /// @param steps adds conditions and operations, and calls neither [#run] nor [#commit]
  public static TxnRequest request(UnaryOperator<Transaction> steps) {
    return steps.apply(new Transaction(null)).toRequest();
  }

  /// Requires that a key does not exist.
  public Transaction ifAbsent(String key) {
    return ifCreated(utf8(key), 0);
  }

  /// As [#ifAbsent(String)].
  public <K> Transaction ifAbsent(KeySpace<K, ?> space, K key) {
    return ifCreated(space.encode(key), 0);
  }

  /// Requires that a key exists.
  public Transaction ifPresent(String key) {
    return ifPresent(utf8(key));
  }

  /// As [#ifPresent(String)].
  public <K> Transaction ifPresent(KeySpace<K, ?> space, K key) {
    return ifPresent(space.encode(key));
  }

  private Transaction ifPresent(ByteString key) {
    return require(
        key, Compare.CompareTarget.CREATE, Compare.CompareResult.GREATER, Compare.newBuilder());
  }

  /// Requires that a key exists and has this value.
  public Transaction ifValue(String key, String value) {
    return ifValue(utf8(key), utf8(value));
  }

  /// As [#ifValue(String, String)]. The members compare the encoded bytes.
  public <K, V> Transaction ifValue(KeySpace<K, V> space, K key, V value) {
    var encoded = space.request(key, value, 0);
    return ifValue(encoded.getKey(), encoded.getValue());
  }

  private Transaction ifValue(ByteString key, ByteString value) {
    return require(
        key,
        Compare.CompareTarget.VALUE,
        Compare.CompareResult.EQUAL,
        Compare.newBuilder().setValue(value));
  }

  /// Requires that a key was put last at this revision, and so has not changed since then.
  ///
  /// @param revision the `mod_revision` of the pair; 0 if the key must not exist
  public Transaction ifRevision(String key, long revision) {
    return ifRevision(utf8(key), revision);
  }

  /// As [#ifRevision(String, long)].
  public Transaction ifRevision(ByteString key, long revision) {
    return require(
        key,
        Compare.CompareTarget.MOD,
        Compare.CompareResult.EQUAL,
        Compare.newBuilder().setModRevision(revision));
  }

  /// As [#ifRevision(String, long)], with the revision of a [KeySpace.Entry].
  public <K> Transaction ifRevision(KeySpace<K, ?> space, K key, long revision) {
    return ifRevision(space.encode(key), revision);
  }

  /// Requires that a lock is still held, whatever the clocks say.
  public Transaction ifHeld(HeldLock lock) {
    return ifCreated(lock.key(), lock.fencingToken());
  }

  /// Requires that a leadership is still held, whatever the clocks say.
  public Transaction ifHeld(Leadership leadership) {
    return ifCreated(leadership.key(), leadership.fencingToken());
  }

  /// Requires that the lock or the leadership of a fence is still held, whatever the clocks say.
  public Transaction ifHeld(Fence fence) {
    return ifCreated(fence.key(), fence.token());
  }

  /// Requires that a key was created at this revision, and not deleted since then. For the key of a
  /// lock and its fencing token, that is [#ifHeld(HeldLock)].
  ///
  /// @param revision 0 if the key must not exist
  public Transaction ifCreated(ByteString key, long revision) {
    return require(
        key,
        Compare.CompareTarget.CREATE,
        Compare.CompareResult.EQUAL,
        Compare.newBuilder().setCreateRevision(revision));
  }

  private Transaction require(
      ByteString key,
      Compare.CompareTarget target,
      Compare.CompareResult result,
      Compare.Builder compare) {
    request.addCompare(compare.setKey(key).setTarget(target).setResult(result));
    return this;
  }

  /// Writes a key.
  public Transaction put(String key, String value) {
    return put(utf8(key), utf8(value));
  }

  /// Writes a key.
  public Transaction put(ByteString key, ByteString value) {
    return put(PutRequest.newBuilder().setKey(key).setValue(value).build());
  }

  /// Writes a key that is deleted when a session ends.
  public Transaction put(String key, String value, Session owner) {
    return put(
        PutRequest.newBuilder()
            .setKey(utf8(key))
            .setValue(utf8(value))
            .setLease(owner.lease())
            .build());
  }

  /// Writes a key.
  public <K, V> Transaction put(KeySpace<K, V> space, K key, V value) {
    return put(space.request(key, value, 0));
  }

  /// Writes a key that is deleted when a session ends.
  public <K, V> Transaction put(KeySpace<K, V> space, K key, V value, Session owner) {
    return put(space.request(key, value, owner.lease()));
  }

  /// Writes a key.
  public Transaction put(PutRequest put) {
    return add(RequestOp.newBuilder().setRequestPut(put));
  }

  /// Deletes a key.
  public Transaction delete(String key) {
    return delete(utf8(key));
  }

  /// Deletes a key.
  public Transaction delete(ByteString key) {
    var delete = DeleteRangeRequest.newBuilder().setKey(key);
    return add(RequestOp.newBuilder().setRequestDeleteRange(delete));
  }

  /// Deletes a key.
  public <K> Transaction delete(KeySpace<K, ?> space, K key) {
    return delete(space.encode(key));
  }

  /// Reads a key, for [Result#get] and [Result#entry].
  public <K> Transaction get(KeySpace<K, ?> space, K key) {
    return get(RangeRequest.newBuilder().setKey(space.encode(key)).build());
  }

  /// Reads a key.
  public Transaction get(String key) {
    return get(RangeRequest.newBuilder().setKey(utf8(key)).build());
  }

  /// Reads all keys that begin with a prefix.
  public Transaction getAll(String prefix) {
    var first = utf8(prefix);
    return get(
        RangeRequest.newBuilder().setKey(first).setRangeEnd(KeyRange.endOfPrefix(first)).build());
  }

  /// Reads keys.
  public Transaction get(RangeRequest range) {
    return add(RequestOp.newBuilder().setRequestRange(range));
  }

  private Transaction add(RequestOp.Builder operation) {
    if (isOtherwise) {
      request.addFailure(operation);
    } else {
      request.addSuccess(operation);
    }
    return this;
  }

  /// Begins the part that runs if one of the conditions does not hold.
  public Transaction otherwise() {
    isOtherwise = true;
    return this;
  }

  /// The request of etcd's API.
  public TxnRequest toRequest() {
    return request.build();
  }

  /// Runs the transaction, and returns etcd's response, as [SampoClient#txn] does. Most
  /// applications take [#commit].
  public CompletionStage<TxnResponse> run() {
    if (client == null) {
      throw new IllegalStateException("this transaction only builds a request, and cannot run");
    }
    return client.txn(toRequest());
  }

  /// As [#run], with a result that decodes the keys that were read.
  public CompletionStage<Result> commit() {
    var sent = toRequest();
    return run().thenApply(response -> new Result(sent, response));
  }

  /// The outcome of a transaction.
  public static final class Result {
    private final List<RequestOp> operations;
    private final TxnResponse response;

    private Result(TxnRequest request, TxnResponse response) {
      this.operations =
          response.getSucceeded() ? request.getSuccessList() : request.getFailureList();
      this.response = response;
    }

    /// Whether all conditions held.
    public boolean succeeded() {
      return response.getSucceeded();
    }

    /// The revision of the store after the transaction, which is that of its writes.
    public long revision() {
      return response.getHeader().getRevision();
    }

    /// The response of etcd's API.
    public TxnResponse response() {
      return response;
    }

    /// The value of [#entry].
    public <K, V> Optional<V> get(KeySpace<K, V> space, K key) {
      return entry(space, key).map(KeySpace.Entry::value);
    }

    /// The result of the last [Transaction#get(KeySpace, Object)] of a key.
    ///
    /// @return empty if the key did not exist
    /// @throws IllegalArgumentException if the operations that have run did not read the key
    public <K, V> Optional<KeySpace.Entry<V>> entry(KeySpace<K, V> space, K key) {
      var read = RangeRequest.newBuilder().setKey(space.encode(key)).build();
      int index = operations.lastIndexOf(RequestOp.newBuilder().setRequestRange(read).build());
      if (index < 0) {
        throw new IllegalArgumentException(
            "the transaction has not read \"%s\": add get(space, key) %s otherwise()"
                .formatted(read.getKey().toStringUtf8(), succeeded() ? "before" : "after"));
      }
      var found = response.getResponses(index).getResponseRange();
      return found.getKvsList().stream().findFirst().map(space::entryOf);
    }
  }

  private static ByteString utf8(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
