package sampo.backup.archive;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The newest state that the files of a member restore with the key of its current recipients.
///
/// @param millis the time of that state since the epoch; 0 if there is none
/// @param revision its revision; 0 if there is none
/// @param backup the newest backup that is a base for it
public record Restorable(
    Problem problem, long millis, long revision, @Nullable SavedBackup backup) {

  /// Why the location does not restore what the member has written there. A new backup ends each.
  public enum Problem {
    NONE,
    /// No backup is there, or the last one has vanished.
    NO_BACKUP,
    /// Changes after the last backup are missing.
    BROKEN_CHAIN,
    /// The files are encrypted to other recipients than the current ones.
    OTHER_RECIPIENTS
  }

  public static final Restorable NOTHING = new Restorable(Problem.NO_BACKUP, 0, 0, null);

  private record State(long index, long revision, long millis) {}

  /// @param own the member's files in a listing
  /// @param archived how far its archive was written before that listing; null for no archive
  /// @param saved the last backup that was there before that listing; null for none
  public static Restorable of(
      MemberFiles own,
      int recipients,
      Archiver.@Nullable Progress archived,
      @Nullable SavedBackup saved) {
    MemberFiles usable =
        own.with(
            backup -> backup.isWhole() && backup.stamp().recipients() == recipients,
            _ -> true,
            each -> each.stamp().recipients() == recipients && own.bytes(each.name()) > 0);
    boolean hasOtherKey =
        own.backups().reversed().stream()
            .filter(SavedBackup::isWhole)
            .limit(1)
            .anyMatch(newest -> newest.stamp().recipients() != recipients);
    if (usable.backups().isEmpty()) {
      return hasOtherKey ? new Restorable(Problem.OTHER_RECIPIENTS, 0, 0, null) : NOTHING;
    }
    SavedBackup base = usable.backups().getLast();
    List<Chain> chains = usable.chains().stream().filter(c -> !c.backups().isEmpty()).toList();
    State newest =
        Stream.concat(
                Stream.of(new State(base.index(), base.revision(), base.millis())),
                chains.stream().map(c -> new State(c.end().index(), c.end().revision(), c.until())))
            .max(Comparator.comparingLong(State::index).thenComparingLong(State::millis))
            .orElseThrow();
    Problem problem;
    if (hasOtherKey) {
      problem = Problem.OTHER_RECIPIENTS;
    } else if (archived == null) {
      problem = saved != null && saved.index() > base.index() ? Problem.NO_BACKUP : Problem.NONE;
    } else {
      problem = reaches(base, chains, archived.last()) ? Problem.NONE : Problem.BROKEN_CHAIN;
    }
    return new Restorable(problem, newest.millis, newest.revision, base);
  }

  /// Whether a segment and its successors can be restored.
  private static boolean reaches(SavedBackup base, List<Chain> chains, Segment last) {
    return base.index() >= last.to().index()
        || chains.stream()
            .flatMap(chain -> chain.segments().stream())
            .anyMatch(each -> each.hash() == last.hash() || each.to().index() > last.to().index());
  }
}
