package torture.ask;

import static sampo.tools.verify.Guarantee.FENCING_TOKENS_GROW;
import static sampo.tools.verify.Guarantee.LOCK_HAS_ONE_OWNER;

import java.util.Collection;
import java.util.Comparator;
import java.util.function.Consumer;
import sampo.tools.verify.Violation;

/// Compares each turn at a lock with the turns that began before it.
final class LockChecker {

  private LockChecker() {}

  /// @param turns in any order
  static void judge(String lock, Collection<LockTurn> turns, Consumer<Violation> violations) {
    var inOrder = turns.stream().sorted(Comparator.comparingLong(LockTurn::firstNanos)).toList();
    LockTurn longest = null;
    LockTurn highest = null;
    for (var turn : inOrder) {
      if (longest != null && longest.lastNanos() >= turn.firstNanos()) {
        violations.accept(
            new Violation(LOCK_HAS_ONE_OWNER, lock, "belonged to " + turn + ", and to " + longest));
      }
      if (highest != null && highest.token() >= turn.token()) {
        violations.accept(
            new Violation(FENCING_TOKENS_GROW, lock, "belonged to " + turn + " after " + highest));
      }
      longest = longest == null || turn.lastNanos() > longest.lastNanos() ? turn : longest;
      highest = highest == null || turn.token() > highest.token() ? turn : highest;
    }
  }

  /// Checks that a semaphore never has more owners than places.
  static void judgePlaces(
      String semaphore, int places, Collection<LockTurn> turns, Consumer<Violation> violations) {
    for (var turn : turns) {
      long begun = turn.firstNanos();
      var owners =
          turns.stream()
              .filter(one -> one.firstNanos() <= begun && begun <= one.lastNanos())
              .toList();
      if (owners.size() > places) {
        violations.accept(new Violation(LOCK_HAS_ONE_OWNER, semaphore, "belonged to " + owners));
      }
    }
  }
}
