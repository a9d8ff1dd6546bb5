package sampo.tools.bench;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/// The keys of a load: decimal numbers with leading zeros, so that the order of the keys is the
/// order of the numbers.
///
/// @param keys the number of keys
/// @param keyBytes the size of each key
/// @param sequential whether the keys are used in order, or at random
/// @param next the next number, if the keys are used in order
public record KeySpace(long keys, int keyBytes, boolean sequential, AtomicLong next) {

  /// @throws IllegalArgumentException if the numbers do not fit the size of a key
  public KeySpace {
    if (keys < 1 || keyBytes < 1) {
      throw new IllegalArgumentException("--key-space-size and --key-size must be positive");
    }
    int digits = Long.toString(keys - 1).length();
    if (digits > keyBytes) {
      throw new IllegalArgumentException(
          "--key-size %d is too short for %d keys".formatted(keyBytes, keys));
    }
  }

  /// Returns keys from number 0 on.
  ///
  /// @throws IllegalArgumentException if the numbers do not fit the size of a key
  public static KeySpace of(long keys, int keyBytes, boolean sequential) {
    return new KeySpace(keys, keyBytes, sequential, new AtomicLong());
  }

  /// Writes the next key. Several threads may call this at the same time.
  void write(byte[] target, int offset) {
    long key =
        sequential ? next.getAndIncrement() % keys : ThreadLocalRandom.current().nextLong(keys);
    for (int i = offset + keyBytes - 1; i >= offset; i--) {
      target[i] = (byte) ('0' + key % 10);
      key /= 10;
    }
  }
}
