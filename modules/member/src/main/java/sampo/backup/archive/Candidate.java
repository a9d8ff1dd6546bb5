package sampo.backup.archive;

import java.time.Instant;
import java.util.Map;
import sampo.history.Times;

/// A timeline in a destination, as a user needs to know it for a choice.
///
/// @param origin how it has begun, in words
/// @param from the time from which it is known to have run
/// @param to the time of its newest file
/// @param revision the newest one; -1 if no name tells
/// @param keys the number of keys then; -1 if no name tells
/// @param members the time of the newest file of each member
public record Candidate(
    long clusterId,
    long timeline,
    String origin,
    Instant from,
    Instant to,
    long revision,
    long keys,
    Map<String, Instant> members) {

  @Override
  public String toString() {
    return "timeline %016x of cluster %016x (%s): %s to %s%s%s; %s"
        .formatted(
            timeline,
            clusterId,
            String.join(", ", members.keySet()),
            Times.format(from),
            Times.format(to),
            revision < 0 ? "" : ", revision " + revision,
            keys < 0 ? "" : ", " + keys + (keys == 1 ? " key" : " keys"),
            origin);
  }
}
