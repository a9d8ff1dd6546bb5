package sampo.state.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Ticker;
import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// etcd's simple tokens: 16 random letters, a dot, and the index of a log entry. A member must have
/// applied the log up to this index to know the token.
///
/// 1. The member that authenticates a user creates a token and proposes its digest.
/// 2. Each member adds the digest and the user when it applies the entry.
/// 3. A member removes a token that has not been used on this member for some time. Tokens are not
///    in the store, as in etcd. So a member knows none of the entries that its store had at its
///    startup: after a restart, and after it has fetched a snapshot. It rejects them with
///    INVALID_AUTH_TOKEN, and clients authenticate again.
///
/// The last use of a token is not replicated, so a stored token would either never be deleted, or
/// return after it has expired. Thread-safe.
public final class SimpleTokens implements Tokens {

  private static final String LETTERS = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
  private static final int LENGTH = 16;
  private static final SecureRandom RANDOM = new SecureRandom();

  private final Cache<ByteString, String> users;

  /// @param ttl how long a token is valid after its last use
  /// @param max the most tokens; above it, those that are used least are removed
  public SimpleTokens(Duration ttl, long max, Ticker ticker) {
    users =
        Caffeine.newBuilder()
            .expireAfterAccess(ttl)
            .maximumSize(max)
            .ticker(ticker)
            .executor(Runnable::run)
            .build();
  }

  /// Creates the letters of a new token, which cannot be guessed.
  public static String letters() {
    var letters = new StringBuilder(LENGTH);
    for (int i = 0; i < LENGTH; i++) {
      letters.append(LETTERS.charAt(RANDOM.nextInt(LETTERS.length())));
    }
    return letters.toString();
  }

  /// Creates a token.
  ///
  /// @param index the index of the entry that a member must have applied to know the token
  public static String token(String letters, long index) {
    return letters + "." + index;
  }

  /// Returns the digest of a token that members store instead of the token itself.
  public static ByteString digest(String letters) {
    try {
      var sha = MessageDigest.getInstance("SHA-256");
      return ByteString.copyFrom(sha.digest(letters.getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("every JDK has SHA-256", impossible);
    }
  }

  /// Returns the index in a token; -1 if the text is not a simple token.
  public static long index(String token) {
    try {
      return token.length() > LENGTH + 1 && token.charAt(LENGTH) == '.'
          ? Long.parseLong(token, LENGTH + 1, token.length(), 10)
          : -1;
    } catch (NumberFormatException notAnIndex) {
      return -1;
    }
  }

  /// Adds a token of a user.
  public void add(ByteString digest, String user) {
    users.put(digest, user);
  }

  /// Restarts the lifetime of the token.
  @Override
  public Principal.@Nullable Named named(String token, AuthState state) {
    if (index(token) < 0) {
      return null;
    }
    String user = users.getIfPresent(digest(token.substring(0, LENGTH)));
    return user == null ? null : new Principal.Named(user, state.revision());
  }

  /// Removes all tokens of a user.
  public void forget(String user) {
    users.asMap().values().removeIf(user::equals);
  }

  /// Removes all tokens.
  public void clear() {
    users.invalidateAll();
  }
}
