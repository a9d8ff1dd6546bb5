package sampo.service;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.etcd.authpb.User;
import sampo.etcd.etcdserverpb.AuthenticateResponse;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.service.request.Permissions;
import sampo.state.auth.StaleTokens;
import sampo.util.threads.Failures;

/// The logins that allow a stale check of their password (`allow_stale`), so that operators can
/// diagnose and back up a member that has no leader. Thread-safe.
///
/// 1. An outage begins when the member has known no leader for an election timeout, so an ordinary
///    election is none. Until then, such a login is an ordinary one.
/// 2. In an outage, the password is checked against the users that this member has applied. So is
///    that of an ordinary login that still waits when the outage begins.
/// 3. A user who may monitor gets one of the [StaleTokens]. It ends with the outage, or after
///    [#TOKEN_TTL].
///
/// A member that is cut off accepts a password or a role that the others have revoked since. After
/// a power failure, its store can also lack its last changes, such as a revocation, until the
/// member has a leader. So such a token is valid only at this member, and allows only the status,
/// the member list, the reports, and for root a backup.
final class StaleLogins {

  static final Duration TOKEN_TTL = Duration.ofMinutes(15);

  private final Permissions permissions;
  private final BooleanSupplier hasLeader;
  private final Duration electionTimeout;
  private final Supplier<ResponseHeader> headers;

  /// The stale checks of the ordinary logins in progress.
  private final Set<Runnable> waiting = ConcurrentHashMap.newKeySet();

  /// The time of the last tick, in [System#nanoTime] units.
  private volatile long nowNanos;

  /// The current time without a leader; null if the last tick saw a leader.
  private volatile @Nullable Leaderless leaderless;

  private record Leaderless(long sinceNanos) {}

  StaleLogins(
      Permissions permissions,
      BooleanSupplier hasLeader,
      Duration electionTimeout,
      Supplier<ResponseHeader> headers) {
    this.permissions = permissions;
    this.hasLeader = hasLeader;
    this.electionTimeout = electionTimeout;
    this.headers = headers;
  }

  /// Begins and ends outages. Must be called several times a second, by one thread.
  void tick(long nanos) {
    nowNanos = nanos;
    if (hasLeader.getAsBoolean()) {
      leaderless = null;
    } else if (leaderless == null) {
      leaderless = new Leaderless(nanos);
    }
    if (outage() != null) {
      for (var stale : List.copyOf(waiting)) {
        waiting.remove(stale);
        stale.run();
      }
    }
  }

  private @Nullable Leaderless outage() {
    var current = leaderless;
    return current != null
            && nowNanos - current.sinceNanos >= electionTimeout.toNanos()
            && !hasLeader.getAsBoolean()
        ? current
        : null;
  }

  /// Fails as `ordinary` does, and in an outage with AUTH_NOT_ENABLED, STALE_AUTH_FAILED,
  /// STALE_AUTH_DENIED or TOO_MANY_REQUESTS.
  ///
  /// @param isRight checks the password of the request; the user is null if it does not exist
  /// @param ordinary starts the login through the log
  CompletableFuture<AuthenticateResponse> login(
      String name,
      Function<@Nullable User, CompletableFuture<Boolean>> isRight,
      Supplier<CompletableFuture<AuthenticateResponse>> ordinary) {
    var response = new CompletableFuture<AuthenticateResponse>();
    Runnable stale = () -> complete(response, check(name, isRight));
    if (outage() != null) {
      stale.run();
    } else {
      waiting.add(stale);
      var _ = response.whenComplete((_, _) -> waiting.remove(stale));
      complete(response, ordinary.get());
    }
    return response;
  }

  private static <R> void complete(CompletableFuture<R> response, CompletableFuture<R> outcome) {
    var _ =
        outcome.whenComplete((value, failure) -> {
          if (failure == null) {
            response.complete(value);
          } else {
            response.completeExceptionally(Failures.cause(failure));
          }
        });
  }

  private CompletableFuture<AuthenticateResponse> check(
      String name, Function<@Nullable User, CompletableFuture<Boolean>> isRight) {
    var state = permissions.state();
    if (!state.enabled()) {
      return CompletableFuture.failedFuture(EtcdError.AUTH_NOT_ENABLED.exception());
    }
    User user = state.users().get(name);
    var during = leaderless;
    return isRight
        .apply(user)
        .thenApply(right -> {
          if (!right || user == null) {
            throw EtcdError.STALE_AUTH_FAILED.exception();
          }
          if (!StaleTokens.mayHaveOne(user, state)) {
            throw EtcdError.STALE_AUTH_DENIED.exception();
          }
          long end = nowNanos + TOKEN_TTL.toNanos();
          BooleanSupplier lasts =
              () -> during != null && during.equals(outage()) && nowNanos - end < 0;
          return AuthenticateResponse.newBuilder()
              .setHeader(headers.get())
              .setToken(permissions.staleTokens().issue(user, lasts))
              .build();
        });
  }
}
