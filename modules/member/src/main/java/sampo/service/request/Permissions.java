package sampo.service.request;

import com.google.protobuf.ByteString;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.authpb.User;
import sampo.state.auth.AccessCheck;
import sampo.state.auth.AuthState;
import sampo.state.auth.AuthStore;
import sampo.state.auth.Principal;
import sampo.state.auth.SimpleTokens;
import sampo.state.auth.StaleTokens;
import sampo.state.auth.Tokens;
import sampo.state.mvcc.View;

/// Authenticates callers and checks what they are allowed to do, according to the users and roles
/// that this member has applied. Thread-safe.
///
/// [AccessCheck] decides about single keys and roles, [sampo.state.auth.RequestRules] about whole
/// requests. Services use this class in one of four ways:
///
/// - A write passes its caller to [RaftRequests#propose].
/// - A read uses [#read].
/// - Work that takes longer than a read uses [RaftRequests#admit] before it begins.
/// - A call that stays open is checked again after each change of users or roles: [#ofOpenCall].
public final class Permissions {

  private final AuthStore authStore;
  private final Tokens tokens;
  private final StaleTokens staleTokens = new StaleTokens();
  private volatile boolean awaitsAuth;

  public Permissions(AuthStore authStore, Tokens tokens) {
    this.authStore = authStore;
    this.tokens = tokens;
  }

  /// Creates the permissions of a member whose auth is always off.
  public static Permissions open() {
    var authStore = AuthStore.fresh();
    return new Permissions(authStore, authStore.tokens());
  }

  /// Whether auth is on.
  public boolean areEnforced() {
    return state().enabled();
  }

  /// Keeps all clients out until auth has been on once. Call this before any port is open.
  public void serveNobodyUntilEnforced() {
    awaitsAuth = true;
  }

  /// Whether transports may accept clients: see [#serveNobodyUntilEnforced].
  public boolean servesClients() {
    if (awaitsAuth && areEnforced()) {
      awaitsAuth = false;
    }
    return !awaitsAuth;
  }

  /// The current users and roles.
  public AuthState state() {
    return authStore.state();
  }

  public Tokens tokens() {
    return tokens;
  }

  public StaleTokens staleTokens() {
    return staleTokens;
  }

  /// Returns the check of a caller's permissions by the current users and roles.
  ///
  /// Fails with INVALID_AUTH_TOKEN, and with AUTH_OLD_REVISION if a JWT is older than the last
  /// change of users or roles.
  public AccessCheck of(Caller caller) {
    AuthState state = authStore.state();
    return new AccessCheck(state, principal(caller, state));
  }

  /// The proof of a caller's name that a call keeps while it stays open.
  ///
  /// @param password the hash of the user's password by which the name was proved; empty if the
  ///   name was proved in another way, or not at all
  public record Admission(Principal principal, ByteString password) {

    /// The principal of the call now. A token proves the name of its user once, when the call
    /// begins; it may have expired since. The proof ends with the password, as the token does.
    private Principal in(AuthState state) {
      return switch (principal) {
        case Principal.Named(var name, var _) when isProved(state.users().get(name)) ->
            new Principal.Named(name, state.revision());
        case Principal.Stale stale when isProved(state.users().get(stale.name())) -> stale;
        case Principal.Inside inside -> inside;
        case Principal.Named _, Principal.Stale _, Principal.Anonymous _ ->
            Principal.Anonymous.ANONYMOUS;
      };
    }

    private boolean isProved(@Nullable User user) {
      return password.isEmpty() || (user != null && password.equals(user.getPassword()));
    }
  }

  /// Checks whether a call may begin that stays open.
  ///
  /// Fails as [#of] and `rule` do.
  public Admission admit(Caller caller, Consumer<AccessCheck> rule) {
    var check = of(caller);
    rule.accept(check);
    boolean byPassword =
        caller.identity() instanceof Caller.Credentials(var token, var _) && token != null;
    var user =
        byPassword && check.allowingStale().principal() instanceof Principal.Named(var name, var _)
            ? check.state().users().get(name)
            : null;
    return new Admission(check.principal(), user == null ? ByteString.EMPTY : user.getPassword());
  }

