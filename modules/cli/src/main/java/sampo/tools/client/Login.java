package sampo.tools.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors.CheckedForwardingClientCall;
import io.grpc.Deadline;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.AuthGrpc;
import sampo.etcd.etcdserverpb.AuthenticateRequest;
import sampo.etcd.etcdserverpb.AuthenticateResponse;
import sampo.net.AuthToken;
import sampo.net.GrpcErrors;
import sampo.state.auth.StaleTokens;

/// Sends calls in the name of a user. It authenticates with the password and uses the token for all
/// calls. If a member rejects the token, it authenticates again. Calls that have a token already
/// are not changed.
///
/// - A unary call whose token was rejected is sent once more with a new token, because the rejected
///   request had no effect.
/// - A stream is not opened again, but the next stream gets a new token.
/// - While authentication is disabled, calls are sent without a token.
/// - If the login fails, the call fails with the same status.
/// - The login of [#allowingStale] also succeeds at a member without a leader.
public final class Login implements ClientInterceptor {

  public static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final String user;
  private final String password;
  private final AuthToken token = new AuthToken();

  /// Whether the token was given, so that there is no password to get another one with.
  private boolean isFixed;

  /// The timeout of a login that may be stale; null if it must not be.
  private final @Nullable Duration staleTimeout;

  /// The logins that may be stale, by their endpoints.
  private final Map<String, Login> members = new ConcurrentHashMap<>();

  public Login(String user, String password) {
    this(user, password, null);
  }

  private Login(String user, String password, @Nullable Duration staleTimeout) {
    this.user = user;
    this.password = password;
    this.staleTimeout = staleTimeout;
  }

  /// The login of the same user for diagnostics and backups. Use it through [#at].
  ///
  /// @param timeout must include the time that a member needs to notice that it has no leader
  public Login allowingStale(Duration timeout) {
    return isFixed ? this : new Login(user, password, timeout);
  }

  /// The login for the calls to one member. If it may be stale, each member has its own, because a
  /// member without a leader knows only the tokens that it has issued. A JWT is valid at all.
  public Login at(String endpoint) {
    if (staleTimeout == null) {
      return this;
    }
    var jwt = members.values().stream().map(Login::current).filter(Login::isJwt).findAny();
    return members.computeIfAbsent(
        endpoint,
        _ -> {
          var own = new Login(user, password, staleTimeout);
          jwt.ifPresent(_ -> own.token.set(jwt));
          return own;
        });
  }

  private static boolean isJwt(String token) {
    return token.chars().filter(character -> character == '.').count() == 2;
  }

  /// The token in use; empty if there is none.
  private String current() {
    return token.valid().orElse("");
  }

  /// Whether the token in use is that of a member without a leader.
  public boolean isStale() {
    return StaleTokens.isStale(current());
  }

  /// Makes [#token(Channel)] authenticate again, if it has returned this token.
  public void invalidate(@Nullable String rejected) {
    if (!isFixed) {
      token.invalidate(Optional.ofNullable(rejected));
    }
  }

  /// Sends all calls with a token that was issued elsewhere, such as a JWT.
  public static Login withToken(String token) {
    var login = new Login("", "");
    login.token.set(Optional.of(token));
    login.isFixed = true;
    return login;
  }

  /// A copy of the headers with the token, if there is one.
  static Metadata with(Optional<String> token, Metadata headers) {
    var all = new Metadata();
    all.merge(headers);
    token.ifPresent(text -> all.put(TOKEN, text));
    return all;
  }

  @Override
  public <ReqT, RespT> ClientCall<ReqT, RespT> interceptCall(
      MethodDescriptor<ReqT, RespT> method, CallOptions options, Channel next) {
    if (method.equals(AuthGrpc.getAuthenticateMethod())) {
      return next.newCall(method, options);
    }
    return method.getType() == MethodType.UNARY
        ? new AuthenticatedCall<>(this, () -> next.newCall(method, options), options, next)
        : new AuthenticatedStream<>(next.newCall(method, options), next);
  }

  /// The token of the user, for requests that are no calls of gRPC; null while authentication is
  /// disabled. Waits for the answer.
  ///
  /// @throws io.grpc.StatusRuntimeException if the login fails
  public @Nullable String token(Channel channel) {
    try {
      return token(channel, null).join().orElse(null);
    } catch (CompletionException failed) {
      throw Status.fromThrowable(failed).asRuntimeException();
    }
  }

  /// As [#token(Channel)], without waiting.
  ///
  /// @param deadline the deadline of the call that needs it
  CompletableFuture<Optional<String>> token(Channel channel, @Nullable Deadline deadline) {
    return token.get(() -> logIn(channel, deadline));
  }

  /// Returns whether a call was rejected because its token is missing or invalid.
  static boolean isTokenRejected(Status status) {
    return status.getCode() == Status.Code.UNAUTHENTICATED
        || GrpcErrors.is(EtcdError.USER_EMPTY, status)
        || GrpcErrors.is(EtcdError.AUTH_OLD_REVISION, status);
  }

  /// A stream in the name of the user.
  private final class AuthenticatedStream<ReqT, RespT>
      extends CheckedForwardingClientCall<ReqT, RespT> {
    private final Channel channel;

    AuthenticatedStream(ClientCall<ReqT, RespT> call, Channel channel) {
      super(call);
      this.channel = channel;
    }

    @Override
    protected void checkedStart(Listener<RespT> listener, Metadata headers) {
      if (headers.containsKey(TOKEN)) {
        delegate().start(listener, headers);
        return;
      }
      String used = token(channel);
      delegate()
          .start(
              new SimpleForwardingClientCallListener<>(listener) {
                @Override
                public void onClose(Status status, Metadata trailers) {
                  if (isTokenRejected(status)) {
                    invalidate(used);
                  }
                  super.onClose(status, trailers);
                }
              },
              with(Optional.ofNullable(used), headers));
    }
  }

  private CompletableFuture<Optional<String>> logIn(Channel channel, @Nullable Deadline deadline) {
    var login = new CompletableFuture<Optional<String>>();
    var stub = AuthGrpc.newStub(channel);
    var timeout = Objects.requireNonNullElse(staleTimeout, TIMEOUT);
    (deadline == null
            ? stub.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS)
            : stub.withDeadline(deadline))
        .authenticate(
            AuthenticateRequest.newBuilder()
                .setName(user)
                .setPassword(password)
                .setAllowStale(staleTimeout != null)
                .build(),
            new StreamObserver<>() {
              @Override
              public void onNext(AuthenticateResponse response) {
                login.complete(Optional.of(response.getToken()));
              }

              @Override
              public void onError(Throwable failure) {
                if (isAuthDisabled(failure)) {
                  login.complete(Optional.empty());
                } else {
                  login.completeExceptionally(failure);
                }
              }

              @Override
              public void onCompleted() {}
            });
    return login;
  }

  private static boolean isAuthDisabled(Throwable failure) {
    return GrpcErrors.is(EtcdError.AUTH_NOT_ENABLED, Status.fromThrowable(failure));
  }
}
