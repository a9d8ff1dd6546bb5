package sampo.backup.archive;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import sampo.history.Times;

/// An interval in which every time and revision can be restored.
public record Span(Instant from, long fromRevision, Instant to, long toRevision) {

  /// The spans of chains, in order. Those of different members are merged where they overlap.
  static List<Span> of(List<Chain> chains) {
    var spans = new ArrayList<Span>();
    chains.stream()
        .filter(chain -> !chain.backups().isEmpty())
        .map(Span::of)
        .sorted(Comparator.comparing(Span::from))
        .forEach(next -> spans.add(overlaps(spans, next) ? spans.removeLast().plus(next) : next));
    return spans;
  }

  private static Span of(Chain chain) {
    SavedBackup first = chain.backups().getFirst();
    return new Span(
        Instant.ofEpochMilli(first.millis()),
        first.revision(),
        Instant.ofEpochMilli(Math.max(first.millis(), chain.lastMillis())),
        chain.end().revision());
  }

  private static boolean overlaps(List<Span> spans, Span next) {
    return !spans.isEmpty()
        && !next.from.isAfter(spans.getLast().to)
        && next.fromRevision <= spans.getLast().toRevision;
  }

  private Span plus(Span next) {
    Instant end = next.to.isAfter(to) ? next.to : to;
    return new Span(from, fromRevision, end, Math.max(toRevision, next.toRevision));
  }

  /// The times are rounded inwards to seconds, so that both can be restored.
  @Override
  public String toString() {
    Instant first = from.plusMillis(999).truncatedTo(ChronoUnit.SECONDS);
    return "%s (revision %d) to %s (revision %d)"
        .formatted(
            Times.format(first.isAfter(to) ? to : first),
            fromRevision,
            Times.format(to),
            toRevision);
  }
}
