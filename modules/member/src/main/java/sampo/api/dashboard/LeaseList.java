package sampo.api.dashboard;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import sampo.api.MemberServices;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.etcd.etcdserverpb.LeaseLeasesRequest;
import sampo.etcd.etcdserverpb.LeaseLeasesResponse;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveRequest;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveResponse;
import sampo.service.request.Caller;
import sampo.service.request.MemberContext;

/// The leases that end next, with the keys that go with them.
final class LeaseList {

  private static final int SHOWN = 50;
  private static final int SHOWN_KEYS = 20;

  /// Only the leader knows which leases end next. Another member asks it for the times of so many.
  private static final int ASKED = 500;

  private final MemberContext member;
  private final MemberServices services;

  LeaseList(MemberContext member, MemberServices services) {
    this.member = member;
    this.services = services;
  }

  CompletionStage<JsonObject> next(Caller caller) {
    return services
        .call(
            LeaseGrpc.getLeaseLeasesMethod(),
            LeaseLeasesRequest.getDefaultInstance(),
            caller,
            false)
        .thenCompose(all -> next(all, caller));
  }

  private CompletionStage<JsonObject> next(LeaseLeasesResponse all, Caller caller) {
    int asked = member.isLeader() ? SHOWN : ASKED;
    var times =
        all.getLeasesList().stream()
            .limit(asked)
            .map(lease -> LeaseTimeToLiveRequest.newBuilder().setID(lease.getID()).setKeys(true))
            .map(ttl ->
                services.call(LeaseGrpc.getLeaseTimeToLiveMethod(), ttl.build(), caller, false))
            .toList();
    return CompletableFuture.allOf(times.toArray(CompletableFuture[]::new))
        .thenApply(_ ->
            json(
                times.stream().map(CompletableFuture::join).toList(),
                all.getLeasesCount(),
                member.isLeader() || all.getLeasesCount() <= asked));
  }

  private static JsonObject json(List<LeaseTimeToLiveResponse> some, int all, boolean exact) {
    var list = new JsonArray();
    some.stream()
        .filter(lease -> lease.getTTL() >= 0)
        .sorted(Comparator.comparingLong(LeaseTimeToLiveResponse::getTTL))
        .limit(SHOWN)
        .map(LeaseList::json)
        .forEach(list::add);
    var json = new JsonObject();
    json.addProperty("count", all);
    json.addProperty("exact", exact);
    json.add("leases", list);
    return json;
  }

  private static JsonObject json(LeaseTimeToLiveResponse lease) {
    var keys = new JsonArray();
    lease.getKeysList().stream().limit(SHOWN_KEYS).map(Bytes64::of).forEach(keys::add);
    var json = new JsonObject();
    json.addProperty("id", Long.toHexString(lease.getID()));
    json.addProperty("seconds", lease.getTTL());
    json.addProperty("granted", lease.getGrantedTTL());
    json.addProperty("keyCount", lease.getKeysCount());
    json.add("keys", keys);
    return json;
  }
}
