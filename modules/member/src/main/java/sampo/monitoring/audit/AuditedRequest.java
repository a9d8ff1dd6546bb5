package sampo.monitoring.audit;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import sampo.etcd.KeyRange;
import sampo.etcd.LockRecipe;
import sampo.etcd.authpb.Permission;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.WatchCreateRequest;

/// The part of a request for the audit log: its keys, or whom or what else it changes. It has no
/// values and no passwords, because only the fields that are named here or in the row of its method
/// (`api.Rpcs`) are copied.
///
/// @param keys empty for a request that is not about keys
/// @param target such as the name of a user or the id of a member; empty if there is none
/// @param detail such as the role that the user is given; empty if there is none
public record AuditedRequest(List<Access> keys, String target, String detail) {

  /// The branches of a transaction.
  public enum Branch {
    /// For all other requests, and for the compares of a transaction.
    ALWAYS,
    SUCCESS,
    FAILURE
  }

  /// @param verb `read`, `put` or `delete`
  public record Access(String verb, KeyRange range, Branch branch) {

    boolean writes() {
      return !verb.equals("read");
    }
  }

  public static AuditedRequest of(RangeRequest range) {
    return one("read", range.getKey(), range.getRangeEnd());
  }

  public static AuditedRequest of(DeleteRangeRequest range) {
    return one("delete", range.getKey(), range.getRangeEnd());
  }

  public static AuditedRequest of(WatchCreateRequest watch) {
    return keys(List.of(access("read", KeyRange.ofWatch(watch.getKey(), watch.getRangeEnd()))));
  }

  public static AuditedRequest of(TxnRequest txn) {
    var all = new ArrayList<Access>();
    txn.getCompareList()
        .forEach(one -> all.add(access("read", KeyRange.of(one.getKey(), one.getRangeEnd()))));
    add(txn.getSuccessList(), Branch.SUCCESS, all);
    add(txn.getFailureList(), Branch.FAILURE, all);
    return keys(all);
  }

  public static AuditedRequest put(ByteString key) {
    return one("put", key, ByteString.EMPTY);
  }

  public static AuditedRequest delete(ByteString key) {
    return one("delete", key, ByteString.EMPTY);
  }

  public static AuditedRequest readingAll() {
    return one("read", KeyRange.ZERO_BYTE, KeyRange.ZERO_BYTE);
  }

  /// A lock or a campaign. Without a lease the member grants one, so only the response has the key.
  public static AuditedRequest entering(ByteString name, long lease) {
    return lease == 0 ? queue("put", name) : put(LockRecipe.keyOf(name, lease));
  }

  /// A read of the keys of an election.
  public static AuditedRequest readingQueue(ByteString name) {
    return queue("read", name);
  }

  private static AuditedRequest queue(String verb, ByteString name) {
    var prefix = LockRecipe.prefixOf(name);
    return one(verb, prefix, KeyRange.endOfPrefix(prefix));
  }

  /// Adds the keys of a branch. Those of a transaction within it count as a whole.
  private static void add(List<RequestOp> operations, Branch branch, List<Access> to) {
    for (var one : operations) {
      var request =
          switch (one.getRequestCase()) {
            case REQUEST_RANGE -> of(one.getRequestRange());
            case REQUEST_PUT -> put(one.getRequestPut().getKey());
            case REQUEST_DELETE_RANGE -> of(one.getRequestDeleteRange());
            case REQUEST_TXN -> of(one.getRequestTxn());
            case REQUEST_NOT_SET -> null;
          };
      if (request != null) {
        request.keys.forEach(key -> to.add(new Access(key.verb, key.range, branch)));
      }
    }
  }

  private static AuditedRequest one(String verb, ByteString key, ByteString end) {
    return keys(List.of(access(verb, KeyRange.of(key, end))));
  }

  /// Copies the keys, which may be views of the buffer of their request.
  private static Access access(String verb, KeyRange range) {
    KeyRange copy =
        switch (range) {
          case KeyRange.OneKey(var key) -> new KeyRange.OneKey(copy(key));
          case KeyRange.Span(var from, var to) ->
              new KeyRange.Span(copy(from), to == null ? null : copy(to));
        };
    return new Access(verb, copy, Branch.ALWAYS);
  }

  private static ByteString copy(ByteString key) {
    return UnsafeByteOperations.unsafeWrap(key.toByteArray());
  }

  private static AuditedRequest keys(List<Access> keys) {
    return new AuditedRequest(keys, "", "");
  }

  /// A request that is not about keys.
  public static AuditedRequest about(String target) {
    return about(target, "");
  }

  public static AuditedRequest about(String target, String detail) {
    return new AuditedRequest(List.of(), target, detail);
  }

  /// A permission as a detail.
  public static String text(Permission permission) {
    return permission.getPermType() + " " + text(permission.getKey(), permission.getRangeEnd());
  }

  /// A range of keys as a detail.
  public static String text(ByteString key, ByteString end) {
    return end.isEmpty() ? text(key) : text(key) + " to " + text(end);
  }

  private static String text(ByteString key) {
    return key.isValidUtf8()
        ? key.toStringUtf8()
        : "base64:" + Base64.getEncoder().encodeToString(key.toByteArray());
  }
}
