package sampo.service;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static sampo.etcd.authpb.Permission.Type.READ;
import static sampo.etcd.authpb.Permission.Type.READWRITE;
import static sampo.etcd.authpb.Permission.Type.WRITE;
import static sampo.service.SecuredMember.INSIDE;
import static sampo.service.SecuredMember.login;
import static sampo.service.SecuredMember.permission;
import static sampo.service.SecuredMember.secure;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import sampo.etcd.EtcdError;
import sampo.etcd.authpb.Permission;
import sampo.etcd.etcdserverpb.AuthRoleAddRequest;
import sampo.etcd.etcdserverpb.AuthRoleGetRequest;
import sampo.etcd.etcdserverpb.AuthRoleGrantPermissionRequest;
import sampo.etcd.etcdserverpb.AuthRoleRevokePermissionRequest;
import sampo.etcd.etcdserverpb.AuthUserChangePasswordRequest;
import sampo.etcd.etcdserverpb.AuthUserRevokeRoleRequest;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseKeepAliveRequest;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.SnapshotRequest;
import sampo.fixture.JvmMember;
import sampo.service.request.Caller;
import sampo.service.request.RequestListener;
import sampo.service.request.ResponseStream;

/// A permission that was revoked or narrowed is gone: from the role, from streams that are still
/// open, and from requests at a member that has not applied the change yet.
final class RevokedPermissionTest {

  private static final String DENIED = EtcdError.PERMISSION_DENIED.text();
  private static final long LEASE = 7;

  private final JvmMember member = JvmMember.start();
  private final ExecutorService connection = Executors.newSingleThreadExecutor();

  @AfterEach
  void close() {
    connection.shutdown();
    member.close();
  }

  private Caller as(String user) {
    return new Caller(connection, login(member, user));
  }

  private void grant(Permission permission) {
    var grant = AuthRoleGrantPermissionRequest.newBuilder().setName("app").setPerm(permission);
    member.auth().grantPermission(grant.build(), as("admin")).join();
  }

  private CompletableFuture<?> revoke(String key, String end) {
    var revoke =
        AuthRoleRevokePermissionRequest.newBuilder()
            .setRole("app")
            .setKey(copyFromUtf8(key))
            .setRangeEnd(copyFromUtf8(end));
    return member.auth().revokePermission(revoke.build(), as("admin"));
  }

  private List<Permission> permissions() {
    var get = AuthRoleGetRequest.newBuilder().setRole("app").build();
    return member.auth().getRole(get, INSIDE).join().getPermList();
  }

  // -- roles

  @Test
  void aGrantNarrowsItsRangeAlthoughAnotherOneHasTheSameKey() {
    secure(member, permission(READ, "a", ""), permission(READWRITE, "a", "c"));

    grant(permission(READ, "a", "c"));

    assertThat(permissions())
        .containsExactly(permission(READ, "a", ""), permission(READ, "a", "c"));
  }

  /// etcd stores such roles, and backups bring them here.
  private void restoreARoleThatListsARangeThreeTimes() {
    secure(
        member,
        permission(READ, "a", ""),
        permission(READ, "a", "c"),
        permission(READWRITE, "a", "c"),
        permission(WRITE, "a", "c"));
  }

  @Test
  void aRevocationRemovesEveryDuplicateOfItsRange() {
    restoreARoleThatListsARangeThreeTimes();

    revoke("a", "c").join();

    assertThat(permissions()).containsExactly(permission(READ, "a", ""));
  }

  @Test
  void aGrantReplacesEveryDuplicateOfItsRange() {
    restoreARoleThatListsARangeThreeTimes();

    grant(permission(READ, "a", "c"));

    assertThat(permissions())
        .containsExactly(permission(READ, "a", ""), permission(READ, "a", "c"));
  }

  @Test
  void duplicatesStayIfTheCallerIsNoAdministrator() {
    restoreARoleThatListsARangeThreeTimes();
    var grant =
        AuthRoleGrantPermissionRequest.newBuilder()
            .setName("app")
            .setPerm(permission(READ, "a", "c"));

    assertThatThrownBy(member.auth().grantPermission(grant.build(), as("ann"))::join)
        .hasRootCauseMessage(DENIED);
    assertThat(permissions()).hasSize(4);
  }

  // -- leases

  private CompletableFuture<?> attach(String key) {
    return member
        .kv()
        .put(PutRequest.newBuilder().setKey(copyFromUtf8(key)).setLease(LEASE).build());
  }

  private CompletableFuture<?> renew() {
    var request = LeaseKeepAliveRequest.newBuilder().setID(LEASE).build();
    return member.leases().keepAliveOnce(request, as("ann"));
  }

