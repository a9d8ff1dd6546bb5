package sampo.backup.archive;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import sampo.state.mvcc.StoreTail.Position;

/// The name of a file with the changes after `from` and up to `to`. Times are in milliseconds since
/// the epoch. A merged segment has consecutive segments as its *parts*.
///
/// The name is `0-REV1-REV2-INDEX1-INDEX2-EARLIEST-LATEST-UNTIL-STAMP-HASH.changes`, for the
/// changes after `REV1` and `INDEX1`, up to `REV2` and `INDEX2`. Revisions have at least 12 digits,
/// and `HASH` has 16 hexadecimal ones. A `Stamp` whose `previous` is 0 begins a new `Chain`. A
/// merged segment has the `previous` of its first part and the hash of its last.
///
/// @param name within [Owner#directory]
/// @param history see [UnstampedFiles]; 0 for a segment of this release
/// @param earliest the earliest time of its revisions by the leader's clock; 0 if none has a time
/// @param latest the latest such time
/// @param until the member's time before which all commits of the cluster are at or before `to`
/// @param hash that of the rest of the name; in a merged segment that of its last part
record Segment(
    String name,
    int history,
    Position from,
    Position to,
    long earliest,
    long latest,
    long until,
    Stamp stamp,
    long hash) {

  private static final String NUMBERS = "-(\\d{1,19})".repeat(4) + "-(\\d{1,15})".repeat(3);
  private static final Pattern NAME =
      Pattern.compile("(0)" + NUMBERS + Stamp.PATTERN + Stamp.HEX + "\\.changes");
  private static final Pattern UNSTAMPED =
      Pattern.compile("([1-9]\\d{0,8})" + NUMBERS + "-[0-9a-f]{8}\\.changes");

  static Segment of(
      Position from, Position to, long earliest, long latest, long until, Stamp stamp) {
    String text = text(from, to, earliest, latest, until, stamp);
    return named(text, Stamp.hash(text));
  }

  /// The merged segment of this one and its successor.
  Segment plus(Segment next) {
    long first =
        hasTimes() && !(next.hasTimes() && next.earliest < earliest) ? earliest : next.earliest;
    Stamp both = next.stamp.after(stamp.previous());
    return named(
        text(from, next.to, first, Math.max(latest, next.latest), next.until, both), next.hash);
  }

  private static String text(
      Position from, Position to, long earliest, long latest, long until, Stamp stamp) {
    return String.format(
        Locale.ROOT,
        "0-%012d-%012d-%d-%d-%d-%d-%d%s",
        from.revision(),
        to.revision(),
        from.index(),
        to.index(),
        earliest,
        latest,
        until,
        stamp.text());
  }

  /// A text that sorts just before the names of the segments from a revision on, as long as their
  /// revisions have as many digits.
  static String before(long revision) {
    return String.format(Locale.ROOT, "0-%012d", revision);
  }

  private static Segment named(String text, long hash) {
    return parse("%s-%016x.changes".formatted(text, hash)).orElseThrow();
  }

  static Optional<Segment> parse(String name) {
    boolean isStamped = name.startsWith("0-");
    var parts = (isStamped ? NAME : UNSTAMPED).matcher(name);
    if (!parts.matches()) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          new Segment(
              name,
              Integer.parseInt(parts.group(1)),
              new Position(Long.parseLong(parts.group(4)), Long.parseLong(parts.group(2))),
              new Position(Long.parseLong(parts.group(5)), Long.parseLong(parts.group(3))),
              Long.parseLong(parts.group(6)),
              Long.parseLong(parts.group(7)),
              Long.parseLong(parts.group(8)),
              isStamped ? Stamp.parse(parts, 9) : Stamp.NONE,
              isStamped ? Long.parseUnsignedLong(parts.group(14), 16) : Stamp.hash(name)));
    } catch (NumberFormatException foreign) {
      return Optional.empty();
    }
  }

  /// This unstamped segment as the successor of another.
  Segment after(Segment before) {
    return new Segment(
        name, history, from, to, earliest, latest, until, stamp.after(before.hash), hash);
  }

  /// Whether it has no changes: it begins a chain, or shows until when an idle store was unchanged.
  boolean isEmpty() {
    return from.equals(to);
  }

  boolean hasTimes() {
    return earliest > 0;
  }

  /// Whether it has several parts, so that its hash is not that of its own name.
  boolean isMerged() {
    return stamp.exists() && hash != Stamp.hash(name.substring(0, name.lastIndexOf('-')));
  }

  /// Whether a segment of the same log has nothing that this one lacks.
  boolean hasPart(Segment part) {
    return stamp.timeline() == part.stamp.timeline()
        && from.index() <= part.from.index()
        && part.to.index() <= to.index()
        && (part.to.index() < to.index() || part.until <= until);
  }
}
