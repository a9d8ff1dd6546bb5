package sampo.backup.past;

import java.time.Instant;
import java.util.Optional;
import sampo.backup.undo.StoredKeys;
import sampo.history.HistoryException;

/// The history of the store, back to the last compaction.
record StoreSource(StoreHistory store) implements PastSource {

  @Override
  public State exact(Wanted wanted) {
    long revision = wanted.revision().orElseThrow();
    if (!store.has(revision)) {
      throw HistoryException.tooOld("revision " + revision + " is compacted");
    }
    var keys = new StoredKeys(store.keyspace(), wanted.range(), revision);
    return new State(revision, keys, "the store; " + store.reach());
  }

  @Override
  public Optional<State> before(Instant time, Wanted wanted) {
    return Optional.empty();
  }

  @Override
  public boolean isForeign() {
    return false;
  }
}
