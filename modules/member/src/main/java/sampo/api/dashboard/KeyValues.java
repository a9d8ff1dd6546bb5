package sampo.api.dashboard;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import sampo.api.MemberServices;
import sampo.api.http.Request;
import sampo.etcd.etcdserverpb.Compare;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.etcd.mvccpb.KeyValue;
import sampo.service.request.Caller;
import sampo.state.mvcc.View;
import sampo.util.text.Utf8;

/// One key: its value now and at earlier revisions, and changes of it.
final class KeyValues {

  /// The part of a large value that is shown at first.
  private static final int SHOWN_BYTES = 256 << 10;

  private static final int SHOWN_REVISIONS = 100;

  private final MemberServices services;
  private final StoreReads store;
  private final BooleanSupplier isEditable;

  KeyValues(MemberServices services, StoreReads store, BooleanSupplier isEditable) {
    this.services = services;
    this.store = store;
    this.isEditable = isEditable;
  }

  /// A key with its value, at a revision if the request names one.
  CompletionStage<JsonObject> value(Request request, Caller caller) {
    var key = Bytes64.of(request, "key");
    var revision = request.first("revision");
    boolean whole = request.first("whole").equals("true");
    var range =
        RangeRequest.newBuilder()
            .setKey(key)
            .setRevision(revision.isEmpty() ? 0 : Long.parseLong(revision))
            .build();
    return services
        .call(KVGrpc.getRangeMethod(), range, caller, false)
        .thenApply(found -> found.getKvsCount() == 0 ? missing(key) : json(found.getKvs(0), whole));
  }

  private static JsonObject missing(ByteString key) {
    var json = new JsonObject();
    json.addProperty("key", Bytes64.of(key));
    json.addProperty("exists", false);
    json.addProperty("revision", 0);
    return json;
  }

  private static JsonObject json(KeyValue found, boolean whole) {
    var value = found.getValue();
    boolean cut = !whole && value.size() > SHOWN_BYTES;
    var json = new JsonObject();
    json.addProperty("key", Bytes64.of(found.getKey()));
    json.addProperty("exists", true);
    json.addProperty("size", value.size());
    json.addProperty("cut", cut);
    json.addProperty("value", Bytes64.of(cut ? Utf8.head(value, SHOWN_BYTES) : value));
    json.addProperty("revision", found.getModRevision());
    json.addProperty("created", found.getCreateRevision());
    json.addProperty("version", found.getVersion());
    json.addProperty("lease", Long.toHexString(found.getLease()));
    json.add("kubernetes", KubernetesObject.read(value));
    return json;
  }

  /// The revisions of a key that no compaction has removed, the newest first.
  CompletionStage<JsonObject> history(Request request, Caller caller) {
    var key = Bytes64.of(request, "key");
    return store.read(
        key,
        ByteString.EMPTY,
        caller,
        (view, json) -> history(view, key, store.facts(caller), json));
  }

  private static int history(View view, ByteString key, RevisionFacts facts, JsonObject json) {
    var revisions = new JsonArray();
    for (var one : view.history(key, SHOWN_REVISIONS)) {
      var revision = facts.add(view, one.revision(), new JsonObject());
      revision.addProperty("version", one.version());
      revision.addProperty("bytes", one.bytes());
      revisions.add(revision);
      if (one.revision() <= view.compactRevision()) {
        break; // Older ones cannot be read, even if they are still in the index.
      }
    }
    json.add("revisions", revisions);
    json.addProperty("compacted", view.compactRevision());
    return revisions.size();
  }

  /// Changes or deletes a key if nobody else has changed it since the user has read it. Otherwise
  /// the response has the key as it is now.
  CompletionStage<JsonObject> write(Request request, Caller caller) {
    var change = body(request);
    var key = Bytes64.parse(text(change, "key"));
    long seen = Long.parseLong(text(change, "revision"));
    var write = RequestOp.newBuilder();
    if (change.has("value")) {
      var put =
          PutRequest.newBuilder()
              .setKey(key)
              .setValue(Bytes64.parse(text(change, "value")))
              .setIgnoreLease(seen != 0);
      write.setRequestPut(put);
    } else {
      write.setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key));
    }
    var txn =
        TxnRequest.newBuilder()
            .addCompare(
                Compare.newBuilder()
                    .setKey(key)
                    .setTarget(Compare.CompareTarget.MOD)
                    .setResult(Compare.CompareResult.EQUAL)
                    .setModRevision(seen))
            .addSuccess(write)
            .addFailure(
                RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key)));
    return services
        .interceptor()
        .call(
            KVGrpc.getTxnMethod(),
            txn.build(),
            caller,
            false,
            isEditable.getAsBoolean() ? services.kv()::txn : KeyValues::reject)
        .thenApply(done -> written(key, done));
  }

  /// Rejects a change in place of the service, so that the attempt is audited.
  static CompletableFuture<TxnResponse> reject(TxnRequest change, Caller caller) {
    return CompletableFuture.failedFuture(
        new Refusal(
            HttpResponseStatus.FORBIDDEN,
            "This page only reads while authentication is off, unless"
                + " sampo.dashboard.edit-without-auth is on."));
  }

  /// The JSON object in the body of a POST.
  ///
  /// @throws IllegalArgumentException if there is none
  static JsonObject body(Request request) {
    if (!request.method().equals(HttpMethod.POST)) {
      throw new IllegalArgumentException("use POST");
    }
    try {
      return JsonParser.parseString(new String(request.body(), StandardCharsets.UTF_8))
          .getAsJsonObject();
    } catch (JsonParseException | IllegalStateException malformed) {
      throw new IllegalArgumentException("the body is no JSON object", malformed);
    }
  }

  /// A text or number in the body of a POST.
  ///
  /// @throws IllegalArgumentException if there is none
  static String text(JsonObject body, String name) {
    if (body.get(name) instanceof JsonPrimitive value) {
      return value.getAsString();
    }
    throw new IllegalArgumentException("the body lacks the field " + name);
  }

  private static JsonObject written(ByteString key, TxnResponse done) {
    var json = new JsonObject();
    json.addProperty("written", done.getSucceeded());
    if (done.getSucceeded()) {
      json.addProperty("revision", done.getHeader().getRevision());
    } else {
      var now = done.getResponses(0).getResponseRange();
      json.add("now", now.getKvsCount() == 0 ? missing(key) : json(now.getKvs(0), true));
    }
    return json;
  }
}
