package simulation;

import checkers.Property;
import java.util.List;

/// The bugs in writes that clients send again.
final class WriterMutations {

  private static final String TABLE = "sampo.state.apply.WriterTable";

  private WriterMutations() {}

  static List<Mutation> all() {
    return List.of(
            Mutation.of(
                "a write takes effect each time that it is sent",
                Property.LINEARIZABILITY,
                TABLE,
                "if (recorded != null) {",
                "if (recorded != null && recorded.size() > 1_000_000) {"),
            Mutation.of(
                "a delayed write takes effect after its client has given it up",
                Property.LINEARIZABILITY,
                TABLE,
                "id.getSequence() < writer.lowest ||",
                ""),
            Mutation.of(
                "a restart forgets the responses",
                Property.STATES_AGREE,
                TABLE,
                "add(writer, key.getLong(), row.value().substring(2 * Long.BYTES));",
                "add(writer, 0, row.value().substring(2 * Long.BYTES));"),
            Mutation.ofSnapshotWithout(
                "a snapshot has no writers", Property.STATES_AGREE, "writers"),
            Mutation.of(
                "only the member of the client records the pairs of a response",
                Property.LINEARIZABILITY,
                "actors.Applier",
                "proposal.hasWrite() || answers.areAwaited(proposal)",
                "answers.areAwaited(proposal)"))
        .stream()
        .map(mutation -> mutation.in(Focus.WRITERS))
        .toList();
  }
}
