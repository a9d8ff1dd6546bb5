package sampo.client.transport;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import sampo.api.ask.AskProtocol;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.AuthenticateRequest;
import sampo.etcd.etcdserverpb.AuthenticateResponse;
import sampo.net.AuthToken;
import sampo.util.DoublingBackoff;
import sampo.util.threads.Failures;
import sampo.util.time.Time;

/// The auth token of a client. Thread-safe.
///
/// The client sends requests without a token until a member demands one. It then authenticates with
/// its password, and sends the token that it gets with every request.
///
/// After a restore, etcd does not reject a simple token from before: the request waits until the
/// new log reaches the index in the token. So the first request after a lost connection also
/// authenticates again. It does not wait for that, because after a failover the old token is valid
/// and the logins of all clients may take long. If that login fails, the first request after a
/// backoff retries it.
public final class ClientLogin {

  /// Each change of users and roles makes the tokens before it invalid.
  private static final int ATTEMPTS = 10;

  /// Short, because after a restore requests time out until the login is retried.
  private static final DoublingBackoff BACKOFF =
      new DoublingBackoff(Duration.ofMillis(100).toNanos(), Duration.ofSeconds(2).toNanos());

  /// For this time after a member has served a request with the token, a missing response is no
  /// sign of a restore.
  private static final long RECENTLY_SERVED_NANOS = Duration.ofSeconds(2).toNanos();

  /// The requests that every etcd serves only with a valid token.
  private static final Set<AskProtocol.Kind> CHECKED =
      EnumSet.of(
          AskProtocol.Kind.RANGE,
          AskProtocol.Kind.PUT,
          AskProtocol.Kind.DELETE_RANGE,
          AskProtocol.Kind.TXN);

  private final @Nullable AuthenticateRequest user;
  private final Time time;
  private final AuthToken token = new AuthToken();
  private final AtomicBoolean mayBeFromBeforeRestore = new AtomicBoolean();

  /// The backoff after the last login in the background, from its end; 0 if it has succeeded.
  private volatile long backoffNanos;

  private volatile long endNanos;

  /// When a member has last served one of [#CHECKED] with a token.
  private volatile long servedNanos;

  /// @param user the name and the password; null for a client without a user
  public ClientLogin(@Nullable AuthenticateRequest user, Time time) {
    this.user = user;
    this.time = time;
    this.endNanos = time.nanoTime();
    this.servedNanos = endNanos - RECENTLY_SERVED_NANOS;
  }

  /// Notes that a connection to an endpoint has ended.
  public void connectionLost() {
    mayBeFromBeforeRestore.set(true);
  }

  /// Notes that a request has got no response. Behind a proxy the connection outlasts a restore, so
  /// this is its only sign. But if the members serve other requests with the token, they are only
  /// overloaded, and the hash of a password would add to their load.
  public void noResponse() {
    if (time.nanoTime() - servedNanos >= RECENTLY_SERVED_NANOS) {
      mayBeFromBeforeRestore.set(true);
    }
  }

  /// Sends a request to a member. If the member demands another token, gets one and sends the
  /// request again. That is safe for writes too, because a request without a valid token has no
  /// effect.
  ///
  /// @param ask sends the request with a token, or with null for none
  /// @param authenticate sends an encoded AuthenticateRequest to the same member
  CompletionStage<AskProtocol.Answer> ask(
      AskProtocol.Kind kind,
      Function<@Nullable String, CompletionStage<AskProtocol.Answer>> ask,
      Function<ByteString, CompletionStage<AskProtocol.Answer>> authenticate) {
    if (mayBeFromBeforeRestore.get()
        && time.nanoTime() - endNanos >= backoffNanos
        && mayBeFromBeforeRestore.compareAndSet(true, false)
        && token.last().isPresent()) {
      renew(token.last(), authenticate)
          .whenComplete(
              (refusal, failure) -> endBackgroundLogin(failure != null || refusal.isPresent()));
    }
    return ask(kind, ask, authenticate, 1);
  }

