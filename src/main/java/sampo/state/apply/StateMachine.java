package sampo.state.apply;

import com.google.protobuf.Message;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseGrantResponse;
import sampo.etcd.etcdserverpb.LeaseRevokeRequest;
import sampo.etcd.etcdserverpb.LeaseRevokeResponse;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.history.ClockReading;
import sampo.raft.Entry;
import sampo.raft.proposal.wire.MemberChange;
import sampo.raft.proposal.wire.Proposal;
import sampo.state.lease.LeaseTable;
import sampo.state.mvcc.Batch;

/// Applies the proposals of the log to the replicated state. The result is the same on every
/// member. Only the thread that applies proposals may use it.
///
/// A proposal takes full effect, or raises an [sampo.etcd.EtcdException] and has no effect. After
/// any other exception the batch must be abandoned; that undoes the changes of the state in memory.
/// Therefore each change of this state is preceded by a call of [Batch#onAbandon].
public final class StateMachine {

  private final LeaseTable leases;
  private final AlarmMachine alarms;
  private final MemberTable members;
  private final AuthMachine auth;
  private final WriterTable writers;

  /// @param leases the leases, which must also be the [sampo.state.mvcc.LeaseCheck] of the store
  /// @param alarms the alarms, restored from the store
  /// @param members the names and client URLs of the members, restored from the store
  /// @param auth checks the permission for each proposal
  /// @param writers the clients that may send a write again, restored from the store
  public StateMachine(
      LeaseTable leases,
      AlarmMachine alarms,
      MemberTable members,
      AuthMachine auth,
      WriterTable writers) {
    this.leases = leases;
    this.alarms = alarms;
    this.members = members;
    this.auth = auth;
    this.writers = writers;
  }

  /// Notifies listeners. To be called after the batch has been committed to the store.
  public void committed() {
    members.committed();
    leases.committed();
    auth.committed();
  }

  /// Applies a proposal.
  ///
  /// @param batch receives the changes of the store
  /// @return the response to the client
  public Message apply(Batch batch, Proposal proposal) {
    auth.checkPermission(proposal, leases::sortedKeys);
    alarms.check(proposal);
    long before = batch.revision();
    try {
      return proposal.hasWrite()
          ? writers.once(batch, proposal, () -> applyAllowed(batch, proposal))
          : applyAllowed(batch, proposal);
    } finally {
      // A proposal whose response is lost has taken effect too.
      if (proposal.getAppendTime() > 0) {
        var appended =
            new ClockReading(
                proposal.getAppendTime(), proposal.getAppendClock(), proposal.getAppendStepped());
        batch.recordTime(before, appended, proposal.getUser());
      }
    }
  }

  private Message applyAllowed(Batch batch, Proposal proposal) {
    return switch (proposal.getRequestCase()) {
      case PUT -> batch.put(proposal.getPut());
      case DELETE_RANGE -> batch.deleteRange(proposal.getDeleteRange());
      case TXN -> batch.txn(proposal.getTxn());
      case COMPACTION -> batch.compact(proposal.getCompaction(), proposal.getAuthRevision() == 0);
      case PUBLISH_MEMBER -> members.publish(batch, proposal.getPublishMember());
      case REGISTER_WRITER -> writers.register(batch, proposal.getRegisterWriter());
      case MEMBER_CHANGE -> accepted(proposal.getMemberChange());
      case LEASE_GRANT -> grant(batch, proposal.getId(), proposal.getLeaseGrant());
      case LEASE_REVOKE -> revoke(batch, proposal.getLeaseRevoke());
      case LEASE_EXPIRIES -> {
        leases.expire(batch, proposal.getLeaseExpiries().getLeasesList());
        yield proposal.getLeaseExpiries();
      }
      case LEASE_CHECKPOINTS -> {
        leases.checkpoint(batch, proposal.getLeaseCheckpoints().getCheckpointsList());
        yield proposal.getLeaseCheckpoints();
      }
      case ALARM -> alarms.applyClientRequest(batch, proposal.getAlarm());
      case FOUND_ALARM -> alarms.applyMemberRequest(batch, proposal.getFoundAlarm());
      case DAMAGED_MEMBER -> alarms.applyDamagedMember(batch, proposal.getDamagedMember());
      case AUTH_ENABLE,
          AUTH_DISABLE,
          SIMPLE_TOKEN,
          USER_ADD,
          USER_DELETE,
          USER_CHANGE_PASSWORD,
          USER_GRANT_ROLE,
          USER_REVOKE_ROLE,
          ROLE_ADD,
          ROLE_DELETE,
          ROLE_GRANT_PERMISSION,
          ROLE_REVOKE_PERMISSION ->
          auth.apply(batch, proposal);
      case REQUEST_NOT_SET -> throw ofLaterRelease(proposal);
    };
  }

  /// Applies an entry that names the members of the cluster, before its proposal is applied.
  public void applyMembership(Batch batch, Entry entry) {
    members.change(batch, entry);
  }

  /// The answer to a change of the members, on which the leader has decided.
  private static MemberChange accepted(MemberChange change) {
    if (!change.getRefusal().isEmpty()) {
      throw EtcdError.valueOf(change.getRefusal()).exception();
    }
    return change;
  }

  private LeaseGrantResponse grant(Batch batch, long proposalId, LeaseGrantRequest request) {
    leases.grant(batch, proposalId, request.getID(), request.getTTL());
    return LeaseGrantResponse.newBuilder()
        .setHeader(ResponseHeader.newBuilder().setRevision(batch.revision()))
        .setID(request.getID())
        .setTTL(request.getTTL())
        .build();
  }

  private LeaseRevokeResponse revoke(Batch batch, LeaseRevokeRequest request) {
    leases.revoke(batch, request.getID());
    return LeaseRevokeResponse.newBuilder()
        .setHeader(ResponseHeader.newBuilder().setRevision(batch.revision()))
        .build();
  }

  /// A release that knows the request applies it. So this member must stop instead of refusing it.
  private static RuntimeException ofLaterRelease(Proposal proposal) {
    return proposal.getUnknownFields().asMap().isEmpty()
        ? new IllegalArgumentException("a proposal without a request")
        : new LaterRelease(
            ("the log has a request of a later release (field %s):"
                    + " start this member with that release")
                .formatted(proposal.getUnknownFields().asMap().keySet()));
  }
}
