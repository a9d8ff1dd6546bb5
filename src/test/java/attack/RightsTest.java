package attack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Bytes;
import process.fixture.Cluster;
import process.fixture.Member;
import process.fixture.WatchStream;
import sampo.etcd.authpb.Permission;
import sampo.etcd.etcdserverpb.AuthDisableRequest;
import sampo.etcd.etcdserverpb.AuthEnableRequest;
import sampo.etcd.etcdserverpb.AuthGrpc;
import sampo.etcd.etcdserverpb.AuthRoleAddRequest;
import sampo.etcd.etcdserverpb.AuthRoleDeleteRequest;
import sampo.etcd.etcdserverpb.AuthRoleGrantPermissionRequest;
import sampo.etcd.etcdserverpb.AuthRoleRevokePermissionRequest;
import sampo.etcd.etcdserverpb.AuthUserAddRequest;
import sampo.etcd.etcdserverpb.AuthUserDeleteRequest;
import sampo.etcd.etcdserverpb.AuthUserGrantRoleRequest;
import sampo.etcd.etcdserverpb.AuthUserListRequest;
import sampo.etcd.etcdserverpb.AuthenticateRequest;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.etcd.v3electionpb.ElectionGrpc;
import sampo.etcd.v3electionpb.LeaderRequest;

/// A user who has lost a right keeps no way around it. A watch that was opened before is such a
/// way, at whichever member it is. This class finds a revocation that another member than the
/// leader ignores.
@Tag("process")
@Tag("slow")
final class RightsTest {

  private static final String SECRET = "secret/";

  @RegisterExtension static final Cluster cluster = Cluster.of(2).with("--bcrypt-cost=4");

  private final List<WatchStream> streams = new ArrayList<>();

  private static String token(Member member, String user) {
    return AuthGrpc.newBlockingStub(member.channel())
        .authenticate(AuthenticateRequest.newBuilder().setName(user).setPassword(user).build())
        .getToken();
  }

  private static Channel as(Member member, String user) {
    var headers = new Metadata();
    headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token(member, user));
    return ClientInterceptors.intercept(
        member.channel(), MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private static AuthGrpc.AuthBlockingStub root() {
    return AuthGrpc.newBlockingStub(as(cluster.member(0), "root"));
  }

  private static void add(AuthGrpc.AuthBlockingStub auth, String user) {
    var _ = auth.userAdd(AuthUserAddRequest.newBuilder().setName(user).setPassword(user).build());
    var _ = auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(user).build());
    var _ =
        auth.userGrantRole(
            AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(user).build());
  }

  private static PutRequest put(String value) {
    return PutRequest.newBuilder()
        .setKey(Bytes.of(SECRET + "key"))
        .setValue(Bytes.of(value))
        .build();
  }

  @BeforeEach
  void letGuestRead() {
    var anonymous = AuthGrpc.newBlockingStub(cluster.member(0).channel());
    add(anonymous, "root");
    add(anonymous, "guest");
    var _ =
        anonymous.roleGrantPermission(
            AuthRoleGrantPermissionRequest.newBuilder()
                .setName("guest")
                .setPerm(
                    Permission.newBuilder()
                        .setPermType(Permission.Type.READ)
                        .setKey(Bytes.of(SECRET))
                        .setRangeEnd(Bytes.of("secret0")))
                .build());
  }

  @AfterEach
  void forgetUsers() {
    streams.forEach(WatchStream::close);
    var _ = root().authDisable(AuthDisableRequest.getDefaultInstance());
    var auth = AuthGrpc.newBlockingStub(cluster.member(0).channel());
    for (var name : List.of("root", "guest")) {
      var listed = auth.userList(AuthUserListRequest.getDefaultInstance());
      if (listed.getUsersList().contains(name)) {
        var _ = auth.userDelete(AuthUserDeleteRequest.newBuilder().setName(name).build());
      }
      var _ = auth.roleDelete(AuthRoleDeleteRequest.newBuilder().setRole(name).build());
    }
  }

  private static void enable() {
    var _ =
        AuthGrpc.newBlockingStub(cluster.member(0).channel())
            .authEnable(AuthEnableRequest.getDefaultInstance());
    cluster.members().forEach(member -> as(member, "root"));
  }

  /// Opens a watch at each member.
  private void watchEverywhere(String user) {
    for (Member member : cluster.members()) {
      var stream = new WatchStream(as(member, user));
      streams.add(stream);
      var created =
          stream.create(
              WatchCreateRequest.newBuilder()
                  .setKey(Bytes.of(SECRET))
                  .setRangeEnd(Bytes.of("secret0"))
                  .build());
      assertThat(created.getCanceled()).as(member + " permits the watch").isFalse();
    }
  }

  private void assertAllCanceled() {
    var _ = KVGrpc.newBlockingStub(as(cluster.member(0), "root")).put(put("after"));
    for (WatchStream stream : streams) {
      WatchResponse next = stream.next();
      assertThat(next.getEventsCount()).as("events after the loss of the right").isZero();
      assertThat(next.getCanceled()).isTrue();
      assertThat(next.getCancelReason()).contains("etcdserver: permission denied");
    }
  }

  @Test
  void aRevokedPermissionEndsOpenWatchesAtAllMembers() {
    enable();
    watchEverywhere("guest");
    var _ = KVGrpc.newBlockingStub(as(cluster.member(0), "root")).put(put("before"));
    streams.forEach(stream -> assertThat(stream.events(1)).hasSize(1));
    revoke();
    assertAllCanceled();
  }

  private static void revoke() {
    var _ =
        root()
            .roleRevokePermission(
                AuthRoleRevokePermissionRequest.newBuilder()
                    .setRole("guest")
                    .setKey(Bytes.of(SECRET))
                    .setRangeEnd(Bytes.of("secret0"))
                    .build());
  }

  @Test
  void aWatchOfTheJsonGatewayEndsToo() throws Exception {
    enable();
    var member = cluster.member(1);
    var create =
        "{\"create_request\":{\"key\":\"%s\",\"range_end\":\"%s\"}}"
            .formatted(base64(SECRET), base64("secret0"));
    var request =
        HttpRequest.newBuilder(URI.create("http://" + member.endpoint() + "/v3/watch"))
            .header("Authorization", token(member, "guest"))
            .POST(HttpRequest.BodyPublishers.ofString(create))
            .build();
    try (var http = HttpClient.newHttpClient();
        var lines = http.send(request, HttpResponse.BodyHandlers.ofLines()).body()) {
      var responses = lines.iterator();
      assertThat(responses.next()).contains("\"created\":true").doesNotContain("canceled");
      revoke();
      assertThat(responses.next())
          .contains("\"canceled\":true", "etcdserver: permission denied")
          .doesNotContain("events");
      http.shutdownNow();
    }
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  /// Observe is a watch in the name of its caller.
  @Test
  void anObserverOfAnElectionIsToldToo() {
    enable();
    var observers =
        ElectionGrpc.newBlockingStub(as(cluster.member(1), "guest"))
            .withDeadlineAfter(Member.TIMEOUT);
    var elected =
        observers.observe(LeaderRequest.newBuilder().setName(Bytes.of(SECRET + "vote")).build());
    var root = KVGrpc.newBlockingStub(as(cluster.member(0), "root"));
    var leader = PutRequest.newBuilder().setKey(Bytes.of(SECRET + "vote/1")).build();
    var _ = root.put(leader);
    assertThat(elected.next().getKv().getKey()).isEqualTo(leader.getKey());
    revoke();
    assertThatThrownBy(elected::next).hasMessageContaining("etcdserver: permission denied");
  }
}
