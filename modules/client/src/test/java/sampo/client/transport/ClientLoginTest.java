package sampo.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import sampo.api.ask.AskProtocol;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.AuthenticateRequest;
import sampo.etcd.etcdserverpb.AuthenticateResponse;
import sampo.fixture.ManualTime;

/// The answers with which the versions of etcd demand another token.
final class ClientLoginTest {

  private static final AskProtocol.Answer DONE = new AskProtocol.Done(ByteString.EMPTY);
  private static final AskProtocol.Answer DENIED =
      new AskProtocol.Refused(EtcdError.PERMISSION_DENIED);
  private static final AskProtocol.Answer OLD =
      new AskProtocol.Refused(EtcdError.AUTH_OLD_REVISION);

  private final ManualTime time = new ManualTime();
  private final ClientLogin login =
      new ClientLogin(
          AuthenticateRequest.newBuilder().setName("ann").setPassword("pw").build(), time);
  private final List<String> tokens = new ArrayList<>();
  private int given;

  /// A member that accepts the last token only.
  private CompletionStage<AskProtocol.Answer> asked(
      @Nullable String token, AskProtocol.Answer refusal) {
    tokens.add(String.valueOf(token));
    return CompletableFuture.completedStage(
        token != null && token.equals("token" + given) ? DONE : refusal);
  }

  private CompletionStage<AskProtocol.Answer> authenticated() {
    var token = AuthenticateResponse.newBuilder().setToken("token" + ++given).build();
    return CompletableFuture.completedStage(new AskProtocol.Done(token.toByteString()));
  }

  private AskProtocol.Answer ask(AskProtocol.Kind kind, AskProtocol.Answer refusal) {
    return login
        .ask(kind, token -> asked(token, refusal), who -> authenticated())
        .toCompletableFuture()
        .join();
  }

  /// etcd before 3.4.22 and 3.5.6 tells a watch with an old token that it has no permission.
  @Test
  void aWatchThatIsDeniedTriesANewToken() {
    assertThat(ask(AskProtocol.Kind.WATCH, DENIED)).isEqualTo(DONE);
    given = 7; // the member has restarted and does not know the token any more
    assertThat(ask(AskProtocol.Kind.WATCH, DENIED)).isEqualTo(DONE);
    assertThat(tokens).containsExactly("null", "token1", "token1", "token8");
  }

  @Test
  void aLostConnectionRenewsTheTokenOnceAndNoRequestWaitsForThat() {
    assertThat(ask(AskProtocol.Kind.PUT, OLD)).isEqualTo(DONE);
    login.connectionLost();
    var slowLogin = new CompletableFuture<AskProtocol.Answer>();
    var answer = login.ask(AskProtocol.Kind.PUT, token -> asked(token, OLD), who -> slowLogin);
    assertThat(answer).isCompletedWithValue(DONE);
    slowLogin.complete(new AskProtocol.Refused(EtcdError.NO_LEADER));
    time.advance(Duration.ofMillis(100));
    ask(AskProtocol.Kind.PUT, OLD);
    ask(AskProtocol.Kind.PUT, OLD);
    assertThat(tokens).containsExactly("null", "token1", "token1", "token2", "token2");
  }

  private CompletionStage<AskProtocol.Answer> put(CompletionStage<AskProtocol.Answer> response) {
    return login.ask(AskProtocol.Kind.PUT, token -> asked(token, OLD), who -> response);
  }

  @Test
  void aLoginInTheBackgroundIsRetriedWithABoundedBackoffUntilOneSucceeds() {
    ask(AskProtocol.Kind.PUT, OLD);
    assertThat(failedLoginsWithin(8000)).containsExactly(0, 100, 300, 700, 1500, 3100, 5100, 7100);
    time.advance(Duration.ofSeconds(2));
    ask(AskProtocol.Kind.PUT, OLD);
    assertThat(failedLoginsWithin(400)).containsExactly(0, 100, 300);
  }

  /// Loses the connection, sends a request every 50 ms, and returns the times of the logins.
  private List<Integer> failedLoginsWithin(int millis) {
    var logins = new ArrayList<Integer>();
    login.connectionLost();
    for (int passed = 0; passed < millis; passed += 50) {
      int now = passed;
      var answer =
          login.ask(
              AskProtocol.Kind.PUT,
              token -> asked(token, OLD),
              who -> {
                logins.add(now);
                return CompletableFuture.failedStage(new IllegalStateException());
              });
      assertThat(answer).isCompletedWithValue(DONE);
      time.advance(Duration.ofMillis(50));
    }
    return logins;
  }

