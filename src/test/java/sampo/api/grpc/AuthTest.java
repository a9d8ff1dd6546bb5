package sampo.api.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static sampo.api.grpc.AuthFixture.addUser;
import static sampo.api.grpc.AuthFixture.allow;
import static sampo.api.grpc.AuthFixture.get;
import static sampo.api.grpc.AuthFixture.grant;
import static sampo.api.grpc.AuthFixture.metadata;
import static sampo.api.grpc.AuthFixture.put;
import static sampo.api.grpc.AuthFixture.range;
import static sampo.api.grpc.AuthFixture.refused;
import static sampo.api.grpc.AuthFixture.user;
import static sampo.api.grpc.AuthFixture.utf8;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import sampo.etcd.authpb.Permission;
import sampo.etcd.etcdserverpb.AuthDisableRequest;
import sampo.etcd.etcdserverpb.AuthEnableRequest;
import sampo.etcd.etcdserverpb.AuthGrpc;
import sampo.etcd.etcdserverpb.AuthRoleAddRequest;
import sampo.etcd.etcdserverpb.AuthRoleDeleteRequest;
import sampo.etcd.etcdserverpb.AuthRoleGetRequest;
import sampo.etcd.etcdserverpb.AuthRoleListRequest;
import sampo.etcd.etcdserverpb.AuthRoleRevokePermissionRequest;
import sampo.etcd.etcdserverpb.AuthUserAddRequest;
import sampo.etcd.etcdserverpb.AuthUserChangePasswordRequest;
import sampo.etcd.etcdserverpb.AuthUserDeleteRequest;
import sampo.etcd.etcdserverpb.AuthUserGetRequest;
import sampo.etcd.etcdserverpb.AuthUserListRequest;
import sampo.etcd.etcdserverpb.AuthUserRevokeRoleRequest;
import sampo.etcd.etcdserverpb.ClusterGrpc;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.etcd.etcdserverpb.MemberListRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.StatusRequest;
import sampo.etcd.etcdserverpb.TxnRequest;

/// The Auth service, and the permissions that the other services check, over a real socket.
final class AuthTest {

  private static final String DENIED = "PERMISSION_DENIED: etcdserver: permission denied";
  private static final String NO_USER = "INVALID_ARGUMENT: etcdserver: user name is empty";

  private final AuthFixture auth = new AuthFixture();
  private final AuthGrpc.AuthBlockingStub anonymous = auth.anonymous;

  @AfterEach
  void close() {
    auth.close();
  }

  @Test
  void theAuthRevisionIsAMetric() {
    assertThat(auth.port.scrape()).contains("etcd_debugging_auth_revision 1\n");
    addUser(anonymous, "root");
    grant(anonymous, "root", "root");
    assertThat(auth.port.scrape())
        .contains("# TYPE etcd_debugging_auth_revision gauge\n")
        .contains("etcd_debugging_auth_revision %d\n".formatted(auth.status().getAuthRevision()))
        .doesNotContain("etcd_debugging_auth_revision 1\n");
  }

  // -- enabling and authentication

  @Test
  void enablingAuthNeedsUserRootWithRoleRoot() {
    refused(
        () -> anonymous.authEnable(AuthEnableRequest.getDefaultInstance()),
        "FAILED_PRECONDITION: etcdserver: root user does not exist");
    addUser(anonymous, "root");
    refused(
        () -> anonymous.authEnable(AuthEnableRequest.getDefaultInstance()),
        "FAILED_PRECONDITION: etcdserver: root user does not have root role");
    grant(anonymous, "root", "root");
    anonymous.authEnable(AuthEnableRequest.getDefaultInstance());
    refused(() -> anonymous.authEnable(AuthEnableRequest.getDefaultInstance()), NO_USER);
    var root = auth.client(auth.token("root", "root"));
    assertThat(root.authEnable(AuthEnableRequest.getDefaultInstance()).getHeader().getMemberId())
        .isEqualTo(auth.port.member().context().memberId());
  }

