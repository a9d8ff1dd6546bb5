package sampo.api.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import java.net.http.HttpResponse;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sampo.api.grpc.ClientPort;
import sampo.api.http.TestHttpClient;
import sampo.etcd.etcdserverpb.AuthEnableRequest;
import sampo.etcd.etcdserverpb.AuthGrpc;
import sampo.etcd.etcdserverpb.AuthUserAddRequest;
import sampo.etcd.etcdserverpb.AuthUserGrantRoleRequest;
import sampo.etcd.etcdserverpb.AuthenticateRequest;

/// The page and its reports over HTTP: who gets them, and who does not.
final class DashboardTest {

  private final ClientPort port = new ClientPort();
  private final TestHttpClient http = new TestHttpClient(port.port());

  @AfterEach
  void close() {
    http.close();
    port.close();
  }

  @Test
  void theRootLeadsBrowsersToThePageAndOtherProgramsNowhere() throws Exception {
    var browser = http.send(http.request("/").header("Accept", "text/html,*/*;q=0.8"));
    assertThat(browser.statusCode()).isEqualTo(302);
    assertThat(browser.headers().firstValue("location")).hasValue("dashboard");
    var program = http.send(http.request("/").header("Accept", "*/*"));
    assertThat(program.statusCode()).isEqualTo(404);
    assertThat(program.body()).isEqualTo("404 page not found\n");
  }

  @Test
  void thePageLoadsAllFilesFromThisMemberAndOnlyOnce() throws Exception {
    var page = http.get("/dashboard");
    assertThat(page.headers().firstValue("content-security-policy").orElseThrow())
        .contains("default-src 'none'", "script-src 'self'", "frame-ancestors 'none'")
        .doesNotContain("unsafe");
    assertThat(page.headers().firstValue("x-frame-options")).hasValue("DENY");
    var links =
        Pattern.compile("(?:src|href)=\"([^\"]+)\"").matcher(page.body()).results().toList();
    assertThat(links).hasSizeGreaterThan(5);
    for (var link : links) {
      var file = http.send(http.request("/" + link.group(1)).header("Accept-Encoding", "gzip"));
      assertThat(file.statusCode()).as(link.group(1)).isEqualTo(200);
      assertThat(file.headers().firstValue("cache-control").orElseThrow()).contains("immutable");
      assertThat(file.headers().firstValue("content-encoding")).hasValue("gzip");
    }
    var tag = page.headers().firstValue("etag").orElseThrow();
    assertThat(http.send(http.request("/dashboard").header("If-None-Match", tag)).statusCode())
        .isEqualTo(304);
  }

  @Test
  void onlyRootReadsWhatIsForRoot() throws Exception {
    port.reports().with("load", Reports.Readers.ROOT, JsonObject::new);
    port.reports().with("mood", Reports.Readers.USERS, JsonObject::new);
    assertThat(http.get("/dashboard/api/load").body()).isEqualTo("{}");
    assertThat(http.get("/dashboard/api/nothing").statusCode()).isEqualTo(404);
    var auth = AuthGrpc.newBlockingStub(port.channel());
    for (var name : new String[] {"root", "ann"}) {
      var _ = auth.userAdd(AuthUserAddRequest.newBuilder().setName(name).setPassword(name).build());
    }
    var _ =
        auth.userGrantRole(
            AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
    var _ = auth.authEnable(AuthEnableRequest.getDefaultInstance());
    assertThat(http.get("/dashboard/api/mood").statusCode()).isEqualTo(401);
    assertThat(http.get("/dashboard/api/session").statusCode()).isEqualTo(401);
    assertThat(as("ann", "mood").statusCode()).isEqualTo(200);
    assertThat(as("ann", "load").statusCode()).isEqualTo(403);
    assertThat(as("root", "load").statusCode()).isEqualTo(200);
    assertThat(as("root", "users").body().replace('"', ' '))
        .isEqualTo(
            "{ users :[{ name : ann , roles :[]},{ name : root , roles :[ root ]}], roles :[]}");
    var session = JsonParser.parseString(as("ann", "session").body()).getAsJsonObject();
    assertThat(session.get("user").getAsString()).isEqualTo("ann");
    assertThat(session.get("root").getAsBoolean()).isFalse();
  }

  private HttpResponse<String> as(String user, String report) throws Exception {
    var token =
        AuthGrpc.newBlockingStub(port.channel())
            .authenticate(
                AuthenticateRequest.newBuilder()
                    .setName(user)
                    .setPasswordBytes(ByteString.copyFromUtf8(user))
                    .build())
            .getToken();
    return http.send(http.request("/dashboard/api/" + report).header("Authorization", token));
  }

  @ParameterizedTest
  @CsvSource({
    "Sec-Fetch-Site, same-origin, 200",
    "Sec-Fetch-Site, none, 200",
    "Sec-Fetch-Site, same-site, 403",
    "Sec-Fetch-Site, cross-site, 403",
    "Origin, http://attacker.example, 403",
    "Origin, null, 403",
  })
  void thePagesOfOtherWebSitesGetNothing(String header, String value, int status) throws Exception {
    assertThat(http.send(http.request("/dashboard/api/session").header(header, value)).statusCode())
        .isEqualTo(status);
  }
}
