package sampo.cli.kv;

import com.google.protobuf.ByteString;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import sampo.cli.connect.KeySelection;
import sampo.etcd.KeyRange;

/// The keys of `history` and `undo`, which are a prefix by default.
final class PrefixArgument {

  @Parameters(
      index = "0",
      paramLabel = "PREFIX",
      description = "The keys that begin with it; \"\" for all.")
  private ByteString key = ByteString.EMPTY;

  @Option(names = "--exact", description = "Only the key PREFIX itself.")
  private boolean exact;

  @Option(names = "--prefix", hidden = true, description = "The default.")
  private boolean prefix = true;

  /// @throws IllegalArgumentException if there is no key
  KeyRange range() {
    boolean isPrefix = prefix && !exact;
    if (!isPrefix && key.isEmpty()) {
      throw new IllegalArgumentException("--exact needs a key");
    }
    var keys = KeySelection.range(key, null, isPrefix, false);
    return KeyRange.of(keys.first(), keys.end());
  }
}
