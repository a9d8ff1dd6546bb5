package sampo.tls;

import java.security.PublicKey;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The public keys of all spellings of some secrets, for one purpose. They are computed once, when
/// they are first needed: a start has no time for them, and handshakes run on the thread of Raft.
/// Thread-safe.
final class AcceptedKeys implements Predicate<PublicKey> {

  private final List<String> secrets;
  private final String purpose;
  private @Nullable List<PublicKey> keys;

  AcceptedKeys(List<String> secrets, String purpose) {
    this.secrets = secrets;
    this.purpose = purpose;
  }

  @Override
  public synchronized boolean test(PublicKey key) {
    if (keys == null) {
      keys =
          secrets.stream()
              .flatMap(secret -> SecretFile.spellings(secret).stream())
              .map(spelling -> SecretKeys.publicKey(SecretKeys.of(spelling, purpose).publicBytes()))
              .toList();
    }
    return keys.contains(key);
  }
}
