package sampo.archive;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import sampo.state.mvcc.StoreTail.Position;

/// The name of a file with the changes after `from` and up to `to`. Times are in milliseconds since
/// the epoch.
///
/// @param earliest the earliest time of its revisions by the leader's clock; 0 if none has a time
/// @param latest the latest such time
/// @param until the member's time before which all commits of the cluster are at or before `to`
/// @param fingerprint the CRC32C of the first row of the revision of `to`; 0 if that is compacted
record Segment(
    int history,
    Position from,
    Position to,
    long earliest,
    long latest,
    long until,
    int fingerprint) {

  private static final Pattern NAME =
      Pattern.compile(
          "(\\d{1,9})"
              + "-(\\d{1,19})".repeat(4)
              + "-(\\d{1,15})".repeat(3)
              + "-(\\w{8})\\.changes");

  /// The name within [Owner#directory].
  String name() {
    return String.format(
        Locale.ROOT,
        "%d-%012d-%012d-%d-%d-%d-%d-%d-%08x.changes",
        history,
        from.revision(),
        to.revision(),
        from.index(),
        to.index(),
        earliest,
        latest,
        until,
        fingerprint);
  }

  static Optional<Segment> parse(String name) {
    var parts = NAME.matcher(name);
    if (!parts.matches()) {
      return Optional.empty();
    }
    try {
      var segment =
          new Segment(
              Integer.parseInt(parts.group(1)),
              new Position(Long.parseLong(parts.group(4)), Long.parseLong(parts.group(2))),
              new Position(Long.parseLong(parts.group(5)), Long.parseLong(parts.group(3))),
              Long.parseLong(parts.group(6)),
              Long.parseLong(parts.group(7)),
              Long.parseLong(parts.group(8)),
              Integer.parseUnsignedInt(parts.group(9), 16));
      return Optional.of(segment).filter(parsed -> parsed.name().equals(name));
    } catch (NumberFormatException foreign) {
      return Optional.empty();
    }
  }

  /// Whether it has no changes: it begins a chain, or shows until when an idle store was unchanged.
  boolean isEmpty() {
    return from.equals(to);
  }

  boolean hasTimes() {
    return earliest > 0;
  }
}
