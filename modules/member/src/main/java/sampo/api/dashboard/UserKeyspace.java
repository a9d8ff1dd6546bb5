package sampo.api.dashboard;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import sampo.api.MemberServices;
import sampo.backup.past.HistoryRequests;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.history.wire.FindRevisionRequest;
import sampo.history.wire.FindRevisionResponse;
import sampo.history.wire.HistoryGrpc;
import sampo.history.wire.TimeMarksRequest;
import sampo.history.wire.TimeMarksResponse;
import sampo.service.request.Caller;

/// The requests of an undo from the page, authorized and audited as those of its user. The methods
/// block, so they need a virtual thread: the responses arrive on the threads for bulk reads.
///
/// @param isEditable whether the page may write
record UserKeyspace(MemberServices services, Caller caller, boolean isEditable)
    implements HistoryRequests {

  @Override
  public RangeResponse range(RangeRequest request) {
    return await(services.call(KVGrpc.getRangeMethod(), request, caller, false));
  }

  @Override
  public TxnResponse txn(TxnRequest request) {
    return await(
        services
            .interceptor()
            .call(
                KVGrpc.getTxnMethod(),
                request,
                caller,
                false,
                isEditable ? services.kv()::txn : KeyValues::reject));
  }

  @Override
  public boolean leaseExists(long id) {
    var request = LeaseTimeToLiveRequest.newBuilder().setID(id).build();
    var response = services.call(LeaseGrpc.getLeaseTimeToLiveMethod(), request, caller, false);
    return await(response).getTTL() >= 0;
  }

  @Override
  public FindRevisionResponse findRevision(FindRevisionRequest request) {
    return await(services.call(HistoryGrpc.getFindRevisionMethod(), request, caller, false));
  }

  @Override
  public TimeMarksResponse timeMarks(TimeMarksRequest request) {
    return await(services.call(HistoryGrpc.getTimeMarksMethod(), request, caller, false));
  }

  private static <R> R await(CompletableFuture<R> response) {
    try {
      return response.join();
    } catch (CompletionException failed) {
      throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
    }
  }
}
