package sampo.state.mvcc.index;

import org.jspecify.annotations.Nullable;

/// The revisions of one key that have not been removed, oldest first. There is at least one. A
/// deletion is a revision too, called a tombstone. Immutable.
///
/// There are three forms: [KeyRevision], if the key has only one revision, [DeletedKey], if it had
/// only one before it was deleted, and [LongHistory]. etcd calls this a key index, which has a list
/// of generations, one for each life of the key between creation and deletion. Here a generation is
/// a run of revisions whose versions count up from 1.
public sealed interface KeyHistory permits KeyRevision, DeletedKey, LongHistory {

  /// The revision of the key that was current at a store revision; null if the key did not exist
  /// then.
  @Nullable KeyRevision at(long revision);

  /// The newest revision; null if it is a tombstone.
  @Nullable KeyRevision newest();

  /// The store revision of the newest revision, tombstones included.
  long newestMain();

  /// The number of revisions.
  int size();

  /// The size of the rows of all revisions, in bytes.
  long weight();

  /// The revision number `i`, counted from 0. It may be a tombstone.
  KeyRevision get(int i);

  /// Returns this history with a newer revision added.
  ///
  /// A history shares its arrays with the one that was made from it. So only the newest history may
  /// be appended to. If an appended revision is undone, the next one overwrites it.
  KeyHistory append(KeyRevision next);

  /// The number of oldest revisions that no read at `compacted` or later can see. They do not count
  /// in the hash of the store, which members of different releases compare.
  ///
  /// The newest revision up to `compacted` stays visible, unless it is a tombstone of an earlier
  /// store revision.
  int dead(long compacted);

  /// Returns this history without its `count` oldest revisions; null if none is left.
  @Nullable KeyHistory dropOldest(int count);

  /// Whether the key exists now, which means that its newest revision is not a tombstone.
  default boolean live() {
    return newest() != null;
  }
}
