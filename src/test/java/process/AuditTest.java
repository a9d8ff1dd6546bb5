package process;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Bytes;
import process.fixture.Cluster;
import process.fixture.Folders;
import process.fixture.Member;
import sampo.client.SampoClient;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.TxnRequest;

/// The audit log of a member says who has logged in, and who did what to which key, also if it was
/// rejected, whichever transport the client uses. This class finds a transport that bypasses the
/// log in a real member.
@Tag("process")
@Tag("slow")
final class AuditTest {

  private static final Path folder = createFolder();
  private static final Path file = folder.resolve("audit.json");

  @RegisterExtension
  static final Cluster cluster =
      Cluster.of(1).with("--bcrypt-cost=4", "-Dsampo.audit.file=" + file);

  private static Path createFolder() {
    try {
      return Folders.create("Audit-");
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  @AfterAll
  static void delete() {
    Folders.delete(folder);
  }

  /// The lines of the file that the test has checked already.
  private int checked;

  /// One test, because each step depends on the keys and users of those before.
  @Test
  void everyTransportIsRecordedWithoutValues() throws Exception {
    overGrpc();
    overPekkoRemoting();
    overTheGateway();
    onThePage();
    assertThat(Files.readString(file)).doesNotContain("s3cret", "czNjcmV0", "wrong");
  }

  private void overGrpc() {
    var member = cluster.member(0);
    var kv = member.kv(Member.TIMEOUT);
    var txn = TxnRequest.newBuilder();
    for (int i = 0; i < 12; i++) {
      txn.addSuccessBuilder()
          .getRequestPutBuilder()
          .setKey(Bytes.of("k/" + (i < 10 ? i : "x" + i)));
    }
    var _ = kv.txn(txn.build());
    var all = RangeRequest.newBuilder().setKey(Bytes.of("k/")).setRangeEnd(Bytes.of("k0"));
    kv.rangeStream(all.build()).forEachRemaining(_ -> {});
    var _ = kv.range(all.setLimit(5).build());
    var some = DeleteRangeRequest.newBuilder().setKey(Bytes.of("k/")).setRangeEnd(Bytes.of("k/x"));
    var _ = kv.deleteRange(some.build());
    var lease =
        LeaseGrpc.newBlockingStub(member.channel())
            .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build());
    assertThat(next(5))
        .anyMatch(line -> line.matches("'' Txn \\[\\{'put':'k/0'}.*] revision=2 count=12 OK"))
        .contains(
            "'' RangeStream [{'read':'k/','to':'k0'}] revision=2 count=12 OK",
            "'' Range [{'read':'k/','to':'k0'}] revision=2 count=5 OK",
            "'' DeleteRange [{'delete':'k/','to':'k/x'}] revision=3 count=10 OK",
            "'' LeaseGrant %x 600 s revision=3 OK".formatted(lease.getID()));
  }

  private void overPekkoRemoting() {
    var system = ActorSystem.create(Behaviors.empty(), "audited", SampoClient.config());
    var peer = "127.0.0.1:" + cluster.member(0).flags().peerPort();
    try (var client = SampoClient.create(system, peer)) {
      var _ = client.put("p", "s3cret").toCompletableFuture().join();
      var lease = client.grantLease(Duration.ofMinutes(10)).toCompletableFuture().join();
      assertThat(next(2))
          .containsExactlyInAnyOrder(
              "'' Put [{'put':'p'}] revision=4 count=1 OK",
              "'' LeaseGrant %x 600 s revision=4 OK".formatted(lease.getID()));
    } finally {
      system.terminate();
    }
  }

  private void overTheGateway() throws Exception {
    send("", "v3/kv/put", "{'key': 'YQ==', 'value': 'czNjcmV0'}");
    send("", "dashboard/api/write", "{'key': 'YQ==', 'revision': 5}");
    send("", "v3/auth/user/add", "{'name': 'root', 'password': 's3cret'}");
    send("", "v3/auth/role/add", "{'name': 'root'}");
    send("", "v3/auth/user/grant", "{'user': 'root', 'role': 'root'}");
    send("", "v3/auth/enable", "{}");
    send("", "v3/kv/range", "{'key': 'YQ=='}");
    send("", "v3/auth/authenticate", "{'name': 'root', 'password': 'wrong'}");
    var login = send("", "v3/auth/authenticate", "{'name': 'root', 'password': 's3cret'}");
    send(login.get("token").getAsString(), "v3/kv/deleterange", "{'key': 'YQ=='}");
    assertThat(next(10))
        .containsExactlyInAnyOrder(
            "'' Put [{'put':'a'}] revision=5 count=1 OK",
            "'' Txn [{'read':'a'},{'delete':'a'},{'read':'a'}] This page only reads while"
                + " authentication is off, unless sampo.dashboard.edit-without-auth is on.",
            "'' UserAdd root revision=5 OK",
            "'' RoleAdd root revision=5 OK",
            "'' UserGrantRole root root revision=5 OK",
            "'' AuthEnable revision=5 OK",
            "'' Range [{'read':'a'}] etcdserver: user name is empty",
            "'' Authenticate root etcdserver: authentication failed, invalid user ID or password",
            "'' Authenticate root revision=5 OK",
            "'root' DeleteRange [{'delete':'a'}] revision=6 count=1 OK");
  }

  private void onThePage() throws Exception {
    var page = "dashboard/api/";
    send("", page + "login", "{'name': 'root', 'password': 'wrong'}");
    var login = send("", page + "login", "{'name': 'root', 'password': 's3cret'}");
    var token = login.get("token").getAsString();
    send(token, page + "write", "{'key': 'YWJj', 'revision': 0, 'value': 'czNjcmV0'}");
    send("", page + "tree", "{}");
    send(token, page + "tree?prefix=aw", "{}");
    send(token, page + "search?text=s3cret&values=true", "{}");
    send(token, page + "value?key=YWJj", "{}");
    send(token, page + "history-of?key=YWJj", "{}");
    send(token, page + "write", "{'key': 'YWJj', 'revision': 7}");
    assertThat(next(9))
        .containsExactlyInAnyOrder(
            "'' Authenticate root etcdserver: authentication failed, invalid user ID or password",
            "'' Authenticate root revision=6 OK",
            "'root' Txn [{'read':'abc'},{'put':'abc'}] revision=7 count=1 OK",
            "'' Range [{'read':'\\u0000','to':''}] etcdserver: user name is empty",
            "'root' Range [{'read':'k','to':'l'}] revision=7 count=2 OK",
            "'root' Range [{'read':'\\u0000','to':''}] revision=7 count=2 OK",
            "'root' Range [{'read':'abc'}] revision=7 count=1 OK",
            "'root' Range [{'read':'abc'}] revision=7 count=1 OK",
            "'root' Txn [{'read':'abc'},{'delete':'abc'}] revision=8 count=1 OK");
  }

  /// Waits for the next lines. A line is written after its response was sent, so that the next
  /// request may overtake it.
  private List<String> next(int count) {
    var all =
        Awaitility.await("all requests are recorded")
            .ignoreExceptionsInstanceOf(JsonParseException.class) // an incomplete last line
            .until(AuditTest::lines, lines -> lines.size() >= checked + count);
    var added = all.subList(checked, all.size());
    checked = all.size();
    assertThat(added).hasSize(count);
    return added;
  }

  private static JsonObject send(String token, String path, String body) throws Exception {
    var uri = URI.create(cluster.member(0).flags().clientUrl() + "/" + path);
    var request =
        HttpRequest.newBuilder(uri).POST(BodyPublishers.ofString(body.replace('\'', '"')));
    if (!token.isEmpty()) {
      request.header("Authorization", token);
    }
    try (var http = HttpClient.newHttpClient()) {
      var response = http.send(request.build(), BodyHandlers.ofString());
      return JsonParser.parseString(response.body()).getAsJsonObject();
    }
  }

  private static List<String> lines() throws IOException {
    return Files.readAllLines(file).stream()
        // The cluster reads this key to see whether the member serves.
        .filter(line -> !line.contains("\"health\""))
        .map(line -> JsonParser.parseString(line).getAsJsonObject())
        .peek(line -> assertThat(line.get("client").getAsString()).matches(".+:\\d+"))
        .map(line ->
            "'%s' %s %s"
                .formatted(
                    line.get("user").getAsString(),
                    line.get("request").getAsString(),
                    text(line, "keys")
                        + text(line, "target")
                        + text(line, "detail")
                        + number(line, "revision")
                        + number(line, "count")
                        + line.get("result").getAsString()))
        .toList();
  }

  private static String number(JsonObject line, String field) {
    return line.has(field) ? field + "=" + line.get(field) + " " : "";
  }

  private static String text(JsonObject line, String field) {
    var value = line.get(field);
    if (value == null) {
      return "";
    }
    return (value.isJsonPrimitive() ? value.getAsString() : value.toString().replace('"', '\''))
        + " ";
  }
}
