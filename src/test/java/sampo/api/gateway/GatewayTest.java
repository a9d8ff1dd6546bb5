package sampo.api.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.Base64;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.api.grpc.ClientPort;
import sampo.api.http.TestHttpClient;

/// Unary calls in JSON, as curl and Patroni send them, over a real socket.
@Timeout(180)
final class GatewayTest {

  private final ClientPort port = new ClientPort();
  private final TestHttpClient http = new TestHttpClient(port.port());

  @AfterEach
  void close() {
    http.close();
    port.close();
  }

  @Test
  void aPutIsReadBack() throws Exception {
    var put = http.post("/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"YmI=\"}");
    assertThat(put.statusCode()).isEqualTo(200);
    assertThat(put.headers().firstValue("content-type")).contains("application/json");
    assertThat(put.body())
        .isEqualTo(
            "{\"header\":{\"cluster_id\":\"51966\",\"member_id\":\"48879\",\"revision\":\"2\","
                + "\"raft_term\":\"1\"}}");
    assertThat(http.post("/v3/kv/range", "{\"key\":\"YQ==\"}").body())
        .endsWith(
            ",\"kvs\":[{\"key\":\"YQ==\",\"create_revision\":\"2\",\"mod_revision\":\"2\","
                + "\"version\":\"1\",\"value\":\"YmI=\"}],\"count\":\"1\"}");
  }

  @Test
  void theOldPrefixWorks() throws Exception {
    assertThat(http.post("/v3beta/kv/put", "{\"key\":\"YQ==\"}").statusCode()).isEqualTo(200);
    assertThat(http.post("/v3/kv/range", "{\"key\":\"YQ==\"}").body()).contains("\"count\":\"1\"");
  }

  @Test
  void numbersMayBeStringsAndEnumsNamesOrNumbers() throws Exception {
    http.post("/v3/kv/put", "{\"key\":\"YQ==\",\"lease\":0}");
    http.post("/v3/kv/put", "{\"key\":\"Yg==\",\"lease\":\"0\"}");
    for (var order : new String[] {"\"DESCEND\"", "2"}) {
      var range =
          json(
              http.post(
                  "/v3/kv/range",
                  "{\"key\":\"AA==\",\"range_end\":\"AA==\",\"limit\":\"1\",\"sort_order\":%s}"
                      .formatted(order)));
      assertThat(range.getAsJsonArray("kvs")).hasSize(1);
      assertThat(range.toString()).contains("\"key\":\"Yg==\"").contains("\"more\":true");
    }
  }

  /// Protobuf's JSON format allows names in camel case. Unknown names are ignored.
  @Test
  void namesMayBeInCamelCaseOrUnknown() throws Exception {
    http.post("/v3/kv/put", "{\"key\":\"YQ==\",\"prevKv\":true,\"bogus\":{\"a\":[1]}}");
    assertThat(http.post("/v3/kv/put", "{\"key\":\"YQ==\",\"prevKv\":true}").body())
        .contains("\"prev_kv\":{\"key\":\"YQ==\"");
  }

  @ParameterizedTest
  @ValueSource(strings = {"_-8=", "_-8", "/+8=", "/+8"})
  void bytesMayBeOfEitherAlphabetAndWithoutPadding(String key) throws Exception {
    http.post("/v3/kv/put", "{\"key\":\"%s\"}".formatted(key));
    assertThat(http.post("/v3/kv/range", "{\"key\":\"/+8=\"}").body()).contains("\"key\":\"/+8=\"");
  }

  @Test
  void base64MayHaveLineEnds() throws Exception {
    http.post("/v3/kv/put", "{\"key\":\"YW\\r\\nJj\\n\"}");
    assertThat(http.post("/v3/kv/range", "{\"key\":\"YWJj\"}").body()).contains("\"count\":\"1\"");
  }

  @Test
  void namesAreNotEscapedForWebPages() throws Exception {
    var name = "a<b>&c='d'\\\\u003c";
    http.post("/v3/auth/role/add", "{\"name\":\"" + name + "\"}");
    assertThat(http.post("/v3/auth/role/list", "{}").body()).contains("\"" + name + "\"");
  }

  @Test
  void transactionsAreNestedMessages() throws Exception {
    var txn =
        """
        {"compare":[{"key":"YQ==","target":"VERSION","result":"EQUAL","version":"0"}],
         "success":[{"request_put":{"key":"YQ==","value":"YQ=="}}],
         "failure":[{"request_range":{"key":"YQ=="}}]}
        """;
    assertThat(http.post("/v3/kv/txn", txn).body())
        .endsWith(
            ",\"succeeded\":true,"
                + "\"responses\":[{\"response_put\":{\"header\":{\"revision\":\"2\"}}}]}");
    assertThat(http.post("/v3/kv/txn", txn).body())
        .contains("\"responses\":[{\"response_range\":{\"header\":{\"revision\":\"2\"},\"kvs\"");
  }

