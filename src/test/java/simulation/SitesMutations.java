package simulation;

import checkers.Property;
import java.util.List;
import java.util.stream.Stream;

/// Bugs that show only on long or thin links.
final class SitesMutations {

  private SitesMutations() {}

  static List<Mutation> all() {
    return Stream.of(
            Mutation.of(
                "the retry of a lease question cancels the attempt before it",
                Property.SLOW_LINKS_SERVE,
                "actors.LeaseQuestions",
                "new Asked(asked.askId(), leader,",
                "new Asked(askIds.getAsLong(), leader,"),
            Mutation.of(
                "a leader takes a large entry on a thin link for a stall",
                Property.SLOW_LINKS_SERVE,
                "sampo.raft.StallDetector",
                "MOST + awaitedBytes / BYTES_PER_CHECK",
                "MOST"))
        .map(mutation -> mutation.in(Focus.SITES))
        .toList();
  }
}