  @Test
  void everyChangeExceptEnablingIncrementsTheAuthRevision() {
    assertThat(auth.status().getAuthRevision()).isEqualTo(1);
    var root = auth.enable();
    assertThat(auth.status().getAuthRevision()).isEqualTo(3);
    assertThat(auth.status().getEnabled()).isTrue();
    root.authDisable(AuthDisableRequest.getDefaultInstance());
    assertThat(auth.status().getAuthRevision()).isEqualTo(4);
    assertThat(auth.status().getEnabled()).isFalse();
    anonymous.authDisable(AuthDisableRequest.getDefaultInstance());
    assertThat(auth.status().getAuthRevision()).isEqualTo(4);
    assertThat(auth.status().getHeader().getRevision()).isEqualTo(1);
  }

  @Test
  void noTokensAreIssuedWhileAuthIsDisabled() {
    refused(
        () -> auth.token("root", "root"),
        "FAILED_PRECONDITION: etcdserver: authentication is not enabled");
  }

  @Test
  void aWrongPasswordAndAnUnknownUserGiveTheSameError() {
    auth.enable();
    var failed = "INVALID_ARGUMENT: etcdserver: authentication failed, invalid user ID or password";
    refused(() -> auth.token("root", "wrong"), failed);
    refused(() -> auth.token("nobody", "root"), failed);
    assertThat(auth.token("root", "root")).matches("[a-zA-Z]{16}\\.\\d+");
  }

  @Test
  void aUserWithoutPasswordCannotAuthenticateWithOne() {
    var root = auth.enable();
    root.userAdd(
        AuthUserAddRequest.newBuilder()
            .setName("machine")
            .setOptions(sampo.etcd.authpb.UserAddOptions.newBuilder().setNoPassword(true))
            .build());
    refused(
        () -> auth.token("machine", ""),
        "UNKNOWN: auth: authentication failed, password was given for no password user");
  }

  @Test
  void passwordsOverTheLimitOfBcryptAreRefused() {
    refused(
        () ->
            anonymous.userAdd(
                AuthUserAddRequest.newBuilder().setName("u").setPassword("p".repeat(73)).build()),
        "UNKNOWN: bcrypt: password length exceeds 72 bytes");
  }

  /// bcrypt itself ignores all bytes after the 72nd.
  @Test
  void anExtensionOfTheLongestPasswordIsWrong() {
    var longest = "p".repeat(72);
    anonymous.userAdd(AuthUserAddRequest.newBuilder().setName("u").setPassword(longest).build());
    auth.enable();
    assertThat(auth.token("u", longest)).isNotEmpty();
    refused(
        () -> auth.token("u", longest + "x"),
        "INVALID_ARGUMENT: etcdserver: authentication failed, invalid user ID or password");
  }

  // -- permissions

  @Test
  void requestsWithoutAValidTokenAreRefused() {
    auth.enable();
    refused(() -> auth.kv(null).put(put("a")), NO_USER);
    refused(() -> auth.kv(null).range(get("a")), NO_USER);
    refused(() -> auth.kv(null).txn(TxnRequest.getDefaultInstance()), NO_USER);
    refused(
        () -> auth.kv(null).compact(CompactionRequest.newBuilder().setRevision(1).build()),
        NO_USER);
    refused(() -> anonymous.userList(AuthUserListRequest.getDefaultInstance()), NO_USER);
    refused(
        () ->
            MaintenanceGrpc.newBlockingStub(auth.port.channel())
                .status(StatusRequest.getDefaultInstance()),
        NO_USER);
    refused(
        () ->
            ClusterGrpc.newBlockingStub(auth.port.channel())
                .memberList(MemberListRequest.getDefaultInstance()),
        NO_USER);
    assertThat(auth.status().getEnabled()).isTrue();
    refused(
        () -> auth.kv("nonsense").put(put("a")), "UNAUTHENTICATED: etcdserver: invalid auth token");
    refused(
        () -> auth.kv("abcdefghijklmnop.99999").range(get("a")),
        "UNAUTHENTICATED: etcdserver: invalid auth token");
  }

  @Test
  void rootMayDoEverything() {
    auth.enable();
    var token = auth.token("root", "root");
    assertThat(auth.kv(token).put(put("a")).getHeader().getRevision()).isEqualTo(2);
    assertThat(auth.kv(token).range(get("a")).getCount()).isEqualTo(1);
    auth.kv(token).compact(CompactionRequest.newBuilder().setRevision(2).build());
    var bearer = metadata("authorization", "Bearer " + token);
    assertThat(KVGrpc.newBlockingStub(auth.port.channel()).withInterceptors(bearer).range(get("a")))
        .isNotNull();
  }

