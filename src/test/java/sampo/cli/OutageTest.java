package sampo.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.typesafe.config.ConfigFactory;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import sampo.cli.RunInJvm.Ran;
import sampo.etcd.etcdserverpb.AuthGrpc;
import sampo.etcd.etcdserverpb.ClusterGrpc;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.etcd.etcdserverpb.WatchGrpc;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.etcd.v3electionpb.ElectionGrpc;
import sampo.etcd.v3lockpb.LockGrpc;
import sampo.history.wire.HistoryGrpc;
import sampo.monitoring.insight.ClusterDiagnosis;
import sampo.monitoring.insight.Finding;
import sampo.tools.client.Login;

/// The tools of an operator, with authentication on, while one cluster goes from healthy over a
/// wrong peer secret to the loss of its quorum, and back. Each test continues where the last ended.
/// `sampo.service.StaleLoginsTest` has the rules of these logins alone.
@Tag("process")
@Tag("long")
@Timeout(300)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("NullAway.Init")
final class OutageTest {

  private static final String OLD = "0f".repeat(32);
  private static final String NEW = "1e".repeat(32);
  private static final String KEY = "shop/private-name";
  private static final String STALE = "may be stale";

  /// The findings that depend on the machine and its load.
  private static final Set<String> OF_MACHINE =
      Set.of(
          "slow-disk",
          "disk-full",
          "heap",
          "container-memory",
          "open-files",
          "delayed-client",
          "space",
          "index-memory");

  /// Valid requests, where an empty one would be rejected before the check of permissions.
  private static final Map<String, String> REQUESTS =
      Map.of(
          "Range", "key: 'shop/' range_end: 'shop0' serializable: true",
          "RangeStream", "key: 'shop/' range_end: 'shop0' serializable: true",
          "Txn", "success { request_range { key: 'k' serializable: true } }",
          "Put", "key: 'forbidden'",
          "DeleteRange", "key: '" + KEY + "'",
          "Watch", "create_request { key: 'shop/' range_end: 'shop0' start_revision: 1 }",
          "RoleAdd", "name: 'forbidden'",
          "LeaseGrant", "TTL: 600",
          "Lock", "name: 'forbidden'");

  @TempDir private static Path directory;
  private static UndoCluster cluster;
  private static HttpClient http;

  @BeforeAll
  static void start() throws Exception {
    http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    secrets(OLD, OLD, OLD);
    cluster = UndoCluster.withElections(3, "--peer-secret-file=" + directory.resolve("MEMBER"));
    prepare(
        "user add root:pw",
        "user grant-role root root",
        "user add monitor:pw",
        "role add monitoring",
        "role grant-permission monitoring read sampo:monitor",
        "user grant-role monitor monitoring",
        "user add app:pw",
        "role add all",
        "role grant-permission all readwrite  --prefix",
        "user grant-role app all");
  }

  /// Retries a command whose response is late.
  private static void prepare(String... lines) {
    for (var line : lines) {
      await(() -> assertThat(as("root:pw", line).err()).matches("(?s)|.*already exists.*"));
    }
  }

  @AfterAll
  static void stop() {
    http.close();
    cluster.close();
  }

  private static void secrets(String... ofMembers) throws Exception {
    for (int i = 0; i < ofMembers.length; i++) {
      Files.writeString(directory.resolve("m" + (i + 1)), ofMembers[i]);
    }
  }