  @Test
  void timeoutsAtAMemberThatServesOtherRequestsCauseNoLogin() {
    ask(AskProtocol.Kind.PUT, OLD);
    for (int second = 0; second < 10; second++) {
      time.advance(Duration.ofSeconds(1));
      login.noResponse();
      ask(AskProtocol.Kind.PUT, OLD);
    }
    assertThat(given).isEqualTo(1);
  }

  /// A member may renew a lease without reading the token.
  @Test
  void timeoutsCauseALoginIfOnlyRenewalsAreServed() {
    ask(AskProtocol.Kind.PUT, OLD);
    time.advance(Duration.ofSeconds(2));
    ask(AskProtocol.Kind.LEASE_KEEP_ALIVE, OLD);
    login.noResponse();
    ask(AskProtocol.Kind.PUT, OLD);
    assertThat(given).isEqualTo(2);
  }

  @Test
  void aDemandedLoginDoesNotWaitForTheBackoff() {
    ask(AskProtocol.Kind.PUT, OLD);
    assertThat(failedLoginsWithin(50)).containsExactly(0);
    given = 7;
    assertThat(ask(AskProtocol.Kind.PUT, OLD)).isEqualTo(DONE);
  }

  @Test
  void concurrentRequestsShareOneLoginAndItsRejection() {
    var slowLogin = new CompletableFuture<AskProtocol.Answer>();
    var first = put(slowLogin);
    var second = put(new CompletableFuture<>());
    var rejection = new AskProtocol.Refused(EtcdError.AUTH_FAILED);
    slowLogin.complete(rejection);
    assertThat(first).isCompletedWithValue(rejection);
    assertThat(second).isCompletedWithValue(rejection);
    assertThat(ask(AskProtocol.Kind.PUT, OLD)).isEqualTo(DONE);
  }

  @Test
  void aLateRejectionOfAReplacedTokenNeedsNoLogin() {
    var late = new CompletableFuture<AskProtocol.Answer>();
    var answer =
        login.ask(
            AskProtocol.Kind.PUT,
            token -> token == null ? late : asked(token, OLD),
            who -> authenticated());
    ask(AskProtocol.Kind.PUT, OLD);
    late.complete(OLD);
    assertThat(answer).isCompletedWithValue(DONE);
    assertThat(given).isEqualTo(1);
  }

  @Test
  void aRequestWhoseLoginGetsNoResponseWasNotSent() {
    assertThat(put(CompletableFuture.failedStage(new IllegalStateException())))
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(MemberConnection.NotSent.class);
  }

  @Test
  void theTokenIsDroppedWhenAuthenticationIsDisabled() {
    ask(AskProtocol.Kind.PUT, OLD);
    var disabled = new AskProtocol.Refused(EtcdError.AUTH_NOT_ENABLED);
    var answer =
        login.ask(
            AskProtocol.Kind.PUT,
            token -> CompletableFuture.completedStage(token == null ? DONE : OLD),
            who -> CompletableFuture.completedStage(disabled));
    assertThat(answer).isCompletedWithValue(DONE);
  }

  @Test
  void aUserWithoutPermissionIsTold() {
    var answer =
        login.ask(
            AskProtocol.Kind.WATCH,
            token -> CompletableFuture.completedStage(DENIED),
            who -> authenticated());
    assertThat(answer.toCompletableFuture()).isCompletedWithValue(DENIED);
    assertThat(given).isEqualTo(1);
    assertThat(ask(AskProtocol.Kind.RANGE, DENIED)).isEqualTo(DONE);
    given = 7;
    assertThat(ask(AskProtocol.Kind.RANGE, DENIED)).as("only a watch").isEqualTo(DENIED);
  }

  /// An administrator adds some users, and each one makes the tokens before it invalid.
  @Test
  void changesOfUsersInARowAreOvercome() {
    var refusals = new ArrayList<>(List.of(OLD, OLD, OLD));
    for (var some : List.of(login, new ClientLogin(null, time))) {
      var left = new ArrayList<>(refusals);
      var answer =
          some.ask(
              AskProtocol.Kind.PUT,
              token -> CompletableFuture.completedStage(left.isEmpty() ? DONE : left.removeFirst()),
              who -> authenticated());
      assertThat(answer.toCompletableFuture()).isCompletedWithValue(DONE);
    }
  }
}