  @Test
  void aUserMayDoWhatItsRolesAllow() {
    var root = auth.enable();
    allow(root, "alice", Permission.Type.READWRITE, "a", "b");
    var alice = auth.token("alice", "alice");
    auth.kv(alice).put(put("a1"));
    assertThat(auth.kv(alice).range(range("a", "b")).getCount()).isEqualTo(1);
    refused(() -> auth.kv(alice).put(put("b")), DENIED);
    refused(() -> auth.kv(alice).range(range("a", "c")), DENIED);
    refused(() -> auth.kv(alice).range(range("a", "\0")), DENIED);
    refused(
        () -> auth.kv(alice).range(range("a", "c").toBuilder().setSerializable(true).build()),
        DENIED);
    refused(
        () -> auth.kv(alice).deleteRange(DeleteRangeRequest.newBuilder().setKey(utf8("c")).build()),
        DENIED);
    refused(
        () -> auth.kv(alice).compact(CompactionRequest.newBuilder().setRevision(2).build()),
        DENIED);
    assertThat(
            MaintenanceGrpc.newBlockingStub(auth.port.channel())
                .withInterceptors(metadata("token", alice))
                .status(StatusRequest.getDefaultInstance())
                .getVersion())
        .isNotEmpty();
  }

  @Test
  void aTransactionNeedsThePermissionsOfAllItsOperations() {
    var root = auth.enable();
    allow(root, "alice", Permission.Type.WRITE, "a", "b");
    var alice = auth.token("alice", "alice");
    var write = RequestOp.newBuilder().setRequestPut(put("a")).build();
    auth.kv(alice).txn(TxnRequest.newBuilder().addSuccess(write).build());
    var denied = RequestOp.newBuilder().setRequestPut(put("z")).build();
    refused(() -> auth.kv(alice).txn(TxnRequest.newBuilder().addFailure(denied).build()), DENIED);
    var nested =
        RequestOp.newBuilder().setRequestTxn(TxnRequest.newBuilder().addFailure(denied)).build();
    refused(() -> auth.kv(alice).txn(TxnRequest.newBuilder().addSuccess(nested).build()), DENIED);
    var reading =
        RequestOp.newBuilder().setRequestPut(put("a").toBuilder().setPrevKv(true)).build();
    refused(() -> auth.kv(alice).txn(TxnRequest.newBuilder().addSuccess(reading).build()), DENIED);
  }

  @Test
  void onlyRootAdministersButUsersSeeThemselves() {
    var root = auth.enable();
    allow(root, "alice", Permission.Type.READ, "a", "");
    root.userAdd(user("bob"));
    var alice = auth.client(auth.token("alice", "alice"));
    refused(() -> alice.userAdd(user("eve")), DENIED);
    refused(() -> alice.userList(AuthUserListRequest.getDefaultInstance()), DENIED);
    refused(() -> alice.roleList(AuthRoleListRequest.getDefaultInstance()), DENIED);
    refused(() -> alice.userGet(AuthUserGetRequest.newBuilder().setName("bob").build()), DENIED);
    refused(() -> alice.authDisable(AuthDisableRequest.getDefaultInstance()), DENIED);
    assertThat(
            alice.userGet(AuthUserGetRequest.newBuilder().setName("alice").build()).getRolesList())
        .containsExactly("of-alice");
    assertThat(
            alice
                .roleGet(AuthRoleGetRequest.newBuilder().setRole("of-alice").build())
                .getPermList())
        .hasSize(1);
    refused(() -> alice.roleGet(AuthRoleGetRequest.newBuilder().setRole("root").build()), DENIED);
    assertThat(root.userList(AuthUserListRequest.getDefaultInstance()).getUsersList())
        .containsExactly("alice", "bob", "root");
    assertThat(root.roleList(AuthRoleListRequest.getDefaultInstance()).getRolesList())
        .containsExactly("of-alice");
  }

  // -- changes of users and roles