  private static void await(ThrowingRunnable assertion) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofMillis(500))
        .pollDelay(Duration.ZERO)
        .pollInSameThread()
        .ignoreExceptions()
        .untilAsserted(assertion);
  }

  /// Runs a command at the first member.
  private static Ran as(String user, String line) throws Exception {
    var words = (line + " --user=" + user + " --command-timeout=60s --dial-timeout=60s").split(" ");
    return RunInJvm.run(cluster.clientUrl(0), 0, List.of(words));
  }

  private static HttpResponse<String> send(int member, String path, String token, String body)
      throws Exception {
    var request =
        HttpRequest.newBuilder(URI.create(cluster.clientUrl(member) + "/dashboard/api/" + path))
            .header("sec-fetch-site", "none");
    if (body.isEmpty()) {
      request.header("authorization", token);
    } else {
      request
          .header("content-type", "application/json")
          .POST(HttpRequest.BodyPublishers.ofString(body));
    }
    return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  private static JsonObject json(HttpResponse<String> response) {
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return JsonParser.parseString(response.body()).getAsJsonObject();
  }

  private static HttpResponse<String> login(int member, String user) throws Exception {
    return send(member, "login", "", "{\"name\":\"%s\",\"password\":\"pw\"}".formatted(user));
  }

  private static String token(String user) throws Exception {
    var response = login(0, user);
    return response.body().contains("not enabled")
        ? "none"
        : json(response).get("token").getAsString();
  }

  private static HttpResponse<String> get(String path, String token) throws Exception {
    return send(0, path, token, "");
  }

  /// Without the address at which a member is silent: the page tries another port than doctor.
  private static List<Finding> findings(String json) {
    return new Gson()
        .fromJson(json, ClusterDiagnosis.Result.class).findings().stream()
            .filter(one -> !OF_MACHINE.contains(one.id()))
            .map(one ->
                new Finding(
                    one.id(),
                    one.severity(),
                    one.member(),
                    one.text().replaceFirst("answer: .*(?=One more|No member)", "answer. "),
                    one.command()))
            .toList();
  }

  private static List<Finding> doctor(boolean production) throws Exception {
    return findings(as("monitor:pw", "doctor -w json --production=" + production).out());
  }

  private static List<Finding> page(boolean production) throws Exception {
    return findings(json(get("findings?production=" + production, token("monitor"))).toString());
  }

  private static List<String> names(List<Finding> findings) {
    return findings.stream().map(one -> (one.id() + " " + one.member()).strip()).toList();
  }

  private static void awaitBothFind(boolean production, String... expected) {
    await(() -> {
      var found = doctor(production);
      assertThat(names(found)).containsExactlyInAnyOrder(expected);
      assertThat(page(production)).isEqualTo(found);
    });
  }

  @Test
  @Order(1)
  void aProductionClusterNeedsMore() throws Exception {
    awaitBothFind(false);
    awaitBothFind(true, "no-authentication", "no-client-tls", "no-compaction", "no-backups");
    assertThat(as("root:pw", "doctor --production").exit()).isOne();
    prepare("auth enable");
    awaitBothFind(true, "no-client-tls", "no-compaction", "no-backups");
  }

  @Test
  @Order(2)
  void aMonitorSeesTheLoadAndNoKeys() throws Exception {
    await(OutageTest::assertMonitorSeesNoKeys);
  }

  private static void assertMonitorSeesNoKeys() throws Exception {
    var slowKey = "\"keyBase64\":\"" + Base64.getEncoder().encodeToString(KEY.getBytes(UTF_8));
    // A large value makes the request one of the slowest.
    assertThat(as("app:pw", "put " + KEY + " " + "v".repeat(1 << 20)).exit()).isZero();
    assertThat(as("root:pw", "top -w json").out()).contains(slowKey);
    var top = as("monitor:pw", "top -w json");
    assertThat(top.exit()).as(top.err()).isZero();
    assertThat(top.out()).contains("c2hvcC8=").doesNotContain(slowKey); // shop/
    var first = json(get("session", token("monitor"))).get("member").getAsString();
    var atSecond = json(login(1, "monitor")).get("token").getAsString();
    assertThat(json(send(1, "load?member=" + first, atSecond, "")).toString())
        .contains("c2hvcC8=")
        .doesNotContain(slowKey);
    assertThat(get("watchers", token("monitor")).statusCode()).isEqualTo(403);
    for (var line : List.of("get " + KEY, "put k v", "snapshot save " + directory.resolve("no"))) {
      assertThat(as("monitor:pw", line).err()).as(line).contains("permission denied");
    }
    var allKeys = as("app:pw", "doctor");
    assertThat(allKeys.exit()).isEqualTo(2);
    assertThat(allKeys.err()).contains("permission denied", "sampo:monitor");
    assertThat(get("findings", token("app")).statusCode()).isEqualTo(403);
  }

  @Test
  @Order(3)
  void aWrongSecretIsFoundBeforeTheRestartAndAfterIt() throws Exception {
    secrets(NEW, NEW, OLD);
    awaitBothFind(false, "peer-secrets-differ");
    cluster.nodes.get(2).close();
    awaitBothFind(false, "member-down m3");
    cluster.nodes.set(2, cluster.start(2));
    await(() -> {
      assertThat(names(page(false))).containsExactly("member-locked-out m3");
      // Only doctor can ask a member that its peers do not reach.
      assertThat(names(doctor(false))).containsExactly("peer-secrets-differ m3");
    });
    await(() -> {
      var status = as("root:pw", "endpoint status --cluster");
      assertThat(status.exit()).as(status.err()).isZero();
      assertThat(status.err().lines()).singleElement().asString().contains(STALE);
    });
    var both = cluster.clientUrl(2) + "," + cluster.clientUrl(0);
    var save = List.of("snapshot", "save", directory + "/current.db", "--user=root:pw");
    await(() ->
        assertThat(RunInJvm.run(both, 0, save).err()).as("prefers a current member").isEmpty());
    cluster.nodes.get(2).close();
    secrets(NEW, "short", NEW);
    awaitBothFind(false, "member-down m3", "tls-files m2");
    secrets(NEW, NEW, NEW);
  }

  @Test
  @Order(4)
  void rootLooksAndSavesAtAMemberThatWasRestartedWithoutAQuorum() throws Exception {
    cluster.nodes.get(1).close();
    assertThat(as("root:pw", "status").exit()).as("also while it follows a leader").isZero();
    restartWithAuditLog();
    var backup = directory.resolve("stale.db");
    for (var line :
        List.of(
            "status",
            "endpoint status",
            "member list --consistency=s",
            "top",
            "snapshot save --allow-stale " + backup)) {
      var ran = as("root:pw", line);
      assertThat(ran.exit()).as("%s: %s", line, ran).isZero();
      assertThat(ran.out() + ran.err()).as(line).contains(STALE);
    }
    var rejected = as("root:pw", "snapshot save " + backup);
    assertThat(rejected.exit()).isOne();
    assertThat(rejected.err()).contains("has no leader", "--allow-stale");
    var _ = cluster.ok("snapshot status " + backup);
    assertThat(Files.readString(backup, ISO_8859_1).contains(KEY)).isTrue();
    var all = as("root:pw", "status --cluster");
    assertThat(all.out()).contains("no leader");
    assertThat(all.err()).contains(STALE, "Failed to get the status");
    var doctor = as("root:pw", "doctor -w json");
    assertThat(doctor.exit()).isOne();
    assertThat(doctor.out()).contains("\"stale\":true");
    assertThat(doctor.err()).contains(STALE);
    await(() -> assertThat(names(page(false))).containsExactly("member-down m2", "member-down m3"));
    assertThat(json(get("session", token("root"))).get("stale").getAsBoolean()).isTrue();
  }

  private static void restartWithAuditLog() throws InterruptedException {
    cluster.nodes.getFirst().close();
    System.setProperty("sampo.audit.file", directory.resolve("audit").toString());
    ConfigFactory.invalidateCaches();
    try {
      cluster.nodes.set(0, cluster.start(0));
    } finally {
      System.clearProperty("sampo.audit.file");
      ConfigFactory.invalidateCaches();
    }
  }

  @Test
  @Order(5)
  void everybodyElseLearnsThatThereIsNoLeader() throws Exception {
    var save = "snapshot save " + directory.resolve("no");
    for (var user : List.of("app:pw", "root:wrong", "nobody:pw")) {
      for (var line : List.of("status", "doctor", "top", save)) {
        var ran = as(user, line);
        assertThat(ran.exit()).as("%s: %s", line, ran).isOne();
        assertThat(ran.err()).as("%s: %s", user, line).contains("no leader");
      }
    }
    assertThat(login(0, "app").body()).contains("no leader");
    assertThat(as("monitor:pw", save).err()).contains("permission denied");
    assertThat(as("", save).err()).contains("user name is empty");
    await(() ->
        assertThat(Files.readAllLines(directory.resolve("audit")))
            .anyMatch(line -> line.matches(".*Authenticate.*root.*OK.*"))
            .anyMatch(line -> line.matches(".*Authenticate.*root.*authentication failed.*"))
            .anyMatch(line -> line.matches(".*\"user\":\"root\".*Snapshot.*OK.*")));
  }

  /// The calls are sent during the outage, and those that wait for a leader get one.
  @Test
  @Order(6)
  void aStaleLoginReadsAndWritesNoKeysAndEndsWithTheOutage() throws Exception {
    var token = token("root");
    for (var path : List.of("tree", "search", "history-of", "deleted")) {
      assertThat(get(path + "?key=aw&text=k&separator=Lw", token).statusCode())
          .as(path)
          .isEqualTo(503);
    }
    var authority = URI.create(cluster.clientUrl(0)).getAuthority();
    var channel = ManagedChannelBuilder.forTarget(authority).usePlaintext().build();
    try {
      var served = callAll(ClientInterceptors.intercept(channel, Login.withToken(token)));
      var allowed = List.of("Status", "MemberList", "Snapshot");
      allowed.forEach(name ->
          assertThat(served.get(name))
              .as(name)
              .succeedsWithin(Duration.ofMinutes(1))
              .isEqualTo(true));
      cluster.nodes.set(1, cluster.start(1));
      served.keySet().removeAll(allowed);
      served.remove("AuthStatus"); // needs no user
      served.forEach((name, call) -> assertThat(call.join()).as(name).isFalse());
    } finally {
      channel.shutdownNow();
    }
    await(
        () -> assertThat(as("root:pw", "get --prefix  --keys-only").out().strip()).isEqualTo(KEY));
    assertThat(get("session", token).statusCode()).isEqualTo(401);
  }

  /// Whether the member serves each method of the API.
  @SuppressWarnings("unchecked")
  private static Map<String, CompletableFuture<Boolean>> callAll(Channel channel) throws Exception {
    var served = new TreeMap<String, CompletableFuture<Boolean>>();
    var methods =
        Stream.of(
                KVGrpc.getServiceDescriptor(),
                WatchGrpc.getServiceDescriptor(),
                LeaseGrpc.getServiceDescriptor(),
                AuthGrpc.getServiceDescriptor(),
                ClusterGrpc.getServiceDescriptor(),
                MaintenanceGrpc.getServiceDescriptor(),
                LockGrpc.getServiceDescriptor(),
                HistoryGrpc.getServiceDescriptor(),
                ElectionGrpc.getServiceDescriptor())
            .flatMap(service -> service.getMethods().stream());
    for (var method : methods.toList()) {
      var name = Objects.requireNonNull(method.getBareMethodName());
      served.put(
          name,
          call(
              channel,
              (MethodDescriptor<Message, Message>) method,
              REQUESTS.getOrDefault(name, "")));
    }
    return served;
  }

  private static CompletableFuture<Boolean> call(
      Channel channel, MethodDescriptor<Message, Message> method, String text) throws Exception {
    var prototype = (MethodDescriptor.PrototypeMarshaller<Message>) method.getRequestMarshaller();
    var request = Objects.requireNonNull(prototype.getMessagePrototype()).newBuilderForType();
    TextFormat.merge(text, request);
    var served = new CompletableFuture<Boolean>();
    ClientCalls.asyncServerStreamingCall(
        channel.newCall(method, CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.MINUTES)),
        request.build(),
        new StreamObserver<>() {
          @Override
          public void onNext(Message response) {
            served.complete(!(response instanceof WatchResponse watch && watch.getCanceled()));
          }

          @Override
          public void onError(Throwable failure) {
            served.complete(false);
          }

          @Override
          public void onCompleted() {
            served.complete(false);
          }
        });
    return served;
  }
}
