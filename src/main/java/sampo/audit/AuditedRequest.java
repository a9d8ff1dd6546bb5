package sampo.audit;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.AlarmRequest;
import sampo.etcd.etcdserverpb.AuthDisableRequest;
import sampo.etcd.etcdserverpb.AuthEnableRequest;
import sampo.etcd.etcdserverpb.AuthRoleAddRequest;
import sampo.etcd.etcdserverpb.AuthRoleDeleteRequest;
import sampo.etcd.etcdserverpb.AuthRoleGrantPermissionRequest;
import sampo.etcd.etcdserverpb.AuthRoleRevokePermissionRequest;
import sampo.etcd.etcdserverpb.AuthUserAddRequest;
import sampo.etcd.etcdserverpb.AuthUserChangePasswordRequest;
import sampo.etcd.etcdserverpb.AuthUserDeleteRequest;
import sampo.etcd.etcdserverpb.AuthUserGrantRoleRequest;
import sampo.etcd.etcdserverpb.AuthUserRevokeRoleRequest;
import sampo.etcd.etcdserverpb.AuthenticateRequest;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.DefragmentRequest;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.DowngradeRequest;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseRevokeRequest;
import sampo.etcd.etcdserverpb.MemberAddRequest;
import sampo.etcd.etcdserverpb.MemberPromoteRequest;
import sampo.etcd.etcdserverpb.MemberRemoveRequest;
import sampo.etcd.etcdserverpb.MemberUpdateRequest;
import sampo.etcd.etcdserverpb.MoveLeaderRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.SnapshotRequest;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.v3electionpb.CampaignRequest;
import sampo.etcd.v3electionpb.LeaderRequest;
import sampo.etcd.v3electionpb.ProclaimRequest;
import sampo.etcd.v3electionpb.ResignRequest;
import sampo.etcd.v3lockpb.LockRequest;
import sampo.etcd.v3lockpb.UnlockRequest;

/// The part of a request for the audit log: its keys, or whom or what else it changes. It has no
/// values and no passwords, because only the fields that are named here are copied.
///
/// @param keys empty for a request that is not about keys
/// @param target such as the name of a user or the id of a member; empty if there is none
/// @param detail such as the role that the user is given; empty if there is none
record AuditedRequest(List<Access> keys, String target, String detail) {

  /// The branches of a transaction.
  enum Branch {
    /// For all other requests, and for the compares of a transaction.
    ALWAYS,
    SUCCESS,
    FAILURE
  }

  /// @param verb `read`, `put` or `delete`
  record Access(String verb, KeyRange range, Branch branch) {

    boolean writes() {
      return !verb.equals("read");
    }
  }

  /// The recorded part of a request; null for one that is not recorded, such as one for the status.
  static @Nullable AuditedRequest of(Message request) {
    return switch (request) {
      case RangeRequest r -> one("read", r.getKey(), r.getRangeEnd());
      case PutRequest r -> one("put", r.getKey(), ByteString.EMPTY);
      case DeleteRangeRequest r -> one("delete", r.getKey(), r.getRangeEnd());
      case TxnRequest r -> of(r);
      case WatchCreateRequest r ->
          keys(List.of(access("read", KeyRange.ofWatch(r.getKey(), r.getRangeEnd()))));
      case SnapshotRequest _ -> one("read", KeyRange.ZERO_BYTE, KeyRange.ZERO_BYTE);
      case LockRequest r -> one("put", r.getName(), ByteString.EMPTY);
      case UnlockRequest r -> one("delete", r.getKey(), ByteString.EMPTY);
      case CampaignRequest r -> one("put", r.getName(), ByteString.EMPTY);
      case ProclaimRequest r -> one("put", r.getLeader().getKey(), ByteString.EMPTY);
      case ResignRequest r -> one("delete", r.getLeader().getKey(), ByteString.EMPTY);
      case LeaderRequest r -> one("read", r.getName(), ByteString.EMPTY);
      default -> ofUsers(request);
    };
  }

  private static @Nullable AuditedRequest ofUsers(Message request) {
    return switch (request) {
      case AuthenticateRequest r -> other(r.getName());
      case AuthEnableRequest _, AuthDisableRequest _ -> other("");
      case AuthUserAddRequest r -> other(r.getName());
      case AuthUserDeleteRequest r -> other(r.getName());
      case AuthUserChangePasswordRequest r -> other(r.getName());
      case AuthUserGrantRoleRequest r -> other(r.getUser(), r.getRole());
      case AuthUserRevokeRoleRequest r -> other(r.getName(), r.getRole());
      case AuthRoleAddRequest r -> other(r.getName());
      case AuthRoleDeleteRequest r -> other(r.getRole());
      case AuthRoleGrantPermissionRequest r ->
          other(
              r.getName(),
              r.getPerm().getPermType()
                  + " "
                  + range(r.getPerm().getKey(), r.getPerm().getRangeEnd()));
      case AuthRoleRevokePermissionRequest r ->
          other(r.getRole(), range(r.getKey(), r.getRangeEnd()));
      default -> ofCluster(request);
    };
  }

  private static @Nullable AuditedRequest ofCluster(Message request) {
    return switch (request) {
      case LeaseGrantRequest r -> other(id(r.getID()), r.getTTL() + " s");
      case LeaseRevokeRequest r -> other(id(r.getID()));
      case CompactionRequest r -> other("revision " + r.getRevision());
      case MemberAddRequest r -> other(String.join(",", r.getPeerURLsList()));
      case MemberRemoveRequest r -> other(id(r.getID()));
      case MemberUpdateRequest r -> other(id(r.getID()), String.join(",", r.getPeerURLsList()));
      case MemberPromoteRequest r -> other(id(r.getID()));
      case MoveLeaderRequest r -> other(id(r.getTargetID()));
      case DefragmentRequest _ -> other("");
      case DowngradeRequest r -> other(r.getVersion(), r.getAction().name());
      case AlarmRequest r when r.getAction() != AlarmRequest.AlarmAction.GET ->
          other(r.getAlarm().name(), r.getAction().name());
      default -> null;
    };
  }

  private static AuditedRequest of(TxnRequest txn) {
    var all = new ArrayList<Access>();
    txn.getCompareList()
        .forEach(one -> all.add(access("read", KeyRange.of(one.getKey(), one.getRangeEnd()))));
    add(txn.getSuccessList(), Branch.SUCCESS, all);
    add(txn.getFailureList(), Branch.FAILURE, all);
    return keys(all);
  }

  /// Adds the keys of a branch. Those of a transaction within it count as a whole.
  private static void add(List<RequestOp> operations, Branch branch, List<Access> to) {
    for (var one : operations) {
      var request =
          switch (one.getRequestCase()) {
            case REQUEST_RANGE -> of(one.getRequestRange());
            case REQUEST_PUT -> of(one.getRequestPut());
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

  private static AuditedRequest other(String target) {
    return other(target, "");
  }

  private static AuditedRequest other(String target, String detail) {
    return new AuditedRequest(List.of(), target, detail);
  }

  private static String id(long id) {
    return Long.toHexString(id);
  }

  private static String range(ByteString key, ByteString end) {
    return end.isEmpty() ? text(key) : text(key) + " to " + text(end);
  }

  private static String text(ByteString key) {
    return key.isValidUtf8()
        ? key.toStringUtf8()
        : "base64:" + Base64.getEncoder().encodeToString(key.toByteArray());
  }
}
