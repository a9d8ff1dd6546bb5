package sampo.cli.admin;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import sampo.cli.connect.ClientOptions;
import sampo.cli.text.GoText;

/// How far a new member has fetched the store. It is in the metrics of all members, which need no
/// login.
final class TransferProgress {

  private static final String PREFIX = "sampo_snapshot_transfer_";
  private static final Pattern SAMPLE =
      Pattern.compile(PREFIX + "(\\w+)\\{From=\"(\\w+)\",To=\"(\\w+)\"} ([0-9.eE+]+)");

  private TransferProgress() {}

  /// One line for the operator; null if the member fetches no store, or no endpoint tells.
  ///
  /// @param member its hexadecimal id
  /// @param names the name of a member by its id
  static @Nullable String of(ClientOptions options, String member, UnaryOperator<String> names)
      throws InterruptedException {
    for (String endpoint : options.endpoints()) {
      try {
        String line =
            endpoint.startsWith("unix")
                ? null
                : of(options.metrics(endpoint, PREFIX), member, names);
        if (line != null) {
          return line;
        }
      } catch (IOException | UncheckedIOException | IllegalArgumentException unreachable) {
        // The next endpoint may respond. Without any, the command waits silently.
      }
    }
    return null;
  }

  /// @param metrics lines in Prometheus' text format
  static @Nullable String of(List<String> metrics, String member, UnaryOperator<String> names) {
    var values = new HashMap<String, Long>();
    String sender = null;
    for (String line : metrics) {
      var sample = SAMPLE.matcher(line);
      if (sample.matches() && sample.group(3).equals(member)) {
        sender = names.apply(sample.group(2));
        values.put(sample.group(1), Double.valueOf(sample.group(4)).longValue());
      }
    }
    long size = values.getOrDefault("size_bytes", 0L);
    if (sender == null || size == 0) {
      return sender == null ? null : sender + " prepares its store for the transfer";
    }
    long received = values.getOrDefault("received_bytes", 0L);
    long seconds = values.getOrDefault("remaining_seconds", 0L);
    return "fetching the store from %s: %d of %d MB (%d %%)%s"
        .formatted(
            sender,
            received / 1_000_000,
            size / 1_000_000,
            100 * received / size,
            seconds == 0
                ? ""
                : ", about " + GoText.duration(Duration.ofSeconds(seconds)) + " left");
  }
}