  /// `ann` has a lease and may renew it. Then the member falls behind the log.
  private void lagWithALease() {
    secure(member, permission(READWRITE, "a", ""));
    var grant = LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(600).build();
    member.leases().grant(grant, as("ann")).join();
    attach("a").join();
    renew().join();
    member.fallSilent();
  }

  @Test
  void aRenewalIsCheckedAgainstAKeyThatIsNotAppliedYet() {
    lagWithALease();
    var _ = attach("foreign");
    var renewal = renew();
    member.goOn();

    assertThatThrownBy(renewal::join).hasRootCauseMessage(DENIED);
  }

  @Test
  void aRenewalIsCheckedAgainstARevocationThatIsNotAppliedYet() {
    lagWithALease();
    var _ = revoke("a", "");
    var renewal = renew();
    member.goOn();

    assertThatThrownBy(renewal::join).hasRootCauseMessage(DENIED);
  }

  @Test
  void theKeysOfALeaseAreCheckedAsTheyAreReturned() {
    lagWithALease();
    var _ = attach("foreign");
    var request = LeaseTimeToLiveRequest.newBuilder().setID(LEASE).setKeys(true).build();
    var keys = member.leases().timeToLive(request, as("ann"));
    await("the put, then the lessor's read").until(() -> member.heldMessages() == 2);
    member.goOn();

    assertThatThrownBy(keys::join).hasRootCauseMessage(DENIED);
  }

  // -- streams

  /// Stores several chunks of data that `ann` may read.
  private void fill() {
    secure(member, permission(READ, "a", "c"));
    var value = ByteString.copyFrom(new byte[100_000]);
    for (int i = 0; i < 50; i++) {
      var put = PutRequest.newBuilder().setKey(copyFromUtf8("b" + i)).setValue(value);
      member.kv().put(put.build()).join();
    }
  }

  private PausedClient<?, ?> rangeStream() {
    fill();
    var range = RangeRequest.newBuilder().setKey(copyFromUtf8("a")).setRangeEnd(copyFromUtf8("c"));
    return new PausedClient<>(member.kv()::rangeStream, as("ann"), range.build());
  }

  private PausedClient<?, ?> backup() {
    fill();
    return new PausedClient<>(
        member.maintenance()::snapshot, as("admin"), SnapshotRequest.getDefaultInstance());
  }

  @Test
  void aRangeStreamEndsWithThePermission() {
    var client = rangeStream();
    revoke("a", "c").join();

    assertThatThrownBy(client::readToTheEnd).hasRootCauseMessage(DENIED);
  }

  @Test
  void aRangeStreamEndsWithThePassword() {
    var client = rangeStream();
    var change = AuthUserChangePasswordRequest.newBuilder().setName("ann").setPassword("new");
    member.auth().changePassword(change.build(), INSIDE).join();

    assertThatThrownBy(client::readToTheEnd).hasRootCauseMessage(EtcdError.USER_EMPTY.text());
  }

  @Test
  void aBackupEndsWithTheRoleRoot() {
    var client = backup();
    var revoke = AuthUserRevokeRoleRequest.newBuilder().setName("admin").setRole("root");
    member.auth().revokeRole(revoke.build(), INSIDE).join();

    assertThatThrownBy(client::readToTheEnd).hasRootCauseMessage(DENIED);
  }

  @Test
  void streamsSurviveOtherChangesAndTheExpiryOfTheirTokens() {
    var clients = List.of(rangeStream(), backup());
    member.auth().addRole(AuthRoleAddRequest.newBuilder().setName("other").build(), INSIDE).join();
    member.authStore().tokens().clear();

    clients.forEach(PausedClient::readToTheEnd);
  }

  /// A client that has received its first response and reads no further one until it is told to.
  private final class PausedClient<Q, R> implements ResponseStream<R> {
    private final RequestListener<Q> call;
    private final CompletableFuture<Void> begun = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile boolean reading;

    PausedClient(
        BiFunction<ResponseStream<R>, Caller, RequestListener<Q>> rpc, Caller caller, Q request) {
      call = rpc.apply(this, caller);
      connection.execute(() -> call.next(request));
      begun.join();
      // The task that has sent the first response also finds that this client is not ready.
      CompletableFuture.runAsync(() -> {}, connection).join();
    }

    void readToTheEnd() {
      reading = true;
      connection.execute(call::ready);
      ended.join();
    }

    @Override
    public boolean isReady() {
      return reading;
    }

    @Override
    public void send(R response) {
      begun.complete(null);
    }

    @Override
    public void pull() {}

    @Override
    public void end() {
      ended.complete(null);
    }

    @Override
    public void fail(Throwable why) {
      begun.completeExceptionally(why);
      ended.completeExceptionally(why);
    }
  }
}
