package sampo.state.auth;

import com.google.protobuf.ByteString;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import sampo.etcd.authpb.User;

/// The tokens of stale logins, whose password a member without a leader has checked against its own
/// store. They are only in the memory of that member. Thread-safe.
public final class StaleTokens {

  /// No simple token and no JWT begins like this.
  private static final String PREFIX = "stale.";

  /// Above this number, the oldest token is removed.
  private static final int MAX = 10_000;

  /// @param password the hash that the password was checked against
  private record Login(String user, ByteString password, BooleanSupplier lasts) {}

  private final SequencedMap<ByteString, Login> byDigest = new LinkedHashMap<>();

  /// Whether a text has the form of such a token.
  public static boolean isStale(@Nullable String token) {
    return token != null && token.startsWith(PREFIX);
  }

  /// Creates a token for a user whose password is right.
  ///
  /// @param lasts whether the token is still needed; must not block
  public synchronized String issue(User user, BooleanSupplier lasts) {
    var token = PREFIX + SimpleTokens.letters();
    byDigest.put(SimpleTokens.digest(token), new Login(user.getName(), user.getPassword(), lasts));
    if (byDigest.size() > MAX) {
      byDigest.pollFirstEntry();
    }
    return token;
  }

  /// Returns the user of a token; null if the token is unknown or has ended, or if the user no
  /// longer has the same password or the permission to monitor.
  public synchronized Principal.@Nullable Stale named(String token, AuthState state) {
    var login = byDigest.get(SimpleTokens.digest(token));
    if (login == null || !login.lasts.getAsBoolean()) {
      return null;
    }
    var user = state.users().get(login.user);
    return user != null && user.getPassword().equals(login.password) && mayHaveOne(user, state)
        ? new Principal.Stale(login.user)
        : null;
  }

  /// Whether a user may have such a token.
  public static boolean mayHaveOne(User user, AuthState state) {
    var permissions = state.permissions(user.getName());
    return permissions != null && permissions.mayMonitor();
  }
}
