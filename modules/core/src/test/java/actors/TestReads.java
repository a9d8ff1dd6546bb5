package actors;

import java.util.stream.Stream;
import sampo.raft.proposal.ReadBatch;

/// A batch of one read, known by its name.
record TestReads(String name) implements ReadBatch {

  /// A message that brings one read.
  static Raft.Read read(String name) {
    return new Raft.Read(() -> new TestReads(name));
  }

  /// A message whose reads another message has taken already.
  static Raft.Read nothing() {
    return new Raft.Read(() ->
        new ReadBatch() {
          @Override
          public boolean isEmpty() {
            return true;
          }

          @Override
          public void serve() {
            throw new AssertionError("nothing to serve");
          }
        });
  }

  /// The order to the applier to serve these reads at `index`.
  static Applier.ReadAt servedAt(long index, String... names) {
    return new Applier.ReadAt(index, Stream.of(names).<ReadBatch>map(TestReads::new).toList());
  }

  @Override
  public void serve() {
    throw new AssertionError("a role never serves a read itself: " + name);
  }
}