  @Test
  void rootCannotBeDeletedWhileAuthIsEnabled() {
    var root = auth.enable();
    var refusal = "INVALID_ARGUMENT: etcdserver: invalid auth management";
    refused(
        () -> root.userDelete(AuthUserDeleteRequest.newBuilder().setName("root").build()), refusal);
    refused(
        () -> root.roleDelete(AuthRoleDeleteRequest.newBuilder().setRole("root").build()), refusal);
    refused(
        () ->
            root.userRevokeRole(
                AuthUserRevokeRoleRequest.newBuilder().setName("root").setRole("root").build()),
        refusal);
    root.authDisable(AuthDisableRequest.getDefaultInstance());
    anonymous.userDelete(AuthUserDeleteRequest.newBuilder().setName("root").build());
  }

  /// Since etcd 3.5. An operator can lock a user out in this way, and nobody can log in by mistake.
  @Test
  void nobodyCanAuthenticateAfterAChangeToAnEmptyPassword() {
    var root = auth.enable();
    allow(root, "alice", Permission.Type.READ, "a", "");
    root.userChangePassword(AuthUserChangePasswordRequest.newBuilder().setName("alice").build());
    refused(
        () -> auth.token("alice", ""),
        "INVALID_ARGUMENT: etcdserver: authentication failed, invalid user ID or password");
  }

  @Test
  void tokensEndWithAPasswordChangeAndWithTheirUser() {
    var root = auth.enable();
    allow(root, "alice", Permission.Type.READWRITE, "a", "");
    var alice = auth.token("alice", "alice");
    auth.kv(alice).put(put("a"));
    root.userChangePassword(
        AuthUserChangePasswordRequest.newBuilder().setName("alice").setPassword("new").build());
    refused(() -> auth.kv(alice).put(put("a")), "UNAUTHENTICATED: etcdserver: invalid auth token");
    refused(
        () -> auth.token("alice", "alice"),
        "INVALID_ARGUMENT: etcdserver: authentication failed, invalid user ID or password");
    var again = auth.token("alice", "new");
    root.userDelete(AuthUserDeleteRequest.newBuilder().setName("alice").build());
    refused(() -> auth.kv(again).put(put("a")), "UNAUTHENTICATED: etcdserver: invalid auth token");
  }

  @Test
  void revokedPermissionsEndImmediately() {
    var root = auth.enable();
    allow(root, "alice", Permission.Type.READ, "a", "b");
    auth.kv(auth.token("root", "root")).put(put("a"));
    var alice = auth.token("alice", "alice");
    assertThat(auth.kv(alice).range(get("a")).getCount()).isEqualTo(1);
    var revocation = AuthRoleRevokePermissionRequest.newBuilder().setRole("of-alice");
    refused(
        () -> root.roleRevokePermission(revocation.setKey(utf8("a")).build()),
        "FAILED_PRECONDITION: etcdserver: permission is not granted to the role");
    root.roleRevokePermission(revocation.setRangeEnd(utf8("b")).build());
    refused(() -> auth.kv(alice).range(get("a")), DENIED);
    refused(() -> auth.kv(alice).range(get("a").toBuilder().setSerializable(true).build()), DENIED);
  }

  @Test
  void aDeletedRoleIsRemovedFromItsUsers() {
    var root = auth.enable();
    allow(root, "alice", Permission.Type.READ, "a", "b");
    root.roleDelete(AuthRoleDeleteRequest.newBuilder().setRole("of-alice").build());
    assertThat(
            root.userGet(AuthUserGetRequest.newBuilder().setName("alice").build()).getRolesList())
        .isEmpty();
    refused(
        () -> root.roleGet(AuthRoleGetRequest.newBuilder().setRole("of-alice").build()),
        "FAILED_PRECONDITION: etcdserver: role name not found");
  }

  @Test
  void theRoleRootReadsAndWritesEverything() {
    anonymous.roleAdd(AuthRoleAddRequest.newBuilder().setName("root").build());
    var everything =
        Permission.newBuilder().setPermType(Permission.Type.READWRITE).setRangeEnd(utf8("\0"));
    assertThat(
            anonymous
                .roleGet(AuthRoleGetRequest.newBuilder().setRole("root").build())
                .getPermList())
        .containsExactly(everything.build());
  }
}
