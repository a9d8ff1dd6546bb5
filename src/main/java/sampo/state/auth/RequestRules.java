package sampo.state.auth;

import com.google.protobuf.ByteString;
import java.util.HashSet;
import java.util.List;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.AlarmRequest;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.raft.proposal.wire.Proposal;

/// Determines which permissions each request needs. This is the only place that does so. The
/// services check reads and proposals before they are processed, and the applier checks proposals
/// again when it applies them.
///
/// A transaction needs the permissions of all its parts: its compares, both branches, and all
/// nested transactions. The methods return normally, or fail as [AccessCheck] does.
public final class RequestRules {

  private RequestRules() {}

  /// Checks the permission to read the keys of a range.
  public static void check(AccessCheck check, RangeRequest range) {
    check.requireRead(range.getKey(), range.getRangeEnd());
  }

  /// Checks the permissions of a transaction, except those for the keys of its leases.
  public static void check(AccessCheck check, TxnRequest txn) {
    check(check, txn, LeaseKeys.NONE);
  }

  /// Checks the permission to read the keys of a watcher.
  ///
  /// @param key the first key; empty for the smallest possible key
  public static void checkWatch(AccessCheck check, ByteString key, ByteString rangeEnd) {
    check.requireRead(key.isEmpty() ? KeyRange.ZERO_BYTE : key, rangeEnd);
  }

  /// Checks the permission to revoke, renew or use a lease, which requires permission to write all
  /// its keys.
  public static void checkLease(AccessCheck check, SortedKeys keys) {
    check.requireUser();
    check.requireWriteAll(keys);
  }

  /// Checks the permission to see the keys of a lease, which requires permission to read all of
  /// them.
  public static void checkLeaseRead(AccessCheck check, Iterable<ByteString> keys) {
    check.requireUser();
    if (check.isUnlimited()) {
      return;
    }
    for (ByteString key : keys) {
      check.requireRead(key, ByteString.EMPTY);
    }
  }

  /// Checks the permissions of a proposal.
  ///
  /// @param leases returns the keys of leases
  public static void check(AccessCheck check, Proposal proposal, LeaseKeys leases) {
    switch (proposal.getRequestCase()) {
      case PUT -> check(check, proposal.getPut(), leases);
      case DELETE_RANGE -> check(check, proposal.getDeleteRange());
      case TXN -> check(check, proposal.getTxn(), eachOnce(leases));
      case LEASE_GRANT, REGISTER_WRITER -> check.requireUser();
      case LEASE_REVOKE -> checkLease(check, leases.of(proposal.getLeaseRevoke().getID()));
      case ALARM -> check(check, proposal.getAlarm());
      case PUBLISH_MEMBER, LEASE_CHECKPOINTS, LEASE_EXPIRIES, FOUND_ALARM, DAMAGED_MEMBER ->
          check.requireInside();
      // The user has already been authenticated by its password.
      case SIMPLE_TOKEN -> {}
      case COMPACTION,
          MEMBER_CHANGE,
          AUTH_ENABLE,
          AUTH_DISABLE,
          USER_ADD,
          USER_DELETE,
          USER_CHANGE_PASSWORD,
          USER_GRANT_ROLE,
          USER_REVOKE_ROLE,
          ROLE_ADD,
          ROLE_DELETE,
          ROLE_GRANT_PERMISSION,
          ROLE_REVOKE_PERMISSION ->
          check.requireRoot();
      case REQUEST_NOT_SET -> check.requireInside();
    }
  }

  /// Returns the keys of a lease only when they are asked for first. A transaction can give a lease
  /// to many keys, and the lease may have many keys already.
  private static LeaseKeys eachOnce(LeaseKeys leases) {
    var seen = new HashSet<Long>();
    return lease -> seen.add(lease) ? leases.of(lease) : SortedKeys.NONE;
  }

  private static void check(AccessCheck check, AlarmRequest alarm) {
    switch (alarm.getAction()) {
      case GET -> check.requireUser();
      case ACTIVATE, DEACTIVATE, UNRECOGNIZED -> check.requireRoot();
    }
  }

  /// Checks a put. With a lease it requires permission to write all keys of that lease, because the
  /// new key would otherwise prevent the owner of the lease from revoking it.
  private static void check(AccessCheck check, PutRequest put, LeaseKeys leases) {
    check.requireWrite(put.getKey(), ByteString.EMPTY);
    if (put.getPrevKv()) {
      check.requireRead(put.getKey(), ByteString.EMPTY);
    }
    if (put.getLease() != 0) {
      checkLease(check, leases.of(put.getLease()));
    }
  }

  private static void check(AccessCheck check, DeleteRangeRequest delete) {
    check.requireWrite(delete.getKey(), delete.getRangeEnd());
    if (delete.getPrevKv()) {
      check.requireRead(delete.getKey(), delete.getRangeEnd());
    }
  }

  private static void check(AccessCheck check, TxnRequest txn, LeaseKeys leases) {
    check.requireUser();
    for (var compare : txn.getCompareList()) {
      check.requireRead(compare.getKey(), compare.getRangeEnd());
    }
    check(check, txn.getSuccessList(), leases);
    check(check, txn.getFailureList(), leases);
  }

  private static void check(AccessCheck check, List<RequestOp> ops, LeaseKeys leases) {
    for (RequestOp op : ops) {
      switch (op.getRequestCase()) {
        case REQUEST_RANGE -> check(check, op.getRequestRange());
        case REQUEST_PUT -> check(check, op.getRequestPut(), leases);
        case REQUEST_DELETE_RANGE -> check(check, op.getRequestDeleteRange());
        case REQUEST_TXN -> check(check, op.getRequestTxn(), leases);
        case REQUEST_NOT_SET -> {}
      }
    }
  }
}