  @Test
  void anErrorHasTheCodeOfGrpcAndTheStatusOfHttp() throws Exception {
    var refused = http.post("/v3/kv/range", "{}");
    assertThat(refused.statusCode()).isEqualTo(400);
    assertThat(refused.headers().firstValue("content-type")).contains("application/json");
    assertThat(refused.body())
        .isEqualTo(
            "{\"error\":\"etcdserver: key is not provided\",\"code\":3,"
                + "\"message\":\"etcdserver: key is not provided\",\"details\":[]}");
    assertThat(http.post("/v3/kv/range", "").body()).isEqualTo(refused.body());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "/v3/kv/range        | {\"key\":\"YQ==\",\"revision\":\"99\"} | 400 | 11",
        "/v3/kv/put          | {\"key\":\"YQ==\",\"lease\":\"99\"}    | 404 | 5",
        "/v3/kv/nothing      | {}                                     | 404 | 5",
        "/v3/                | {}                                     | 404 | 5",
        "/v3/kv/range        | {\"key\":                              | 400 | 3",
        "/v3/kv/range        | {\"key\":\"!!\"}                       | 400 | 3",
        "/v3/kv/range        | {\"key\":\"AA==\",\"limit\":\"x\"}     | 400 | 3",
        "/v3/kv/range        | []                                     | 400 | 3",
      })
  void grpcCodesAreMappedToHttp(String path, String body, int status, int code) throws Exception {
    var refused = http.post(path, body);
    assertThat(refused.statusCode()).isEqualTo(status);
    assertThat(json(refused).get("code").getAsInt()).isEqualTo(code);
  }

  @Test
  void onlyPostIsAnswered() throws Exception {
    var get = http.send(http.request("/v3/kv/range").GET());
    assertThat(get.statusCode()).isEqualTo(501);
    assertThat(get.body()).contains("\"code\":12,\"message\":\"Method Not Allowed\"");
    assertThat(http.send(http.request("/v3/watch").GET()).statusCode()).isEqualTo(501);
  }

  @Test
  void requestsOverTheLimitsAreRefusedWithEtcdsTexts() throws Exception {
    assertThat(putOf(1_500_000).statusCode()).isEqualTo(200);
    assertThat(putOf(1_600_000).body()).contains("etcdserver: request is too large");
    var tooLarge = putOf(2_200_000);
    assertThat(tooLarge.statusCode()).isEqualTo(429);
    assertThat(tooLarge.body()).contains("grpc: received message larger than max (2200");
  }

  private HttpResponse<String> putOf(int bytes) throws IOException, InterruptedException {
    var value = Base64.getEncoder().encodeToString(new byte[bytes]);
    return http.post("/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"" + value + "\"}");
  }

  /// A short text can stand for a number with a billion digits. Parsing it must not use the CPU for
  /// long.
  @ParameterizedTest
  @ValueSource(strings = {"1e999999999", "\"1e999999999\"", "-1E+999999999", "1e-999999999"})
  @Timeout(30)
  void hugeNumbersAreRefusedImmediately(String number) throws Exception {
    var refused = http.post("/v3/cluster/member/remove", "{\"ID\":%s}".formatted(number));
    assertThat(refused.statusCode()).isEqualTo(400);
  }

  @Test
  void aClientThatGoesAwayCancelsItsCall() throws Exception {
    port.member().fallSilent();
    var waiting = http.postAsync("/v3/kv/range", "{\"key\":\"YQ==\"}");
    Awaitility.await().until(() -> port.member().heldMessages() > 0);
    waiting.cancel(true);
    Awaitility.await()
        .until(() ->
            port.scrape()
                .contains(
                    "grpc_server_handled_total{grpc_code=\"Canceled\",grpc_method=\"Range\","
                        + "grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"} 1"));
  }

  @Test
  void callsAreCountedAsThoseOfGrpc() throws Exception {
    http.post("/v3/kv/put", "{\"key\":\"YQ==\"}");
    var handled =
        "grpc_server_handled_total{grpc_code=\"OK\",grpc_method=\"Put\","
            + "grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"} 1";
    Awaitility.await().untilAsserted(() -> assertThat(port.scrape()).contains(handled));
  }

  /// curl sends the whole request first and then reads.
  @Test
  void aWatchSendsALineForEachResponse() throws Exception {
    var watch =
        http.send(
            http.posting("/v3/watch", "{\"create_request\":{\"key\":\"YQ==\"}}"),
            HttpResponse.BodyHandlers.ofLines());
    try (var lines = watch.body()) {
      var each = lines.iterator();
      assertThat(each.next()).startsWith("{\"result\":{\"header\":").endsWith("\"created\":true}}");
      http.post("/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"Yg==\"}");
      assertThat(each.next())
          .endsWith(
              "\"events\":[{\"kv\":{\"key\":\"YQ==\",\"create_revision\":\"2\","
                  + "\"mod_revision\":\"2\",\"version\":\"1\",\"value\":\"Yg==\"}}]}}");
    }
  }

  @Test
  void aCallThatNeedsALeaderIsRefusedWithoutOne() throws Exception {
    port.member().loseLeader();
    var refused =
        http.send(
            http.posting("/v3/kv/range", "{\"key\":\"YQ==\"}")
                .header("Grpc-Metadata-hasleader", "true"));
    assertThat(refused.statusCode()).isEqualTo(503);
    assertThat(refused.body()).contains("etcdserver: no leader");
  }

  private static JsonObject json(HttpResponse<String> response) {
    return JsonParser.parseString(response.body()).getAsJsonObject();
  }
}
