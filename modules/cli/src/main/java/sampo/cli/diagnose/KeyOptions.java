package sampo.cli.diagnose;

import picocli.CommandLine.Option;
import sampo.tools.bench.KeySpace;

/// The options of `sampo bench` for keys.
final class KeyOptions {

  @Option(
      names = "--key-size",
      paramLabel = "BYTES",
      defaultValue = "16",
      description = "Size of each key (default: ${DEFAULT-VALUE}).")
  private int keyBytes;

  @Option(
      names = "--key-space-size",
      paramLabel = "N",
      defaultValue = "100000",
      description = "Number of distinct keys (default: ${DEFAULT-VALUE}).")
  private long keys;

  @Option(names = "--sequential-keys", description = "Use the keys in sequence, not at random.")
  private boolean sequential;

  /// @throws IllegalArgumentException if a key is too short for the number of keys
  KeySpace space() {
    return KeySpace.of(keys, keyBytes, sequential);
  }
}
