package sampo.service.locks;

import com.google.protobuf.ByteString;
import java.util.concurrent.CompletableFuture;
import sampo.etcd.EtcdError;
import sampo.etcd.LockRecipe;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.etcd.v3electionpb.CampaignRequest;
import sampo.etcd.v3electionpb.CampaignResponse;
import sampo.etcd.v3electionpb.LeaderKey;
import sampo.etcd.v3electionpb.LeaderRequest;
import sampo.etcd.v3electionpb.LeaderResponse;
import sampo.etcd.v3electionpb.ProclaimRequest;
import sampo.etcd.v3electionpb.ProclaimResponse;
import sampo.etcd.v3electionpb.ResignRequest;
import sampo.etcd.v3electionpb.ResignResponse;
import sampo.service.request.Caller;
import sampo.service.request.RequestListener;
import sampo.service.request.ResponseStream;

/// etcd's Election service (https://etcd.io/docs/latest/dev-guide/api_concurrency_reference_v3/)
/// without a transport. These are elections among clients, not the elections of Raft.
///
/// 1. Campaign adds the key of the caller to the queue of the election ([LockQueue]), and completes
///    when it is the first key. The caller is then the leader.
/// 2. Proclaim changes the value of this key.
/// 3. Leader and Observe return the first key and its value.
/// 4. Resign deletes the key, and the next candidate becomes the leader.
///
/// All errors have the code UNKNOWN. The `rev` of a leader key is a fencing token.
public final class Elections {

  private final LockQueue.Context context;
  private final LockQueue queue;

  public Elections(LockQueue.Context context) {
    this.context = context;
    this.queue = new LockQueue(context);
  }

  /// Completes when the caller is the leader. If the lease has already a key in this election, only
  /// its value is changed. If the caller cancels, its key is deleted, unless another call of the
  /// lease leads or waits.
  ///
  /// Fails with ELECTION_NOT_LEADER if the lease expired while the caller waited, and as writes do.
  public CompletableFuture<CampaignResponse> campaign(CampaignRequest request, Caller caller) {
    var name = request.getName();
    return queue.acquire(
        name,
        request.getLease(),
        request.getValue(),
        caller,
        turn -> campaigned(name, turn.ticket()));
  }

  /// Creates the response. As in etcd, its header is that of the transaction which added the key to
  /// the queue, even if that was long ago.
  private static CampaignResponse campaigned(ByteString name, LockRecipe.Ticket ticket) {
    var leader =
        LeaderKey.newBuilder()
            .setName(name)
            .setKey(ticket.key())
            .setRev(ticket.revision())
            .setLease(ticket.lease());
    return CampaignResponse.newBuilder().setHeader(ticket.header()).setLeader(leader).build();
  }

  /// Changes the value of the leader.
  ///
  /// Fails with MISSING_LEADER_KEY, with ELECTION_NOT_LEADER, and as writes do.
  public CompletableFuture<ProclaimResponse> proclaim(ProclaimRequest request, Caller caller) {
    if (!request.hasLeader()) {
      return CompletableFuture.failedFuture(EtcdError.MISSING_LEADER_KEY.exception());
    }
    var leader = request.getLeader();
    return LockQueue.answer(
        queue
            .session(leader.getLease(), caller)
            .thenCompose(
                lease -> put(leader.getKey(), leader.getRev(), request.getValue(), lease, caller))
            .thenApply(done -> ProclaimResponse.newBuilder().setHeader(done.getHeader()).build()));
  }

  private CompletableFuture<TxnResponse> put(
      ByteString key, long revision, ByteString value, long lease, Caller caller) {
    return context
        .kv()
        .txn(LockRecipe.update(key, revision, value, lease), caller)
        .thenApply(answer -> {
          if (!answer.getSucceeded()) {
            throw EtcdError.ELECTION_NOT_LEADER.exception();
          }
          return answer;
        });
  }

  /// Returns the leader.
  ///
  /// Fails with ELECTION_NO_LEADER, and as reads do.
  public CompletableFuture<LeaderResponse> leader(LeaderRequest request, Caller caller) {
    return LockQueue.answer(
        context
            .kv()
            .range(LockRecipe.first(request.getName()), caller)
            .thenApply(first -> {
              if (first.getKvsCount() == 0) {
                throw EtcdError.ELECTION_NO_LEADER.exception();
              }
              return LeaderResponse.newBuilder()
                  .setHeader(first.getHeader())
                  .setKv(first.getKvs(0))
                  .build();
            }));
  }

  /// Streams the current leader and all later leaders and values.
  public RequestListener<LeaderRequest> observe(
      ResponseStream<LeaderResponse> client, Caller caller) {
    return new ElectionObserver(context, client, caller);
  }

  /// Resigns as the leader or as a candidate. Succeeds if the key does not exist any more.
  ///
  /// Fails with MISSING_LEADER_KEY, and as writes do.
  public CompletableFuture<ResignResponse> resign(ResignRequest request, Caller caller) {
    if (!request.hasLeader()) {
      return CompletableFuture.failedFuture(EtcdError.MISSING_LEADER_KEY.exception());
    }
    var leader = request.getLeader();
    return LockQueue.answer(
        queue
            .leave(leader.getKey(), leader.getRev(), caller)
            .thenApply(done -> ResignResponse.newBuilder().setHeader(done.getHeader()).build()));
  }
}
