package sampo.cli.diagnose;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.tools.bench.KeySpace;
import sampo.tools.bench.Workload;

/// The options of `sampo bench range`.
final class RangeOptions {

  @Parameters(
      index = "0",
      paramLabel = "KEY",
      arity = "0..1",
      description = "The key to read; without it, one of the key space at random.")
  private @Nullable ByteString key;

  @Parameters(
      index = "1",
      paramLabel = "END",
      arity = "0..1",
      description = "The end of the range to read.")
  private @Nullable ByteString end;

  @Option(
      names = "--consistency",
      paramLabel = "l|s",
      defaultValue = "l",
      description = "Linearizable or serializable (default: l).")
  private String consistency = "";

  @Option(names = "--from-key", description = "Read all keys from this one on.")
  private boolean fromKey;

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "0",
      description = "Return at most N key-values.")
  private long limit;

  @Option(names = "--count-only", description = "Return only the count.")
  private boolean countOnly;

  @Option(names = "--keys-only", description = "Return only the keys.")
  private boolean keysOnly;

  /// @throws IllegalArgumentException if `--consistency` is wrong
  Workload workload(KeySpace space) {
    RangeRequest.Builder shape =
        RangeRequest.newBuilder()
            .setLimit(limit)
            .setCountOnly(countOnly)
            .setKeysOnly(keysOnly)
            .setSerializable(serializable());
    if (fromKey) {
      shape.setRangeEnd(KeyRange.ZERO_BYTE);
    } else if (end != null) {
      shape.setRangeEnd(end);
    }
    return key == null
        ? Workload.range(space, shape.build())
        : Workload.sameRange(shape.setKey(key).build());
  }

  private boolean serializable() {
    return switch (consistency) {
      case "l" -> false;
      case "s" -> true;
      default ->
          throw new IllegalArgumentException(
              "unknown consistency flag \"%s\"".formatted(consistency));
    };
  }
}
