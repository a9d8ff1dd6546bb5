package process;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.typesafe.config.ConfigFactory;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.assertj.core.api.SoftAssertions;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Cluster;
import process.fixture.Member;
import sampo.client.ClientSettings;
import sampo.client.SampoClient;
import sampo.etcd.etcdserverpb.AuthGrpc;
import sampo.etcd.etcdserverpb.ClusterGrpc;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.WatchGrpc;
import sampo.etcd.v3electionpb.ElectionGrpc;
import sampo.etcd.v3lockpb.LockGrpc;
import sampo.history.wire.HistoryGrpc;

/// Holds a member that has missed a write, and runs without the others, against the table of
/// `docs/reference/guarantees.md`. It must respond to the requests that may be stale, and to no
/// others.
@Tag("process")
@Timeout(300)
final class StaleResponsesTest {

  @RegisterExtension static final Cluster cluster = Cluster.of(3).withElections();

  private static final String OK = "OK";
  private static final String IS_OLD = "compare { key: 'k' target: VALUE value: 'old' } ";
  private static final String STALE_READ =
      "success { request_range { key: 'k' serializable: true } }";

  /// The requests that are not empty, in the text format of Protobuf. `MEMBER` is another member.
  private static final Map<String, String> REQUESTS =
      """
      Range = key: 'k'
      Range with serializable = key: 'k' serializable: true
      RangeStream = key: 'k'
      RangeStream with serializable = key: 'k' serializable: true
      Txn = success { request_range { key: 'k' } } %2$s
      Txn with compares only = %1$s
      Txn that is nested = success { request_txn { %1$s %2$s } }
      Txn of serializable ranges = %1$s %2$s
      Put = key: 'other'
      DeleteRange = key: 'other'
      Watch = create_request { key: 'k' }
      Lock = name: 'lock' lease: 1
      Unlock = key: 'lock/1'
      Campaign = name: 'election' lease: 1
      Proclaim = leader { key: 'election/1' lease: 1 }
      Resign = leader { key: 'election/1' }
      MemberList with linearizable = linearizable: true
      MemberAdd = peerURLs: 'http://127.0.0.1:1' isLearner: true
      MemberRemove = ID: MEMBER
      MemberUpdate = ID: MEMBER peerURLs: 'http://127.0.0.1:1'
      MemberPromote = ID: MEMBER
      MoveLeader = targetID: MEMBER
      UserAdd = name: 'u' options { no_password: true }
      RoleAdd = name: 'r'
      RoleGrantPermission = name: 'r' perm { key: 'k' }
      """
          .formatted(IS_OLD, STALE_READ)
          .lines()
          .map(line -> line.split(" = "))
          .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));

  private static final Map<String, MethodDescriptor<?, ?>> METHODS =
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
          .flatMap(service -> service.getMethods().stream())
          .collect(Collectors.toMap(MethodDescriptor::getBareMethodName, method -> method));

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  /// Whether the response to each request of the table may be stale.
  private static Map<String, Boolean> table() throws IOException {
    var table = new TreeMap<String, Boolean>();
    for (var line : Files.readAllLines(Path.of("docs/reference/guarantees.md"))) {
      var cells = line.replace("`", "").split(" ?\\| ?", -1);
      if (cells.length > 2 && cells[2].matches("yes|no")) {
        Stream.of(cells[1].split(", ")).forEach(name -> table.put(name, cells[2].equals("yes")));
      }
    }
    return table;
  }

  @Test
  void aLaggingMemberRespondsExactlyToTheRequestsThatMayBeStale() throws Exception {
    var table = table();
    assertThat(table).containsKeys(METHODS.keySet().toArray(String[]::new));
    var late = cluster.awaitFollower();
    long other = cluster.awaitLeader().status().getHeader().getMemberId();
    leaveBehind(late);

    var outcomes = new TreeMap<String, CompletableFuture<String>>();
    for (var row : table.entrySet()) {
      var name = row.getKey();
      var timeout = row.getValue() ? Member.TIMEOUT : Duration.ofSeconds(3);
      outcomes.put(
          name,
          name.startsWith("page ")
              ? page(late, name.substring("page ".length()), timeout)
              : grpc(late, name, other, timeout));
    }
    var softly = new SoftAssertions();
    table.forEach((name, mayBeStale) ->
        softly
            .assertThat(outcomes.get(name).join())
            .as(name)
            .matches(mayBeStale ? OK : "(DEADLINE_EXCEEDED|UNAVAILABLE|.*not leader).*"));
    softly.assertAll();
    assertGateway(late);
    assertAskProtocol(late);
  }

  private static void leaveBehind(Member late) {
    var put = PutRequest.newBuilder().setKey(copyFromUtf8("k"));
    late.kv(Member.TIMEOUT).put(put.setValue(copyFromUtf8("old")).build());
    late.terminate();
    late.awaitExit();
    var others = cluster.members().stream().filter(member -> member != late).toList();
    Awaitility.await()
        .ignoreExceptions()
        .until(() ->
            others
                .getFirst()
                .kv(Member.TIMEOUT)
                .put(put.setValue(copyFromUtf8("new")).build())
                .hasHeader());
    others.forEach(Member::kill);
    late.start();
    var read = RangeRequest.newBuilder().setKey(put.getKey()).setSerializable(true).build();
    Awaitility.await()
        .ignoreExceptions()
        .until(() -> {
          late.channel().resetConnectBackoff();
          return late.kv(Member.TIMEOUT)
              .range(read)
              .getKvs(0)
              .getValue()
              .toStringUtf8()
              .equals("old");
        });
  }

  /// Completes with [#OK] at the first response, or with the status of the failed call.
  @SuppressWarnings("unchecked")
  private static CompletableFuture<String> grpc(
      Member late, String name, long other, Duration timeout) throws TextFormat.ParseException {
    var method = (MethodDescriptor<Message, Message>) METHODS.get(name.split(" ", 2)[0]);
    var prototype = (MethodDescriptor.PrototypeMarshaller<Message>) method.getRequestMarshaller();
    var request = requireNonNull(prototype.getMessagePrototype()).newBuilderForType();
    TextFormat.merge(
        REQUESTS.getOrDefault(name, "").replace("MEMBER", Long.toUnsignedString(other)), request);
    var options = CallOptions.DEFAULT.withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
    var call = late.channel().newCall(method, options);
    var outcome = new CompletableFuture<String>();
    ClientCalls.asyncServerStreamingCall(
        call,
        request.build(),
        new StreamObserver<>() {
          @Override
          public void onNext(Message response) {
            outcome.complete(OK);
            call.cancel("one response is enough", null);
          }

          @Override
          public void onError(Throwable failure) {
            var status = Status.fromThrowable(failure);
            // The member may reach the deadline first, and then resets the stream.
            boolean isLate =
                options.getDeadline().isExpired() || status.getCode() == Status.Code.CANCELLED;
            outcome.complete(
                isLate ? "DEADLINE_EXCEEDED" : status.getCode() + " " + status.getDescription());
          }

          @Override
          public void onCompleted() {
            outcome.complete("no response");
          }
        });
    return outcome;
  }

  private CompletableFuture<String> page(Member late, String operation, Duration timeout) {
    var path = "/dashboard/api/" + operation + "?key=aw&text=k&separator=Lw";
    return send(
        HttpRequest.newBuilder(URI.create(late.flags().clientUrl() + path)).timeout(timeout));
  }

  private void assertGateway(Member late) {
    var uri = URI.create(late.flags().clientUrl() + "/v3/kv/txn");
    var isOld = "{\"compare\":[{\"key\":\"aw==\",\"target\":\"VALUE\",\"value\":\"b2xk\"}]";
    var stale = ",\"success\":[{\"request_range\":{\"key\":\"aw==\",\"serializable\":true}}]";
    var post = HttpRequest.newBuilder(uri).timeout(Member.TIMEOUT);
    assertThat(send(post.POST(HttpRequest.BodyPublishers.ofString(isOld + stale + "}"))).join())
        .isEqualTo(OK);
    post.timeout(Duration.ofSeconds(1)).POST(HttpRequest.BodyPublishers.ofString(isOld + "}"));
    assertThat(send(post).join()).isNotEqualTo(OK);
  }

  private CompletableFuture<String> send(HttpRequest.Builder request) {
    return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
        .thenApply(response ->
            switch (response.statusCode()) {
              case 200 -> OK;
              case 503 -> "UNAVAILABLE";
              default -> response.body();
            })
        .exceptionally(failure ->
            failure.getCause() instanceof HttpTimeoutException
                ? "DEADLINE_EXCEEDED"
                : failure.toString());
  }

  private static void assertAskProtocol(Member late) throws Exception {
    var own =
        Map.of("pekko.remote.artery.canonical.hostname", "127.0.0.1", "pekko.loglevel", "OFF");
    var config = ConfigFactory.parseMap(own).withFallback(SampoClient.config());
    var system = ActorSystem.create(Behaviors.empty(), "application", config);
    var contact = URI.create(late.flags().peerUrl()).getAuthority();
    try (var client =
        SampoClient.create(system, ClientSettings.of(config).withContactPoints(contact))) {
      var stale = TextFormat.parse(IS_OLD + STALE_READ, TxnRequest.class);
      Awaitility.await()
          .ignoreExceptions()
          .until(() -> client.txn(stale).toCompletableFuture().get().getSucceeded());
      assertThat(client.txn(TextFormat.parse(IS_OLD, TxnRequest.class)))
          .failsWithin(Duration.ofSeconds(1));
    } finally {
      system.terminate();
    }
  }
}
