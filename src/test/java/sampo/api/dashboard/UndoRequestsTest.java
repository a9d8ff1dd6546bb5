package sampo.api.dashboard;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.net.URLEncoder;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Bytes;
import process.fixture.TroubledMember;
import sampo.api.http.TestHttpClient;
import sampo.etcd.KeyRange;
import sampo.etcd.authpb.Permission;
import sampo.etcd.etcdserverpb.AuthEnableRequest;
import sampo.etcd.etcdserverpb.AuthGrpc;
import sampo.etcd.etcdserverpb.AuthRoleAddRequest;
import sampo.etcd.etcdserverpb.AuthRoleGrantPermissionRequest;
import sampo.etcd.etcdserverpb.AuthUserAddRequest;
import sampo.etcd.etcdserverpb.AuthUserGrantRoleRequest;
import sampo.etcd.etcdserverpb.AuthenticateRequest;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.TxnRequest;

/// The deleted keys and the undo of the page, as it asks for them. The user `ann` may write below
/// `ann/`, and only read below `read/`.
final class UndoRequestsTest {

  @RegisterExtension static final TroubledMember member = new TroubledMember();

  private static final Map<String, String> tokens = new TreeMap<>();
  private static ManagedChannel channel;
  private static TestHttpClient http;
  private static KVGrpc.KVBlockingStub kv;