  private synchronized void endBackgroundLogin(boolean hasFailed) {
    endNanos = time.nanoTime();
    backoffNanos = hasFailed ? BACKOFF.after(backoffNanos) : 0;
    if (hasFailed) {
      mayBeFromBeforeRestore.set(true);
    }
  }

  private CompletionStage<AskProtocol.Answer> ask(
      AskProtocol.Kind kind,
      Function<@Nullable String, CompletionStage<AskProtocol.Answer>> ask,
      Function<ByteString, CompletionStage<AskProtocol.Answer>> authenticate,
      int attempt) {
    var used = token.last();
    return ask.apply(used.orElse(null))
        .thenCompose(answer -> {
          if (used.isPresent() && answer instanceof AskProtocol.Done && CHECKED.contains(kind)) {
            servedNanos = time.nanoTime();
          }
          return attempt < ATTEMPTS && mayHelp(kind, answer, attempt)
              ? renew(used, authenticate)
                  .thenCompose(refusal ->
                      refusal.isEmpty()
                          ? ask(kind, ask, authenticate, attempt + 1)
                          : CompletableFuture.completedStage(refusal.get()))
              : CompletableFuture.completedStage(answer);
        });
  }

  /// Whether the request may succeed with a new token, or once more without one.
  private boolean mayHelp(AskProtocol.Kind kind, AskProtocol.Answer answer, int attempt) {
    if (!(answer instanceof AskProtocol.Refused refused)) {
      return false;
    }
    return switch (refused.error()) {
      // Somebody changes users or roles at this moment. A client with a certificate has no token.
      case AUTH_OLD_REVISION -> true;
      case USER_EMPTY, INVALID_AUTH_TOKEN -> user != null;
      // etcd before 3.4.22 and 3.5.6 says so to a watch with an old token, or with none.
      case PERMISSION_DENIED -> user != null && kind == AskProtocol.Kind.WATCH && attempt == 1;
      default -> false;
    };
  }

  /// Gets a new token. Concurrent callers share it.
  ///
  /// @param used the token that the member has refused
  /// @return completes with the refusal if there is no new token, otherwise empty. If the member
  ///   does not answer, it fails with [MemberConnection.NotSent]: the request without a valid token
  ///   had no effect, and another member can get it.
  private CompletionStage<Optional<AskProtocol.Answer>> renew(
      Optional<String> used,
      Function<ByteString, CompletionStage<AskProtocol.Answer>> authenticate) {
    if (user == null) {
      return CompletableFuture.completedStage(Optional.empty());
    }
    var request = user.toByteString();
    token.invalidate(used);
    return token
        .get(() -> authenticate.apply(request).thenApply(ClientLogin::tokenOf))
        .handle((renewed, failure) -> {
          if (failure == null) {
            return Optional.empty();
          }
          if (Failures.cause(failure) instanceof Rejected rejected) {
            return Optional.of(rejected.answer);
          }
          throw new CompletionException(new MemberConnection.NotSent(failure));
        });
  }

  /// A member has responded to a login without a token.
  private static final class Rejected extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient AskProtocol.Answer answer;

    Rejected(AskProtocol.Answer answer) {
      this.answer = answer;
    }
  }

  private static Optional<String> tokenOf(AskProtocol.Answer answer) {
    if (answer instanceof AskProtocol.Done done) {
      try {
        return Optional.of(AuthenticateResponse.parseFrom(done.response()).getToken());
      } catch (InvalidProtocolBufferException malformed) {
        throw new Rejected(
            new AskProtocol.Failed("sent a malformed token: " + malformed.getMessage()));
      }
    }
    if (answer instanceof AskProtocol.Refused refused
        && refused.error() == EtcdError.AUTH_NOT_ENABLED) {
      return Optional.empty();
    }
    throw new Rejected(answer);
  }
}
