package sampo.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static sampo.service.SecuredMember.permission;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import sampo.etcd.EtcdError;
import sampo.etcd.authpb.Permission;
import sampo.etcd.authpb.Role;
import sampo.etcd.authpb.User;
import sampo.etcd.etcdserverpb.AuthenticateResponse;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.service.request.Caller;
import sampo.service.request.Permissions;
import sampo.state.auth.AuthState;
import sampo.state.auth.AuthStore;

/// When a stale login is possible, and when its token ends. Time is virtual.
final class StaleLoginsTest {

  private static final Duration ELECTION = Duration.ofSeconds(1);
  private static final User ANN = user("hash", "root");

  private final AuthStore store = AuthStore.fresh();
  private final Permissions permissions = new Permissions(store, store.tokens());
  private final CompletableFuture<AuthenticateResponse> ordinary = new CompletableFuture<>();
  private boolean hasLeader;
  private long now;
  private final StaleLogins logins =
      new StaleLogins(permissions, () -> hasLeader, ELECTION, ResponseHeader::getDefaultInstance);

  private static User user(String hash, String... roles) {
    return User.newBuilder()
        .setName("ann")
        .setPassword(ByteString.copyFromUtf8(hash))
        .addAllRoles(List.of(roles))
        .build();
  }

  private static AuthState state(User... users) {
    return AuthState.of(true, 5, List.of(users), List.of());
  }

  @BeforeEach
  void loseLeader() {
    store.replace(state(ANN));
    pass(Duration.ZERO);
  }

  private void pass(Duration time) {
    now += time.toNanos();
    logins.tick(now);
  }

  private CompletableFuture<AuthenticateResponse> login(CompletableFuture<Boolean> isRight) {
    return logins.login("ann", _ -> isRight, () -> ordinary);
  }

  private CompletableFuture<AuthenticateResponse> login() {
    return login(CompletableFuture.completedFuture(true));
  }

  private static Caller caller(CompletableFuture<AuthenticateResponse> login) {
    return new Caller(Runnable::run, new Caller.Credentials(login.resultNow().getToken(), null));
  }

  private Caller inOutage() {
    pass(ELECTION);
    var ann = caller(login());
    assertThat(permissions.userOf(ann)).isEqualTo("ann");
    return ann;
  }

  private void assertEnded(Caller caller) {
    assertThatThrownBy(() -> permissions.of(caller))
        .hasMessage(EtcdError.INVALID_AUTH_TOKEN.text());
  }

  @Test
  void anOrdinaryElectionLeavesTheLoginOrdinary() {
    var login = login();
    pass(ELECTION.minusMillis(1));
    hasLeader = true;
    pass(Duration.ofHours(1));
    assertThat(login).isNotDone();
    ordinary.complete(AuthenticateResponse.newBuilder().setToken("usual").build());
    assertThat(login.resultNow().getToken()).isEqualTo("usual");
  }

  @Test
  void aLoginThatWaitsWhenTheOutageBeginsBecomesStale() {
    hasLeader = true;
    pass(ELECTION);
    var login = login();
    hasLeader = false;
    pass(ELECTION);
    assertThat(login).isNotDone();
    pass(ELECTION);
    assertThat(permissions.userOf(caller(login))).isEqualTo("ann");
  }

  @Test
  void aTokenEndsWithItsOutageAndIsNotValidInTheNext() {
    var ann = inOutage();
    hasLeader = true;
    assertEnded(ann);
    pass(ELECTION);
    hasLeader = false;
    pass(ELECTION);
    var _ = inOutage();
    assertEnded(ann);
  }

  @Test
  void aTokenEndsAfterItsTtlHoweverOftenItIsUsed() {
    var ann = inOutage();
    pass(StaleLogins.TOKEN_TTL.minusSeconds(1));
    assertThat(permissions.userOf(ann)).isEqualTo("ann");
    pass(Duration.ofSeconds(1));
    assertEnded(ann);
  }

  static Stream<AuthState> changes() {
    return Stream.of(state(user("other hash", "root")), state(user("hash")), state());
  }

  @ParameterizedTest
  @MethodSource("changes")
  void anAppliedChangeOfTheUserEndsTheTokenAndItsBackup(AuthState changed) {
    var ann = inOutage();
    var nextChunk = permissions.admitStream(ann, check -> check.allowingStale().requireRoot());
    var checking = new CompletableFuture<Boolean>();
    var concurrent = login(checking);
    store.replace(changed);
    checking.complete(true);
    assertEnded(ann);
    assertEnded(caller(concurrent));
    assertThatThrownBy(nextChunk::run).hasMessageStartingWith("etcdserver: ");
  }

  @Test
  void aBackupThatHasBegunOutlastsTheOutage() {
    var nextChunk =
        permissions.admitStream(inOutage(), check -> check.allowingStale().requireRoot());
    hasLeader = true;
    pass(ELECTION);
    nextChunk.run();
  }

  @Test
  void theLimitOfPasswordChecksHolds() {
    pass(ELECTION);
    var rejected = EtcdError.TOO_MANY_REQUESTS.exception();
    assertThat(login(CompletableFuture.failedFuture(rejected)).exceptionNow()).isSameAs(rejected);
  }

  @ParameterizedTest
  @CsvSource({
    "READ, sampo:monitor, '', true",
    "READWRITE, sampo:monitor, '', true",
    "WRITE, sampo:monitor, '', false",
    "READWRITE, sampo:monitor, sampo:monitos, false",
    "READWRITE, sampo:, sampo;, false",
    "READWRITE, a, z, false",
    "READ, sampo:monitors, '', false"
  })
  void onlyThePermissionForExactlyThatKeyAllowsMonitoring(
      Permission.Type type, String key, String end, boolean allowed) {
    var role = Role.newBuilder().setName("r").addKeyPermission(permission(type, key, end)).build();
    store.replace(AuthState.of(true, 5, List.of(user("hash", "r")), List.of(role)));
    pass(ELECTION);
    assertThat(login().isCompletedExceptionally()).isNotEqualTo(allowed);
  }
}
