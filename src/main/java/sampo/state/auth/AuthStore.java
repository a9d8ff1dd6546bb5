package sampo.state.auth;

import com.github.benmanes.caffeine.cache.Ticker;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The auth state of a member: users and roles as of the last applied entry, and the valid simple
/// tokens. The applier writes it, and the services of the member read it. Thread-safe.
public final class AuthStore {

  private static final Logger LOGGER = LoggerFactory.getLogger(AuthStore.class);

  private final SimpleTokens tokens;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private volatile AuthState state = AuthState.FRESH;

  /// Whether the listeners have not been told of the last change. Only the applier uses it.
  private boolean untold;

  public AuthStore(SimpleTokens tokens) {
    this.tokens = tokens;
  }

  /// Creates the state of a new cluster, with etcd's default lifetime of simple tokens.
  public static AuthStore fresh() {
    return new AuthStore(new SimpleTokens(Duration.ofMinutes(5), 100_000, Ticker.systemTicker()));
  }

  /// The current users and roles.
  ///
  /// The applier changes them before it commits any data that is written under the new ones.
  /// Therefore a reader that gets the same state before and after its read has read only data that
  /// this state protects.
  public AuthState state() {
    return state;
  }

  public SimpleTokens tokens() {
    return tokens;
  }

  /// Adds a listener for changes of users and roles. It is called on the applier's thread, after a
  /// changed [#state] has been committed to the store, and must not block.
  public void onChange(Runnable listener) {
    listeners.add(listener);
  }

  /// Replaces the users and roles. Invalidates the tokens of users that were deleted or have a new
  /// password, and all tokens if auth is now off.
  public void replace(AuthState next) {
    AuthState before = state;
    state = next;
    invalidateTokens(before, next);
    untold = true;
  }

  /// Notifies the listeners if users or roles have changed. To be called after the batch with the
  /// change has been committed: a failure of a listener must not undo what the log says.
  public void committed() {
    if (untold) {
      untold = false;
      listeners.forEach(AuthStore::call);
    }
  }

  private static void call(Runnable listener) {
    try {
      listener.run();
    } catch (RuntimeException bug) {
      // The other listeners must hear of the change too.
      LOGGER.error("a listener for changes of users and roles has failed", bug);
    }
  }

  private void invalidateTokens(AuthState before, AuthState next) {
    if (!next.enabled()) {
      tokens.clear();
      return;
    }
    for (String name : next.usersChangedSince(before)) {
      var user = before.users().get(name);
      var now = next.users().get(name);
      if (user != null && (now == null || !now.getPassword().equals(user.getPassword()))) {
        tokens.forget(name);
      }
    }
  }
}
