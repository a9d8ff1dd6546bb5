package sampo.tls;

import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The lines of its secret file that a process uses, as hashes. For one thread at a time.
///
/// Invariant: text never becomes a secret, and a line that is in use stays so until it leaves the
/// file. Releases up to 0.4.0 use every line, so their clusters keep the quorum during an upgrade.
/// A passphrase likewise stays valid while a random secret replaces it.
public final class SecretsInUse {

  private final Consumer<Set<String>> onChange;
  private @Nullable Set<String> hashes;

  /// @param hashes the last ones that `onChange` got; null for the data of such a release
  public SecretsInUse(@Nullable Set<String> hashes, Consumer<Set<String>> onChange) {
    this.hashes = hashes;
    this.onChange = onChange;
  }

  /// For a process without data.
  static SecretsInUse none() {
    return new SecretsInUse(Set.of(), changed -> {});
  }

  /// The lines of a file that are in use.
  List<String> among(List<String> lines) {
    var known = hashes;
    if (known == null) {
      // A release does not start with a short line.
      return lines.stream().allMatch(SecretFile::isLongEnough) ? lines : List.of();
    }
    return lines.stream().filter(line -> known.contains(hash(line))).toList();
  }

  void set(List<String> lines) {
    var now = lines.stream().map(SecretsInUse::hash).collect(Collectors.toSet());
    if (!now.equals(hashes)) {
      hashes = now;
      onChange.accept(now);
    }
  }

  private static String hash(String line) {
    return HexFormat.of().formatHex(SecretKeys.of(line, "sampo in use 1").seed());
  }
}
