package sampo.tools.verify.permissions;

import static sampo.tools.verify.Guarantee.PERMITTED;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import sampo.tools.verify.Violation;

/// Compares the decisions of members about watchers with the permissions of their users.
///
/// A member checks the permissions when it creates a watcher, and again after each change, with the
/// users and roles that it has applied by then. So there must be a moment between `since` and the
/// response at which the permissions of the user justify the decision.
public final class PermissionChecker {

  /// A period in which a role may have had these permissions.
  private record Period(long from, long to, Set<KeySpan> spans) {

    boolean mayBeWithin(WatchDecision decision) {
      return from <= decision.received() && decision.since() <= to;
    }

    boolean covers(KeySpan keys) {
      var allowed = new BitSet();
      spans.forEach(span -> allowed.set(span.first(), span.end()));
      return allowed.nextClearBit(keys.first()) >= keys.end();
    }
  }

  private final Map<String, List<Period>> periods = new HashMap<>();
  private final Consumer<Violation> violations;

  /// @param changes all permission changes; those of one user in order
  public PermissionChecker(List<PermissionChange> changes, Consumer<Violation> violations) {
    this.violations = violations;
    changes.stream()
        .collect(Collectors.groupingBy(PermissionChange::user))
        .forEach((user, some) -> periods.put(user, periods(some)));
  }

  /// A period begins when a change is sent, and ends when the response to the next change arrives.
  /// So two consecutive periods overlap.
  private static List<Period> periods(List<PermissionChange> changes) {
    var periods = new ArrayList<Period>();
    var spans = new HashSet<KeySpan>();
    long from = Long.MIN_VALUE;
    for (PermissionChange change : changes) {
      periods.add(new Period(from, change.received(), Set.copyOf(spans)));
      var _ = change.isGranted() ? spans.add(change.keys()) : spans.remove(change.keys());
      from = change.sent();
    }
    periods.add(new Period(from, Long.MAX_VALUE, Set.copyOf(spans)));
    return periods;
  }

  public void judge(WatchDecision decision) {
    List<Period> possible =
        periods.getOrDefault(decision.user(), periods(List.of())).stream()
            .filter(period -> period.mayBeWithin(decision))
            .toList();
    if (possible.stream()
        .noneMatch(period -> period.covers(decision.keys()) == decision.isCreated())) {
      violations.accept(
          new Violation(
              PERMITTED,
              decision.user() + " at " + decision.endpoint(),
              "was %s of %s and could read %s"
                  .formatted(
                      decision.isCreated() ? "given a watch or an event" : "denied a watch",
                      decision.keys(),
                      possible.stream().map(Period::spans).toList())));
    }
  }
}
