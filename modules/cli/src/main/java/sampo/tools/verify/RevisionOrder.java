package sampo.tools.verify;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;

/// Checks the store revisions against real time: a response never has an older revision than a
/// response that arrived before its request was sent, and a write always has a newer one.
final class RevisionOrder {

  private RevisionOrder() {}

  /// Returns two operations that contradict this rule, if there are any. Serializable reads may be
  /// old.
  static Optional<Verdict.NotLinearizable> firstViolation(List<Operation> operations) {
    var byCall =
        operations.stream()
            .filter(operation -> ResponseFacts.of(operation).revision() != ResponseFacts.NONE)
            .sorted(Comparator.comparingLong(Operation::call))
            .toList();
    var open = new PriorityQueue<>(Comparator.comparingLong(Operation::end));
    var newest = Optional.<Operation>empty();
    for (var operation : byCall) {
      while (!open.isEmpty() && open.peek().end() < operation.call()) {
        var ended = open.poll();
        if (newest.isEmpty()
            || ResponseFacts.of(ended).revision() > ResponseFacts.of(newest.get()).revision()) {
          newest = Optional.of(ended);
        }
      }
      if (newest.isPresent() && contradicts(newest.get(), operation)) {
        return Optional.of(
            new Verdict.NotLinearizable(List.of(newest.get(), operation), List.of()));
      }
      open.add(operation);
    }
    return Optional.empty();
  }

  private static boolean contradicts(Operation earlier, Operation later) {
    var difference = ResponseFacts.of(later).revision() - ResponseFacts.of(earlier).revision();
    return !later.isSerializable()
        && (difference < 0 || (difference == 0 && ResponseFacts.of(later).wrote()));
  }
}
