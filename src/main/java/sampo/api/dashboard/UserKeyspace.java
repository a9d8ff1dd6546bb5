package sampo.api.dashboard;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import sampo.api.MemberServices;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.history.wire.FindRevisionRequest;
import sampo.history.wire.FindRevisionResponse;
import sampo.service.request.Caller;
import sampo.undo.Keyspace;

/// The requests of an undo from the page, authorized and audited as those of its user. The methods
/// block, so they need a virtual thread: the responses arrive on the threads for bulk reads.
///
/// @param isEditable whether the page may write
record UserKeyspace(MemberServices services, Caller caller, boolean isEditable)
    implements Keyspace {

  @Override
  public RangeResponse range(RangeRequest request) {
    return await(
        services.interceptor().call("Range", request, caller, false, services.kv()::range));
  }

  @Override
  public TxnResponse txn(TxnRequest request) {
    return await(
        services
            .interceptor()
            .call(
                "Txn",
                request,
                caller,
                false,
                isEditable ? services.kv()::txn : KeyValues::reject));
  }

  @Override
  public boolean leaseExists(long id) {
    var request = LeaseTimeToLiveRequest.newBuilder().setID(id).build();
    var response =
        services
            .interceptor()
            .call("LeaseTimeToLive", request, caller, false, services.leases()::timeToLive);
    return await(response).getTTL() >= 0;
  }

  FindRevisionResponse findRevision(FindRevisionRequest request) {
    return await(
        services
            .interceptor()
            .call("FindRevision", request, caller, false, services.history()::findRevision));
  }

  private static <R> R await(CompletableFuture<R> response) {
    try {
      return response.join();
    } catch (CompletionException failed) {
      throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
    }
  }
}
