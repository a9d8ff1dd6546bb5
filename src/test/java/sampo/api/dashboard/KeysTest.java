package sampo.api.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import sampo.api.grpc.ClientPort;
import sampo.api.http.TestHttpClient;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;

/// The tree, the search and the history of keys, as the page asks for them.
final class KeysTest {

  private static final ByteString SLASH = ByteString.copyFromUtf8("/");

  private final ClientPort port = new ClientPort();
  private final TestHttpClient http = new TestHttpClient(port.port());

  @AfterEach
  void close() {
    http.close();
    port.close();
  }

  @Test
  void aBranchHasTheCountAndTheBytesOfAllKeysBelow() throws Exception {
    for (int i = 0; i < 300; i++) {
      put("/a/" + i % 3 + "/" + i, "x".repeat(100));
    }
    put("/a", "leaf");
    put("/b/1", "");
    var top = tree("/", "");
    assertThat(names(top)).containsExactly("/a", "/a/", "/b/");
    var branch = top.getAsJsonArray("entries").get(1).getAsJsonObject();
    assertThat(branch.get("keys").getAsInt()).isEqualTo(300);
    long below = 0;
    for (var child : tree("/a/", "").getAsJsonArray("entries")) {
      below += child.getAsJsonObject().get("bytes").getAsLong();
    }
    assertThat(branch.get("bytes").getAsLong()).isEqualTo(below).isGreaterThan(300 * 100);
  }

  @Test
  void aLevelWithManyKeysComesInPagesWithoutGapsOrRepeats() throws Exception {
    var all = new ArrayList<String>();
    for (int i = 0; i < 250; i++) {
      all.add("k/%03d".formatted(i));
      put(all.getLast(), "");
    }
    var seen = new ArrayList<String>();
    var page = tree("k/", "");
    seen.addAll(names(page));
    while (!page.get("next").isJsonNull()) {
      page = tree("k/", page.get("next").getAsString());
      seen.addAll(names(page));
    }
    assertThat(seen).isEqualTo(all);
  }

  @Test
  void keysNeedNeitherTextNorSeparator() throws Exception {
    var strange = ByteString.copyFrom(new byte[] {(byte) 0xff, (byte) 0xff, '/', 0});
    put(strange, "v");
    put("plain", "v");
    assertThat(tree("", "").getAsJsonArray("entries"))
        .extracting(entry -> entry.getAsJsonObject().get("key").getAsString())
        .containsExactly(
            Bytes64.of(ByteString.copyFromUtf8("plain")), Bytes64.of(strange.substring(0, 3)));
  }

  @Test
  void theSearchFindsKeysAndValues() throws Exception {
    put("one", "bread");
    put("two", "Butter");
    assertThat(names(get("search?text=ON"))).containsExactly("one");
    assertThat(names(get("search?text=butter"))).isEmpty();
    assertThat(names(get("search?text=butter&values=true"))).containsExactly("two");
  }

  @Test
  void aPrefixIsListedWithoutAScanAndTheScanSkipsIt() throws Exception {
    for (int i = 0; i < 700; i++) {
      put("b/%03d".formatted(i), "");
    }
    put("a/b/", "");
    put("c/b/", "");
    var one = get("tree?prefix=" + query(ByteString.copyFromUtf8("b/699")));
    assertThat(names(one)).containsExactly("b/699");
    var prefix = query(ByteString.copyFromUtf8("b/"));
    assertThat(get("tree?prefix=" + prefix).get("keys").getAsInt()).isEqualTo(700);
    var others = get("search?text=b/&skip=" + prefix);
    assertThat(names(others)).containsExactly("a/b/", "c/b/");
    assertThat(others.get("scanned").getAsInt()).isEqualTo(2);
    assertThat(others.get("next").isJsonNull()).isTrue();
  }

  @Test
  void theHistoryHasEveryRevisionAndDeletion() throws Exception {
    put("key", "1");
    put("key", "two");
    var _ =
        port.member()
            .kv()
            .deleteRange(
                DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build())
            .join();
    put("key", "3");
    var key = query(ByteString.copyFromUtf8("key"));
    assertThat(get("history-of?key=" + key).getAsJsonArray("revisions"))
        .extracting(one -> one.getAsJsonObject().get("version").getAsInt())
        .containsExactly(1, 0, 2, 1);
    var old = get("history-of?key=" + key).getAsJsonArray("revisions").get(2).getAsJsonObject();
    assertThat(get("value?key=" + key + "&revision=" + old.get("revision")).get("value"))
        .hasToString("\"" + Bytes64.of(ByteString.copyFromUtf8("two")) + "\"");
  }

  /// ClientPort has the default settings.
  @Test
  void withoutAuthenticationThePageOnlyReads() throws Exception {
    var body = "{\"key\":\"YQ==\",\"revision\":0,\"value\":\"YQ==\"}";
    var response = http.post("/dashboard/api/write", body);
    assertThat(response.statusCode()).isEqualTo(403);
    assertThat(response.body()).contains("sampo.dashboard.edit-without-auth");
    assertThat(get("value?key=YQ").get("exists").getAsBoolean()).isFalse();
    put("a", "by gRPC");
    assertThat(get("value?key=YQ").get("exists").getAsBoolean()).isTrue();
  }

  @Test
  void aLargeTextIsCutBetweenCharacters() throws Exception {
    put("a", "키".repeat(100_000));
    var shown = get("value?key=YQ");
    assertThat(shown.get("cut").getAsBoolean()).isTrue();
    assertThat(Bytes64.parse(shown.get("value").getAsString()).isValidUtf8()).isTrue();
  }

  private void put(String key, String value) {
    put(ByteString.copyFromUtf8(key), value);
  }

  private void put(ByteString key, String value) {
    var put = PutRequest.newBuilder().setKey(key).setValue(ByteString.copyFromUtf8(value)).build();
    var _ = port.member().kv().put(put).join();
  }

  private JsonObject tree(String prefix, String after) throws Exception {
    return get(
        "tree?prefix=%s&separator=%s&after=%s"
            .formatted(
                query(ByteString.copyFromUtf8(prefix)),
                query(SLASH),
                URLEncoder.encode(after, StandardCharsets.UTF_8)));
  }

  private static String query(ByteString bytes) {
    return URLEncoder.encode(Bytes64.of(bytes), StandardCharsets.UTF_8);
  }

  private JsonObject get(String path) throws Exception {
    var response = http.get("/dashboard/api/" + path);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return JsonParser.parseString(response.body()).getAsJsonObject();
  }

  private static List<String> names(JsonObject page) {
    return page.getAsJsonArray("entries").asList().stream()
        .map(JsonElement::getAsJsonObject)
        .map(entry -> Bytes64.parse(entry.get("key").getAsString()).toStringUtf8())
        .toList();
  }
}
