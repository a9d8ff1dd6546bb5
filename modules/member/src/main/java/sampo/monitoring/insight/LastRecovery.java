package sampo.monitoring.insight;

import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.Optional;
import sampo.history.Times;
import sampo.raft.Lineage;
import sampo.raft.Recovered;

/// The restore or continuation with which a cluster began, as its operators see it.
///
/// @param millis when the recovered cluster appended its first proposal, since 1970; 0 if unknown
public record LastRecovery(Recovered recovered, long millis) {

  /// Empty for a cluster that was founded. Of a recovery by Sampo 0.4 only the origin is known,
  /// which names a cluster only after a restore.
  public static Optional<LastRecovery> of(Lineage lineage) {
    return Optional.ofNullable(lineage.recovered())
        .or(() -> lineage.origins().stream().findFirst().map(LastRecovery::fromOrigin))
        .map(recovered -> new LastRecovery(recovered, Math.max(0, lineage.bornMillis())));
  }

  private static Recovered fromOrigin(Lineage.Origin origin) {
    var kind = origin.clusterId() == 0 ? Recovered.Kind.CONTINUATION : Recovered.Kind.RESTORE;
    return new Recovered(kind, origin.revision(), 0);
  }

  /// The kind, as the label of a metric.
  public String label() {
    return recovered.kind().name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// One sentence.
  public String text() {
    var form =
        switch (recovered.kind()) {
          case RESTORE -> "The cluster was restored at %s to the state of %s (revision %d).";
          case AUTOMATIC_RESTORE ->
              "The cluster was restored automatically at %s to the state of %s (revision %d).";
          case CONTINUATION ->
              "The cluster was continued from one member at %s, with the state of %s (revision"
                  + " %d).";
        };
    return String.format(
        Locale.ROOT, form, time(millis), time(recovered.stateMillis()), recovered.revision());
  }

  private static String time(long millis) {
    return millis == 0
        ? "an unknown time"
        : Times.format(Instant.ofEpochMilli(millis), ZoneOffset.UTC);
  }

  /// Adds the finding. It needs no action, because the cluster is healthy again.
  public void addTo(Diagnosis found) {
    found.add(
        "recovered", Finding.Severity.info, text() + " It lacks any write between these times.");
  }
}
