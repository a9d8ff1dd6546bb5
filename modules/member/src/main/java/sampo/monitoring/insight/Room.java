package sampo.monitoring.insight;

import com.google.protobuf.ByteString;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/// Where an operator can make room in a full store.
///
/// @param revision that of a compaction that makes room; 0 if the history is not the cause
/// @param sample current keys, each of which stands for an equal share of the store
/// @param bytesBelow returns the bytes of the current keys and values with a prefix
/// @param countBelow returns their number
public record Room(
    long revision,
    List<ByteString> sample,
    ToLongFunction<ByteString> bytesBelow,
    ToLongFunction<ByteString> countBelow) {

  private static final int NAMED_PREFIXES = 3;

  /// The sentences to append to a finding. A compaction deletes history, so it is never its
  /// command.
  String sentences() {
    var shares =
        sample.stream().collect(Collectors.groupingBy(KeyPrefix::of, Collectors.counting()));
    String largest =
        sample.stream()
            .map(KeyPrefix::of)
            .filter(prefix -> !prefix.isEmpty())
            .distinct()
            .sorted(
                Comparator.comparing((ByteString prefix) -> shares.getOrDefault(prefix, 0L))
                    .reversed())
            .limit(NAMED_PREFIXES)
            .map(this::describe)
            .collect(Collectors.joining(", "));
    return (largest.isEmpty() ? "" : " The largest prefixes, without history: " + largest + ".")
        + (revision == 0
            ? ""
            : " To delete the history before revision %1$s for good, run `sampo compaction %1$s`."
                .formatted(revision));
  }

  private String describe(ByteString prefix) {
    return String.format(
        Locale.ROOT,
        "\"%s\" (%,d keys, %,d bytes)",
        LimitedPrefix.name(prefix),
        countBelow.applyAsLong(prefix),
        bytesBelow.applyAsLong(prefix));
  }
}
