package sampo.state.mvcc.index;

import org.jspecify.annotations.Nullable;

/// One revision of a key, without the key and the value. It is also the whole history of a key that
/// has no other revision. This saves memory, because most keys of a store have only one.
///
/// @param sub the position among the changes of the same store revision, from 0
/// @param main the store revision, which clients see as `mod_revision`
/// @param create `create_revision`; 0 for a tombstone
/// @param version the number of writes since the key was created, from 1; 0 for a tombstone
/// @param lease the id of the lease of the key; 0 for none
/// @param bytes the size of its row, key and value
public record KeyRevision(int sub, long main, long create, long version, long lease, int bytes)
    implements KeyHistory {

  /// A revision that has no row.
  public KeyRevision(int sub, long main, long create, long version, long lease) {
    this(sub, main, create, version, lease, 0);
  }

  /// The deletion of a key.
  public static KeyRevision tombstone(long main, int sub, int bytes) {
    return new KeyRevision(sub, main, 0, 0, 0, bytes);
  }

  public boolean isTombstone() {
    return version == 0;
  }

  /// Whether this can be the next revision of a key after `before`. Versions count up from the
  /// creation of a key to its deletion.
  public boolean follows(KeyRevision before) {
    return isTombstone()
        ? !before.isTombstone()
        : version == before.version + 1 && (version == 1 || create == before.create);
  }

  @Override
  public @Nullable KeyRevision at(long revision) {
    return main <= revision ? newest() : null;
  }

  @Override
  public @Nullable KeyRevision newest() {
    return isTombstone() ? null : this;
  }

  @Override
  public long newestMain() {
    return main;
  }

  @Override
  public int size() {
    return 1;
  }

  @Override
  public long weight() {
    return bytes;
  }

  @Override
  public KeyRevision get(int i) {
    if (i != 0) {
      throw new IndexOutOfBoundsException(i);
    }
    return this;
  }

  @Override
  public KeyHistory append(KeyRevision next) {
    return next.isTombstone() && !isTombstone()
        ? new DeletedKey(this, next.main, next.sub, next.bytes)
        : PackedHistory.of(this, next);
  }

  @Override
  public int dead(long compacted) {
    return isTombstone() && main < compacted ? 1 : 0;
  }

  @Override
  public @Nullable KeyHistory dropOldest(int count) {
    return count == 0 ? this : null;
  }
}
