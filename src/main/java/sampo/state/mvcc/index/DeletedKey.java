package sampo.state.mvcc.index;

import org.jspecify.annotations.Nullable;

/// The history of a key that had one revision when it was deleted. One request can delete all keys
/// of a store, and most of them have such a history, so it takes little memory beside the revision
/// that the key had.
///
/// @param only the revision before the deletion
/// @param main the store revision of the deletion
/// @param sub the position of the deletion among the changes of its store revision
/// @param bytes the size of the row of the deletion
record DeletedKey(KeyRevision only, long main, int sub, int bytes) implements KeyHistory {

  private KeyRevision tombstone() {
    return KeyRevision.tombstone(main, sub, bytes);
  }

  @Override
  public @Nullable KeyRevision at(long revision) {
    return revision >= main ? null : only.at(revision);
  }

  @Override
  public @Nullable KeyRevision newest() {
    return null;
  }

  @Override
  public long newestMain() {
    return main;
  }

  @Override
  public int size() {
    return 2;
  }

  @Override
  public long weight() {
    return only.weight() + bytes;
  }

  @Override
  public KeyRevision get(int i) {
    return i == 1 ? tombstone() : only.get(i);
  }

  @Override
  public KeyHistory append(KeyRevision next) {
    return PackedHistory.of(only, tombstone()).append(next);
  }

  @Override
  public int dead(long compacted) {
    if (compacted < main) {
      return 0;
    }
    return compacted == main ? 1 : 2;
  }

  @Override
  public @Nullable KeyHistory dropOldest(int count) {
    return switch (count) {
      case 0 -> this;
      case 1 -> tombstone();
      default -> null;
    };
  }
}
