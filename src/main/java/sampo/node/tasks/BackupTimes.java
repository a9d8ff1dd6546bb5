package sampo.node.tasks;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// Decides when a member saves its next backup.
///
/// The members of a cluster take turns. With three members and an interval of 6 hours, one saves at
/// 0:00, 6:00, 12:00 and 18:00 UTC, the next one 2 hours later, and the last one 4 hours later. A
/// restart changes none of these times. A backup that is missing, because the member was down or
/// new, follows soon after the start, and one that has failed follows sooner than the next one.
final class BackupTimes {

  /// The time from a start to a missing backup, for each member before this one and this one. Also
  /// the time from a failure to the next attempt, which doubles with each further failure.
  private static final Duration SOON = Duration.ofMinutes(1);

  private static final Duration LONGEST_RETRY = Duration.ofHours(1);

  /// The least time from a backup to one that the archive needs, however often it has gaps.
  private static final Duration SHORTEST_INTERVAL = Duration.ofSeconds(10);

  private final Duration interval;
  private final Instant started;
  private @Nullable Instant last;
  private @Nullable Instant retry;
  private int failures;

  /// The position of a member among all of its cluster.
  ///
  /// @param position from 0
  record Turn(int position, int members) {}

  BackupTimes(Duration interval, Instant started) {
    this.interval = interval;
    this.started = started;
  }

  /// @param at the time of the data of a good backup
  void saved(Instant at) {
    last = at;
    retry = null;
    failures = 0;
  }

  /// Asks for a backup at once, or shortly after the last one.
  void needed(Instant now) {
    retry = last == null || last.isAfter(now) ? now : last.plus(SHORTEST_INTERVAL);
    failures = 0;
  }

  void failed(Instant now) {
    var longest = min(LONGEST_RETRY, interval.dividedBy(2));
    retry = now.plus(min(longest, SOON.multipliedBy(1L << Math.min(failures, 10))));
    failures++;
  }

  /// The time of the next backup.
  ///
  /// @param now a last backup after it is not believed: the clock was wrong
  Instant next(Turn turn, Instant now) {
    if (retry != null) {
      return retry;
    }
    Instant soon =
        started.plus(
            min(SOON, interval.dividedBy(turn.members + 1)).multipliedBy(turn.position + 1));
    if (last == null || last.isAfter(now)) {
      return soon;
    }
    Instant planned = after(last, turn);
    return planned.isAfter(soon) ? planned : soon;
  }

  /// The first regular time of this member after another time.
  private Instant after(Instant time, Turn turn) {
    long every = interval.toMillis();
    long offset = every * turn.position / turn.members;
    long passed = Math.floorDiv(time.toEpochMilli() - offset, every);
    return Instant.ofEpochMilli((passed + 1) * every + offset);
  }

  private static Duration min(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }
}