  @BeforeAll
  static void enableAuthentication() {
    channel = ManagedChannelBuilder.forTarget(member.endpoint()).usePlaintext().build();
    http = new TestHttpClient(Integer.parseInt(member.endpoint().replaceFirst(".*:", "")));
    var auth = AuthGrpc.newBlockingStub(channel);
    var users = List.of("root", "ann");
    for (var name : users) {
      auth.userAdd(AuthUserAddRequest.newBuilder().setName(name).setPassword(name).build());
      auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
      auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name).build());
    }
    Map.of("ann/", Permission.Type.READWRITE, "read/", Permission.Type.READ)
        .forEach((prefix, type) -> {
          var grant = AuthRoleGrantPermissionRequest.newBuilder().setName("ann");
          grant.getPermBuilder().setKey(Bytes.of(prefix)).setRangeEnd(end(prefix));
          grant.getPermBuilder().setPermType(type);
          auth.roleGrantPermission(grant.build());
        });
    auth.authEnable(AuthEnableRequest.getDefaultInstance());
    for (var name : users) {
      var login = AuthenticateRequest.newBuilder().setName(name).setPassword(name).build();
      tokens.put(name, auth.authenticate(login).getToken());
    }
    var headers = new Metadata();
    headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), tokens.get("root"));
    kv =
        KVGrpc.newBlockingStub(channel)
            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  @AfterAll
  static void close() {
    http.close();
    channel.shutdownNow();
  }

  /// The past has more than one slice of keys, and the present has more than one of other keys.
  @Test
  void theSlicesCoverEachKeyOnceAndSpareAWriteAfterThePreview() throws Exception {
    int count = UndoRequests.SLICE_KEYS + 1;
    long past = put("ann/big/old-", count, "old");
    var wanted = read("ann/big/");
    delete("ann/big/");
    put("ann/big/new-", count, "new");
    var wish = wish("ann/big/", past);
    wish.addProperty("removeNewer", true);
    var preview = allSlices(wish, false);
    assertThat(preview).isEqualTo(Map.of("RESTORE", count, "REMOVE", count));
    assertThat(read("ann/big/old-")).isEmpty();

    put("ann/big/old-", 1, "after the preview");
    wanted.put("ann/big/old-0", "after the preview");
    assertThat(allSlices(wish, true))
        .isEqualTo(Map.of("RESTORE", count - 1, "REMOVE", count, "CONFLICT", 1));
    assertThat(read("ann/big/")).isEqualTo(wanted);
  }

  @Test
  void aUserRestoresOnlyWhatItMayWriteAndSeesOnlyWhatItMayRead() throws Exception {
    put("secret/", 1, "");
    long past = put("read/", 1, "");
    delete("secret/");
    delete("read/");
    var wish = wish("read/", past);
    assertThat(allSlices(wish, false)).isEqualTo(Map.of("RESTORE", 1));
    assertThat(allSlices(wish, true)).isEqualTo(Map.of("DENIED", 1));
    for (String prefix : List.of("secret/", "")) {
      wish.addProperty("key", Bytes64.of(Bytes.of(prefix)));
      assertThat(error("moment", wish)).isEqualTo("permission denied");
      assertThat(error("undo", wish)).isEqualTo("permission denied");
      assertThat(error("deleted?prefix=" + query(prefix), wish)).isEqualTo("permission denied");
    }
    assertThat(send("nobody", "undo", wish)).asString().contains("invalid auth token");
    assertThat(read("read/")).isEmpty();
    assertThat(read("secret/")).isEmpty();
  }

  @Test
  void oneDeletionIsTakenBackWithoutWhatWasDeletedSince() {
    put("ann/one/lost-", 4, "old");
    put("ann/one/queued-", 1, "old");
    long deletion = delete("ann/one/lost-");
    delete("ann/one/queued-");
    put("ann/one/lost-", 2, "new");
    delete("ann/one/lost-0");
    var wish = wish("ann/one/", deletion);
    wish.addProperty("only", true);
    wish.asMap().putAll(send("ann", "moment", wish).asMap());
    put("ann/one/lost-2", 1, "after the preview");
    assertThat(allSlices(wish, true))
        .isEqualTo(Map.of("RESTORE", 2, "KEEP_CHANGED", 1, "KEEP_DELETED", 1));
    assertThat(read("ann/one/").keySet())
        .containsExactly("ann/one/lost-1", "ann/one/lost-2", "ann/one/lost-20", "ann/one/lost-3");
  }

  @Test
  void deletionsHaveTheirTimeAndKeysAndNameTheWriterOnlyToRoot() throws Exception {
    put("ann/gone/many-", 25, "");
    put("ann/gone/one-", 1, "");
    put("ann/gone/back-", 1, "");
    long many = delete("ann/gone/many-");
    long one = delete("ann/gone/one-");
    delete("ann/gone/back-");
    put("ann/gone/back-", 1, "");
    var found = deletions("ann", "ann/gone/");
    assertThat(found).map(it -> it.get("revision").getAsLong()).containsExactly(one, many);
    assertThat(found).map(it -> it.get("count").getAsInt()).containsExactly(1, 25);
    assertThat(found)
        .map(it -> Bytes64.parse(it.get("prefix").getAsString()).toStringUtf8())
        .containsExactly("ann/gone/one-0", "ann/gone/many-");
    assertThat(found).allMatch(it -> it.has("time") && !it.has("user"));
    assertThat(deletions("root", "ann/gone/")).map(it -> it.get("user") + "").contains("\"root\"");
    var history = "history-of?key=" + query("ann/gone/one-0");
    assertThat(send("ann", history, new JsonObject())).asString().doesNotContain("root");
    assertThat(send("root", history, new JsonObject())).asString().contains("\"user\":\"root\"");
    kv.compact(CompactionRequest.newBuilder().setRevision(many).build());
    assertThat(deletions("ann", "ann/gone/")).hasSize(1);
  }

  @Test
  void aMomentThatCannotBeRestoredIsRejected() throws Exception {
    long past = put("ann/compacted/", 1, "");
    var wish = wish("ann/compacted/", past);
    kv.compact(CompactionRequest.newBuilder().setRevision(delete("ann/compacted/")).build());
    assertThat(error("undo", wish)).contains("is compacted", "sampo undo");
    Map.of(
            "" + past,
            "is compacted",
            "99999999",
            "in the future",
            "2999-01-01 00:00",
            "in the future",
            "2001-01-01 00:00",
            "older than the recorded times",
            "yesterday",
            "is not a time")
        .forEach((to, message) -> {
          wish.addProperty("to", to);
          assertThat(error("moment", wish)).contains(message);
        });
  }

  /// The body of the requests, with the revisions that the member has found.
  private static JsonObject wish(String prefix, long to) {
    var wish = new JsonObject();
    wish.addProperty("key", Bytes64.of(Bytes.of(prefix)));
    wish.addProperty("prefix", true);
    wish.addProperty("to", to);
    wish.addProperty("zone", "Europe/Helsinki");
    wish.asMap().putAll(send("ann", "moment", wish).asMap());
    return wish;
  }

  private static Map<String, Integer> allSlices(JsonObject wish, boolean write) {
    var sum = new TreeMap<String, Integer>();
    var body = wish.deepCopy();
    body.addProperty("write", write);
    do {
      var slice = send("ann", "undo", body);
      assertThat(slice.get("error")).isNull();
      for (var action : slice.getAsJsonObject("actions").entrySet()) {
        int count = action.getValue().getAsJsonObject().get("count").getAsInt();
        assertThat(count)
            .isLessThanOrEqualTo(write ? UndoRequests.WRITTEN_SLICE_KEYS : UndoRequests.SLICE_KEYS);
        sum.merge(action.getKey(), count, Integer::sum);
      }
      body.add("next", slice.get("next"));
    } while (!body.get("next").isJsonNull());
    sum.values().removeIf(count -> count == 0);
    return sum;
  }

  private static List<JsonObject> deletions(String user, String prefix) {
    var page = send(user, "deleted?prefix=" + query(prefix), new JsonObject());
    return page.getAsJsonArray("deletions").asList().stream().map(JsonObject.class::cast).toList();
  }

  private static String error(String path, JsonObject body) {
    return send("ann", path, body).get("error").getAsString();
  }

  private static JsonObject send(String user, String path, JsonObject body) {
    var request =
        http.request("/dashboard/api/" + path)
            .header("Authorization", tokens.getOrDefault(user, user))
            .POST(BodyPublishers.ofString(body.toString()));
    try {
      return JsonParser.parseString(http.send(request).body()).getAsJsonObject();
    } catch (Exception failed) {
      throw new AssertionError(path, failed);
    }
  }

  private static String query(String key) {
    return URLEncoder.encode(Bytes64.of(Bytes.of(key)), UTF_8);
  }

  private static ByteString end(String prefix) {
    return KeyRange.endOfPrefix(Bytes.of(prefix));
  }

  /// Writes numbered keys, and returns the last revision.
  private static long put(String prefix, int count, String value) {
    long revision = 0;
    for (var some : IntStream.range(0, count).boxed().gather(Gatherers.windowFixed(128)).toList()) {
      var txn = TxnRequest.newBuilder();
      for (int i : some) {
        var put = txn.addSuccessBuilder().getRequestPutBuilder();
        put.setKey(Bytes.of(prefix + i)).setValue(Bytes.of(value));
      }
      revision = kv.txn(txn.build()).getHeader().getRevision();
    }
    return revision;
  }

  private static long delete(String prefix) {
    var request = DeleteRangeRequest.newBuilder().setKey(Bytes.of(prefix)).setRangeEnd(end(prefix));
    return kv.deleteRange(request.build()).getHeader().getRevision();
  }

  private static Map<String, String> read(String prefix) {
    var request = RangeRequest.newBuilder().setKey(Bytes.of(prefix)).setRangeEnd(end(prefix));
    var all = new TreeMap<String, String>();
    for (var one : kv.range(request.build()).getKvsList()) {
      all.put(one.getKey().toStringUtf8(), one.getValue().toStringUtf8());
    }
    return all;
  }
}
