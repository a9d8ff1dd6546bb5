package sampo.monitoring.insight;

import static sampo.monitoring.insight.Finding.Severity.critical;
import static sampo.monitoring.insight.Finding.Severity.warning;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import java.net.SocketAddress;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import sampo.fairness.Flow;

/// A prefix that has run away (`--protect-quota`), or that has a `--prefix-quota`.
///
/// @param bytes of its keys and values, without history
/// @param quota 0 if it has none
/// @param rejected the client that this member has rejected most; null if it has rejected none
/// @param isRecent whether this member has rejected a client in the last minute
public record LimitedPrefix(
    ByteString prefix,
    long keys,
    long bytes,
    long quota,
    boolean hasRunAway,
    @Nullable Flow rejected,
    boolean isRecent) {

  /// The fraction of a quota from which it is reported, as by the alert.
  private static final double ALMOST = 0.9;

  public String name() {
    return name(prefix);
  }

  /// A prefix as text, with escapes if it has control characters or is not UTF-8.
  public static String name(ByteString prefix) {
    String text = prefix.toStringUtf8();
    return prefix.isValidUtf8() && text.chars().noneMatch(Character::isISOControl)
        ? text
        : TextFormat.escapeBytes(prefix);
  }

  /// The address and the user of the rejected client; empty if there is none.
  ///
  /// @param withPort false for a label, which each new connection would change
  public String writer(boolean withPort) {
    if (rejected == null) {
      return "";
    }
    var address = rejected.connection() instanceof SocketAddress known ? known : null;
    var client = Trace.Client.of(address, "");
    return Load.location(client.host(), withPort ? client.port() : 0)
        + (rejected.user().isEmpty() ? "" : " (" + rejected.user() + ")");
  }

  /// Adds a finding if the prefix gets no new keys, or soon will not.
  public void addTo(Diagnosis found) {
    String size = String.format(Locale.ROOT, "%,d keys with %,d bytes", keys, bytes);
    String writer = rejected == null ? "" : " Its writer is " + writer(true) + ".";

    if (hasRunAway) {
      found.add(
          "runaway-prefix",
          critical,
          ("The prefix \"%s\" fills the store: %s. Its new keys are rejected, and all other writes"
                  + " go on.%s Stop the writer and delete its keys, or raise --quota-backend-bytes"
                  + " (the heap, if the index is full).")
              .formatted(name(), size, writer));
    } else if (isRecent || bytes > quota * ALMOST) {
      found.add(
          "prefix-quota",
          warning,
          String.format(
              Locale.ROOT,
              "The prefix \"%s\" has %s, and gets no new keys beyond %,d bytes.%s Delete keys, or"
                  + " raise --prefix-quota.",
              name(),
              size,
              quota,
              writer));
    }
  }
}
