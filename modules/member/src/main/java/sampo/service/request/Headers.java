package sampo.service.request;

import com.google.protobuf.Message;
import sampo.etcd.etcdserverpb.CompactionResponse;
import sampo.etcd.etcdserverpb.DeleteRangeResponse;
import sampo.etcd.etcdserverpb.PutResponse;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.etcd.etcdserverpb.TxnResponse;

/// Fills in the headers of responses. The state machine sets only the revision, because all members
/// compute the same result; this class adds the ids, the term and the leader of the member that
/// responds.
///
/// The headers of responses within a Txn response remain as they are. Etcd's clients get the same.
public final class Headers {

  private final MemberContext member;

  public Headers(MemberContext member) {
    this.member = member;
  }

  /// Creates a header with the current term and leader.
  ///
  /// @param revision the revision of the store that the response refers to; 0 if it does not depend
  ///   on the store
  public ResponseHeader at(long revision) {
    var status = member.status().get();
    var leader = status.leader();
    return ResponseHeader.newBuilder()
        .setClusterId(member.clusterId())
        .setMemberId(member.memberId())
        .setRevision(revision)
        .setRaftTerm(status.term())
        .setLeaderId(leader == null ? 0 : leader.value())
        .build();
  }

  public RangeResponse range(RangeResponse response) {
    return response.toBuilder().setHeader(like(response.getHeader())).build();
  }

  public PutResponse put(Message applied) {
    var response = (PutResponse) applied;
    return response.toBuilder().setHeader(like(response.getHeader())).build();
  }

  public DeleteRangeResponse deleteRange(Message applied) {
    var response = (DeleteRangeResponse) applied;
    return response.toBuilder().setHeader(like(response.getHeader())).build();
  }

  public TxnResponse txn(Message applied) {
    var response = (TxnResponse) applied;
    return response.toBuilder().setHeader(like(response.getHeader())).build();
  }

  public CompactionResponse compact(Message applied) {
    var response = (CompactionResponse) applied;
    return response.toBuilder().setHeader(like(response.getHeader())).build();
  }

  /// Creates a header with the current revision of the store.
  public ResponseHeader now() {
    return at(member.views().get().revision());
  }

  /// Creates a header with the revision of `applied`, the result of a change whose response has no
  /// other content.
  public ResponseHeader like(Message applied) {
    return like((ResponseHeader) applied);
  }

  public ResponseHeader like(ResponseHeader stored) {
    return at(stored.getRevision());
  }
}