  /// Returns the check of an open call by the current users and roles. A caller that was admitted
  /// without a name, because auth was off, is authenticated now; it is anonymous if that fails.
  public AccessCheck ofOpenCall(Caller caller, Admission admission) {
    AuthState state = authStore.state();
    if (admission.principal() != Principal.Anonymous.ANONYMOUS) {
      return new AccessCheck(state, admission.in(state));
    }
    try {
      return new AccessCheck(state, principal(caller, state));
    } catch (EtcdException unproved) {
      return new AccessCheck(state, Principal.Anonymous.ANONYMOUS);
    }
  }

  /// Checks whether a stream of stored data may begin. Fails as [#admit] does.
  ///
  /// @return the check to run before each chunk, which fails once `rule` no longer allows the call
  public Runnable admitStream(Caller caller, Consumer<AccessCheck> rule) {
    var admission = admit(caller, rule);
    return () -> rule.accept(ofOpenCall(caller, admission));
  }

  /// Calls a listener after each change of users and roles, on the applier's thread. It must not
  /// block.
  public void onChange(Runnable listener) {
    authStore.onChange(listener);
  }

  /// Reads the store if `rule` allows it.
  ///
  /// The users and roles must be the same before and after the read. Otherwise the read might
  /// return data that was written under new permissions, but checked by the old ones; it then fails
  /// with AUTH_OLD_REVISION. Also fails as [AccessCheck] does.
  public <R> R read(Caller caller, Consumer<AccessCheck> rule, Supplier<R> read) {
    AuthState before = authStore.state();
    if (before.enabled()) {
      rule.accept(new AccessCheck(before, principal(caller, before)));
    }
    R result = read.get();
    AuthState after = authStore.state();
    if (after != before && after.enabled() && !isInside(caller)) {
      throw EtcdError.AUTH_OLD_REVISION.exception();
    }
    return result;
  }

  /// Whether a caller has a simple token that this member cannot know yet, because it has not
  /// applied the entry with the token.
  public boolean isAhead(Caller caller, Supplier<View> views) {
    AuthState state = authStore.state();
    return state.enabled()
        && caller.identity() instanceof Caller.Credentials(var token, var _)
        && token != null
        && tokens instanceof SimpleTokens
        && SimpleTokens.index(token) > views.get().appliedIndex()
        && tokens.named(token, state) == null;
  }

  /// The name that a caller has proved, for statistics and logs; empty if there is none, and while
  /// auth is off.
  public String userOf(Caller caller) {
    var state = authStore.state();
    if (!state.enabled() || caller.identity() == Caller.Credentials.NONE) {
      return "";
    }
    try {
      return switch (principal(caller, state)) {
        case Principal.Named named -> named.name();
        case Principal.Stale stale -> stale.name();
        case Principal.Inside _, Principal.Anonymous _ -> "";
      };
    } catch (EtcdException unproved) {
      return "";
    }
  }

  static boolean isInside(Caller caller) {
    return caller.identity() == Caller.Inside.INSIDE;
  }

  private Principal principal(Caller caller, AuthState state) {
    return switch (caller.identity()) {
      case Caller.Inside _ -> Principal.Inside.INSIDE;
      case Caller.Credentials(var token, var name) ->
          state.enabled() ? authenticate(token, name, state) : Principal.Anonymous.ANONYMOUS;
    };
  }

  private Principal authenticate(@Nullable String token, @Nullable String name, AuthState state) {
    if (token == null) {
      return name == null || name.isEmpty()
          ? Principal.Anonymous.ANONYMOUS
          : new Principal.Named(name, state.revision());
    }
    Principal proved =
        StaleTokens.isStale(token) ? staleTokens.named(token, state) : tokens.named(token, state);
    if (proved == null) {
      throw EtcdError.INVALID_AUTH_TOKEN.exception();
    }
    if (proved instanceof Principal.Named named && named.revision() < state.revision()) {
      throw EtcdError.AUTH_OLD_REVISION.exception();
    }
    return proved;
  }
}
