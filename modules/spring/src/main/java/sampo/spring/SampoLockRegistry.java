package sampo.spring;

import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.integration.support.locks.LockRegistry;
import sampo.client.RenewingSession;
import sampo.coordination.FencedLock;

/// The locks of a session for Spring Integration. A lock is a handle without state, so the registry
/// keeps nothing.
///
/// The interface has a type parameter only from Spring Integration 7 on. A class that gave it one
/// could not be a bean with version 6.
///
/// A key is a text, a number or a UUID. A lock lasts as long as the session, and is no
/// `DistributedLock`. An application that needs no registry can exclude `spring-integration-core`.
final class SampoLockRegistry implements LockRegistry {

  private final @Nullable RenewingSession session;
  private final String prefix;

  /// @param session null if the client is a mock
  SampoLockRegistry(@Nullable RenewingSession session, String prefix) {
    this.session = session;
    this.prefix = prefix;
  }

  /// A lock waits for all keys below its name, so the slashes of a key are escaped.
  @Override
  public FencedLock obtain(Object key) {
    if (session == null) {
      throw new IllegalStateException(
          "the client has returned no session: if it is a mock, mock the LockRegistry too");
    }
    return session.reentrantLock(prefix + text(key).replace("%", "%25").replace("/", "%2F"));
  }

  /// The text of another object may differ between processes, which would then all get the lock.
  private static String text(Object key) {
    if (key instanceof CharSequence || key instanceof Number || key instanceof UUID) {
      return key.toString();
    }
    throw new IllegalArgumentException(
        "the key of a lock must be a text, a number or a UUID, and is "
            + (key == null ? "null" : "a " + key.getClass().getName()));
  }
}
