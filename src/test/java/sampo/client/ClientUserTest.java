package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static sampo.client.SampoClientTest.bytes;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.authpb.Permission;
import sampo.etcd.etcdserverpb.AuthDisableRequest;
import sampo.etcd.etcdserverpb.AuthEnableRequest;
import sampo.etcd.etcdserverpb.AuthRoleAddRequest;
import sampo.etcd.etcdserverpb.AuthRoleGrantPermissionRequest;
import sampo.etcd.etcdserverpb.AuthUserAddRequest;
import sampo.etcd.etcdserverpb.AuthUserChangePasswordRequest;
import sampo.etcd.etcdserverpb.AuthUserGrantRoleRequest;
import sampo.etcd.etcdserverpb.AuthUserRevokeRoleRequest;
import sampo.service.Auth;
import sampo.service.request.Caller;

/// A client of members with auth enabled.
@Timeout(120)
final class ClientUserTest {

  private final TinyCluster cluster = new TinyCluster();
  private final TinyMember member = cluster.start();
  private final ClientTime time = new ClientTime();
  private final ActorSystem<Void> application = time.start("remote");
  private final Auth auth = member.services().auth();
  private final Caller inside = Caller.inside(Runnable::run);

  @BeforeEach
  void enable() {
    get(
        auth.addUser(
            AuthUserAddRequest.newBuilder().setName("root").setPassword("pw").build(), inside));
    get(
        auth.grantRole(
            AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build(), inside));
    get(auth.enable(AuthEnableRequest.getDefaultInstance(), inside));
  }

  @AfterEach
  void stop() {
    application.terminate();
    cluster.close();
  }

  private ClientSettings settings() {
    return ClientSettings.of(application.settings().config()).withContactPoints(member.address());
  }

  private <T> T get(CompletionStage<T> stage) {
    return time.get(stage);
  }

  @Test
  void aUserCanWriteAndRead() {
    try (var client = SampoClient.create(application, settings().withUser("root", "pw"))) {
      assertThat(get(client.put("a", "1")).getHeader().getRevision()).isEqualTo(2);
      assertThat(get(client.members()).getMembersCount()).isEqualTo(1);
    }
  }

  @Test
  void anInvalidTokenIsRenewed() {
    try (var client = SampoClient.create(application, settings().withUser("root", "pw"))) {
      get(client.put("a", "1"));
      get(
          auth.changePassword(
              AuthUserChangePasswordRequest.newBuilder().setName("root").setPassword("pw").build(),
              inside));
      assertThat(get(client.put("a", "2")).getHeader().getRevision()).isEqualTo(3);
      get(auth.disable(AuthDisableRequest.getDefaultInstance(), inside));
      assertThat(get(client.put("a", "3")).getHeader().getRevision()).isEqualTo(4);
    }
  }

  @Test
  void aWrongPasswordIsReported() {
    assertIsRejected(
        settings().withUser("root", "wrong"),
        EtcdError.AUTH_FAILED,
        "authentication failed, invalid user ID or password");
  }

  @Test
  void aClientWithoutUserIsRefused() {
    assertIsRejected(settings(), EtcdError.USER_EMPTY, "etcdserver: user name is empty");
  }

  private void assertIsRejected(ClientSettings settings, EtcdError error, String reason) {
    try (var client =
        SampoClient.create(application, settings.withTimeout(Duration.ofSeconds(1)))) {
      get(client.inner().route().search());
      var read = client.get("a");
      time.jump(Duration.ofSeconds(1));
      assertThatThrownBy(() -> get(read))
          .cause()
          .isInstanceOf(ClientException.NoMemberReachable.class)
          .hasMessageContaining(reason)
          .cause()
          .isInstanceOfSatisfying(
              EtcdException.class, cause -> assertThat(cause.error()).isEqualTo(error));
    }
  }

  /// The watch has no event after the change, as over gRPC.
  @Test
  void aWatchEndsWhenItsUserLosesThePermission() {
    var permission =
        Permission.newBuilder().setPermType(Permission.Type.READ).setKey(bytes("a")).build();
    get(auth.addRole(AuthRoleAddRequest.newBuilder().setName("reader").build(), inside));
    get(
        auth.grantPermission(
            AuthRoleGrantPermissionRequest.newBuilder()
                .setName("reader")
                .setPerm(permission)
                .build(),
            inside));
    get(
        auth.addUser(
            AuthUserAddRequest.newBuilder().setName("ann").setPassword("pw").build(), inside));
    get(
        auth.grantRole(
            AuthUserGrantRoleRequest.newBuilder().setUser("ann").setRole("reader").build(),
            inside));
    try (var client = SampoClient.create(application, settings().withUser("ann", "pw"))) {
      assertThatThrownBy(() -> get(client.watch("b").runWith(Sink.ignore(), application)))
          .hasCause(EtcdError.PERMISSION_DENIED.exception());
      var watched = client.watch("a").runWith(Sink.queue(1), application);
      get(watched.pull());
      var next = watched.pull().toCompletableFuture();
      get(
          auth.revokeRole(
              AuthUserRevokeRoleRequest.newBuilder().setName("ann").setRole("reader").build(),
              inside));
      assertThatThrownBy(
              () -> {
                for (var update = time.get(next, cluster::endPolls); update.isPresent(); ) {
                  update = time.get(watched.pull(), cluster::endPolls);
                }
              })
          .hasCause(EtcdError.PERMISSION_DENIED.exception());
    }
  }

  @Test
  void settingsDoNotShowThePassword() {
    assertThat(settings().withUser("root", "secret").toString()).doesNotContain("secret");
  }
}
