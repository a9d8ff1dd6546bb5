package sampo.autobackup;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import sampo.util.DoublingBackoff;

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

  /// The least time from a backup to one that the files need. It doubles while that does not help.
  private static final Duration SHORTEST_INTERVAL = Duration.ofSeconds(10);

  private final Duration interval;
  private final Instant started;
  private @Nullable Instant last;
  private @Nullable Instant retry;
  private int failures;

  /// The number of backups that were needed since the files were last in order.
  private int needs;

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
    var least = backoff(SHORTEST_INTERVAL, interval, needs++);
    retry = last == null || last.isAfter(now) ? now : last.plus(least);
    failures = 0;
  }

  /// Notes that the files are in order.
  void healed() {
    needs = 0;
  }

  boolean hasSaved() {
    return last != null;
  }

  void failed(Instant now) {
    retry = now.plus(backoff(SOON, interval.dividedBy(2), failures++));
  }

  /// At most the limit, and at most [#LONGEST_RETRY].
  private static Duration backoff(Duration first, Duration limit, int doublings) {
    var backoff = new DoublingBackoff(first.toNanos(), min(LONGEST_RETRY, limit).toNanos());
    return Duration.ofNanos(backoff.at(doublings));
  }

  /// The time of the next backup.
  ///
  /// @param now a last backup after it is not believed: the clock was wrong
  Instant next(Turn turn, Instant now) {
    if (retry != null) {
      // A retry that is further away than any was planned by a clock that has stepped back since.
      return retry.isAfter(now.plus(LONGEST_RETRY)) ? now : retry;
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
