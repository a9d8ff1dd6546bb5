package sampo.raft.proposal;

import com.google.protobuf.ByteString;
import java.util.Base64;
import java.util.List;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.raft.proposal.wire.MemberChange;
import sampo.raft.proposal.wire.Proposal;

/// Validates requests before they are processed, independently of the state of the store. The order
/// of the checks is that of etcd, since clients receive the first error. [ProposalGate] repeats
/// them for each proposal.
///
/// All methods fail with an [sampo.etcd.EtcdException] or return normally.
public final class RequestChecks {

  /// The maximum depth of nested transactions. By default Protobuf cannot decode messages that are
  /// nested more than 100 levels deep, and each transaction adds two levels.
  private static final int MAX_NESTED = 40;

  /// The maximum time to live of a lease, in seconds.
  public static final long MAX_TTL = 9_000_000_000L;

  /// The maximum size of the name of a new user or role. The name is a key of bbolt in a backup.
  private static final int MAX_NAME_BYTES = 32_768;

  private RequestChecks() {}

  /// Validates a proposal. The limit of operations in a transaction is a setting of the member that
  /// receives the request, so it does not count here.
  ///
  /// Fails with the errors of the other methods, with LEASE_TTL_TOO_LARGE, with REQUEST_TOO_LARGE
  /// if a new name is too long, and with INVALID_AUTH_MANAGEMENT if the hash of a password is not
  /// in base64.
  static void check(Proposal proposal) {
    switch (proposal.getRequestCase()) {
      case PUT -> check(proposal.getPut());
      case DELETE_RANGE -> check(proposal.getDeleteRange());
      case TXN -> check(proposal.getTxn(), Integer.MAX_VALUE);
      case LEASE_GRANT ->
          refuseIf(proposal.getLeaseGrant().getTTL() > MAX_TTL, EtcdError.LEASE_TTL_TOO_LARGE);
      case MEMBER_CHANGE -> check(proposal.getMemberChange());
      case USER_ADD -> {
        checkName(proposal.getUserAdd().getNameBytes());
        checkHash(proposal.getUserAdd().getHashedPassword());
      }
      case ROLE_ADD -> checkName(proposal.getRoleAdd().getNameBytes());
      case USER_CHANGE_PASSWORD -> checkHash(proposal.getUserChangePassword().getHashedPassword());
      case COMPACTION,
          PUBLISH_MEMBER,
          LEASE_REVOKE,
          LEASE_CHECKPOINTS,
          LEASE_EXPIRIES,
          ALARM,
          FOUND_ALARM,
          DAMAGED_MEMBER,
          AUTH_ENABLE,
          AUTH_DISABLE,
          SIMPLE_TOKEN,
          USER_DELETE,
          USER_GRANT_ROLE,
          USER_REVOKE_ROLE,
          ROLE_DELETE,
          ROLE_GRANT_PERMISSION,
          ROLE_REVOKE_PERMISSION,
          REGISTER_WRITER,
          REQUEST_NOT_SET -> {}
    }
  }

  /// Only the leader decides about a change.
  private static void check(MemberChange change) {
    refuseIf(
        change.getKind() == MemberChange.Kind.UNRECOGNIZED
            || change.getKind() == MemberChange.Kind.FIRST
            || change.getKind() == MemberChange.Kind.FORCE
            || change.getMembersCount() > 0
            || !change.getRefusal().isEmpty(),
        EtcdError.PERMISSION_DENIED);
  }

  private static void checkName(ByteString name) {
    refuseIf(name.size() > MAX_NAME_BYTES, EtcdError.REQUEST_TOO_LARGE);
  }

  private static void checkHash(String base64) {
    try {
      var _ = Base64.getDecoder().decode(base64);
    } catch (IllegalArgumentException malformed) {
      throw EtcdError.INVALID_AUTH_MANAGEMENT.exception();
    }
  }

  /// Fails with KEY_NOT_PROVIDED and INVALID_SORT_OPTION.
  public static void check(RangeRequest request) {
    refuseIf(request.getKey().isEmpty(), EtcdError.KEY_NOT_PROVIDED);
    refuseIf(
        request.getSortOrder() == RangeRequest.SortOrder.UNRECOGNIZED
            || request.getSortTarget() == RangeRequest.SortTarget.UNRECOGNIZED,
        EtcdError.INVALID_SORT_OPTION);
  }

  /// Fails with KEY_NOT_PROVIDED, VALUE_PROVIDED and LEASE_PROVIDED.
  public static void check(PutRequest request) {
    refuseIf(request.getKey().isEmpty(), EtcdError.KEY_NOT_PROVIDED);
    refuseIf(request.getIgnoreValue() && !request.getValue().isEmpty(), EtcdError.VALUE_PROVIDED);
    refuseIf(request.getIgnoreLease() && request.getLease() != 0, EtcdError.LEASE_PROVIDED);
  }

  /// Fails with KEY_NOT_PROVIDED.
  public static void check(DeleteRangeRequest request) {
    refuseIf(request.getKey().isEmpty(), EtcdError.KEY_NOT_PROVIDED);
  }

  /// Fails with TOO_MANY_OPS, with the errors of the checks of its operations, with KEY_NOT_FOUND
  /// for an empty operation, and with DUPLICATE_KEY.
  ///
  /// @param maxOps the limit of operations; a nested transaction may have as many as its outer
  ///   transactions leave
  public static void check(TxnRequest request, int maxOps) {
    checkLevel(request, maxOps, MAX_NESTED);
    TxnOverlaps.check(request);
  }

  private static void checkLevel(TxnRequest request, int maxOps, int nested) {
    int ops =
        Math.max(
            request.getCompareCount(),
            Math.max(request.getSuccessCount(), request.getFailureCount()));
    refuseIf(ops > maxOps || nested < 0, EtcdError.TOO_MANY_OPS);
    for (var compare : request.getCompareList()) {
      refuseIf(compare.getKey().isEmpty(), EtcdError.KEY_NOT_PROVIDED);
    }
    checkOps(request.getSuccessList(), maxOps - ops, nested);
    checkOps(request.getFailureList(), maxOps - ops, nested);
  }

  private static void checkOps(List<RequestOp> ops, int maxOps, int nested) {
    for (var op : ops) {
      switch (op.getRequestCase()) {
        case REQUEST_RANGE -> check(op.getRequestRange());
        case REQUEST_PUT -> check(op.getRequestPut());
        case REQUEST_DELETE_RANGE -> check(op.getRequestDeleteRange());
        case REQUEST_TXN -> checkLevel(op.getRequestTxn(), maxOps, nested - 1);
        case REQUEST_NOT_SET -> throw EtcdError.KEY_NOT_FOUND.exception();
      }
    }
  }

  private static void refuseIf(boolean broken, EtcdError error) {
    if (broken) {
      throw error.exception();
    }
  }
}
