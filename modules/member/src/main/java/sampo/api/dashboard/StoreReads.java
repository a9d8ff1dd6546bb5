package sampo.api.dashboard;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.ToIntBiFunction;
import sampo.api.Interceptor;
import sampo.backup.undo.Revisions;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.service.request.Caller;
import sampo.service.request.MemberContext;
import sampo.state.mvcc.View;

/// The page's only access to the store, for the reads that etcd's API has no request for: the tree,
/// the search, the history and the deleted keys. Each is authorized and audited as a `Range` of its
/// keys.
record StoreReads(MemberContext member, Interceptor interceptor) {

  /// Reads the keys that `key` and `end` select, as those of a range request do.
  ///
  /// @param reader fills the response from these keys alone, and returns the number of its entries
  CompletionStage<JsonObject> read(
      ByteString key, ByteString end, Caller caller, ToIntBiFunction<View, JsonObject> reader) {
    var json = new JsonObject();
    var range = RangeRequest.newBuilder().setKey(key).setRangeEnd(end).build();
    return interceptor
        .call(
            KVGrpc.getRangeMethod(),
            range,
            caller,
            false,
            (_, _) ->
                CompletableFuture.completedFuture(
                    member
                        .permissions()
                        .read(
                            caller,
                            check -> check.requireRead(key, end),
                            () -> summary(member.views().get(), reader, json))))
        .thenApply(_ -> json);
  }

  /// How a key was written up to the revision `current`. Only for a key that the user has just read
  /// by a `Range`, which was authorized and audited.
  Revisions.Writes writes(ByteString key, Revisions only, long current) {
    View view = member.views().get();
    if (view.compactRevision() > only.before()) {
      throw EtcdError.COMPACTED.exception();
    }
    boolean isLater = false;
    for (var written : view.history(key, Integer.MAX_VALUE)) {
      if (only.first() <= written.revision() && written.revision() <= only.last()) {
        return isLater ? Revisions.Writes.ALSO_LATER : Revisions.Writes.ONLY_BY_THEM;
      }
      isLater |= written.revision() <= current;
    }
    return Revisions.Writes.NOT_BY_THEM;
  }

  /// The facts about revisions that this caller may see.
  RevisionFacts facts(Caller caller) {
    return new RevisionFacts(member.permissions().of(caller).isUnlimited());
  }

  private static RangeResponse summary(
      View view, ToIntBiFunction<View, JsonObject> reader, JsonObject json) {
    return RangeResponse.newBuilder()
        .setCount(reader.applyAsInt(view, json))
        .setHeader(ResponseHeader.newBuilder().setRevision(view.revision()))
        .build();
  }
}
