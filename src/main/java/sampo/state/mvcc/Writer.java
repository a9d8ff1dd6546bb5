package sampo.state.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdException;
import sampo.etcd.KeyRange;
import sampo.etcd.mvccpb.KeyValue;
import sampo.state.mvcc.index.IndexEdit;
import sampo.state.mvcc.index.IndexLeaf;
import sampo.state.mvcc.index.IndexNode;
import sampo.state.mvcc.index.KeyHistory;
import sampo.state.mvcc.index.KeyRevision;

/// The state of an open batch: the keys as the proposals so far have left them.
///
/// All changes of a proposal have the same store revision, one above the revision before the
/// proposal. If a proposal fails or changes nothing, the next one uses that revision.
final class Writer implements ReadState {

  private final CommittedState base;
  private final LeaseCheck leases;
  private IndexEdit index;
  private final List<Change> changes = new ArrayList<>();

  private long revisionBefore;
  private long compactRevision;

  /// The position in `changes` at which the current proposal begins.
  private int begin;

  Writer(CommittedState base, LeaseCheck leases) {
    this.base = base;
    this.leases = leases;
    this.index = new IndexEdit(base.index());
    this.revisionBefore = base.revision();
    this.compactRevision = base.compactRevision();
  }

  /// Executes one proposal. If the store refuses it, its changes are undone. After any other
  /// failure the batch can only be abandoned.
  <T> T propose(Supplier<T> proposal) {
    try {
      T answer = proposal.get();
      revisionBefore = revision();
      changes.subList(begin, changes.size()).forEach(this::notifyLeases);
      return answer;
    } catch (EtcdException refused) {
      undo();
      throw refused;
    } finally {
      begin = changes.size();
    }
  }

  private void undo() {
    while (changes.size() > begin) {
      Change change = changes.removeLast();
      index.set(change.key().toByteArray(), change.before());
    }
  }

  /// Called only after a proposal has succeeded, so that a refused one leaves the leases unchanged.
  private void notifyLeases(Change change) {
    moveLease(change.key(), change.leaseBefore(), leaseAfter(change));
  }

  /// Gives all keys the leases back that they had before the batch.
  void restoreLeases() {
    for (Change change : changes.reversed()) {
      moveLease(change.key(), leaseAfter(change), change.leaseBefore());
    }
  }

  private static long leaseAfter(Change change) {
    return switch (change) {
      case Change.Put put -> put.keyRevision().lease();
      case Change.Deletion _ -> 0;
    };
  }

  private void moveLease(ByteString key, long from, long to) {
    if (from != to) {
      leases.moved(key, from, to);
    }
  }

  /// The keys as they are now, for a read after the batch has been committed.
  CommittedState freeze(Store store) {
    var root = index.root();
    // A new edit copies the nodes that it changes.
    index = new IndexEdit(root);
    return new CommittedState(store, root, new StoreHead(revision(), compactRevision, 0, 0));
  }

  /// All changes of the batch, in the order of their revisions.
  List<Change> changes() {
    return changes;
  }

  @Override
  public IndexNode index() {
    return index.root();
  }

  /// The revision that reads see. As soon as the current proposal has made a change, this is its
  /// revision.
  @Override
  public long revision() {
    return changes.size() > begin ? revisionBefore + 1 : revisionBefore;
  }

  @Override
  public long compactRevision() {
    return compactRevision;
  }

  void compact(long revision) {
    compactRevision = revision;
  }

  /// The newest revision of a key; null if the key does not exist.
  @Nullable KeyRevision newest(byte[] key) {
    KeyHistory history = index.get(key);
    return history == null ? null : history.newest();
  }

  void put(ByteString key, ByteString value, long lease) {
    byte[] bytes = key.toByteArray();
    KeyHistory before = index.get(bytes);
    KeyRevision previous = before == null ? null : before.newest();
    long main = revisionBefore + 1;
    long create = previous == null ? main : previous.create();
    long version = previous == null ? 1 : previous.version() + 1;
    KeyValue pair =
        KeyValue.newBuilder()
            .setKey(UnsafeByteOperations.unsafeWrap(bytes))
            .setCreateRevision(create)
            .setModRevision(main)
            .setVersion(version)
            .setValue(value)
            .setLease(lease)
            .build();
    int weight = RowKey.weight(false, pair.getSerializedSize());
    var keyRevision = new KeyRevision(nextSub(), main, create, version, lease, weight);
    change(bytes, new Change.Put(pair, keyRevision, before));
  }

  /// Deletes existing keys in the given order. Many are deleted as ranges, whose changes hold no
  /// copies of keys or histories.
  void delete(Collection<ByteString> keys) {
    if (keys.size() <= RevisionEvents.MANY) {
      keys.forEach(this::delete);
      return;
    }
    IndexNode before = index.freeze();
    for (ByteString key : keys) {
      byte[] from = key.toByteArray();
      byte[] to = Arrays.copyOf(from, from.length + 1);
      before.scan(from, to, revision(), false, at -> delete(at.leaf(), at.slot()));
    }
  }

  /// Deletes an existing key.
  private void delete(ByteString key) {
    byte[] bytes = key.toByteArray();
    KeyHistory before = index.get(bytes);
    change(bytes, new Change.KeyDeletion(key, revisionBefore + 1, nextSub(), before));
  }

  /// Deletes the existing keys of a range in key order, and returns their number.
  int delete(KeyRange range) {
    int before = changes.size();
    switch (range) {
      case KeyRange.OneKey(var key) -> {
        if (newest(key.toByteArray()) != null) {
          delete(key);
        }
      }
      case KeyRange.Span span ->
          index
              .freeze()
              .scan(
                  span.fromBytes(),
                  span.toBytes(),
                  revision(),
                  false,
                  at -> delete(at.leaf(), at.slot()));
    }
    return changes.size() - before;
  }

  private boolean delete(IndexLeaf leaf, int slot) {
    change(leaf.key(slot), new Change.RangeDeletion(leaf, slot, revisionBefore + 1, nextSub()));
    return true;
  }

  private int nextSub() {
    return changes.size() - begin;
  }

  private void change(byte[] key, Change change) {
    KeyHistory before = change.before();
    KeyRevision keyRevision = change.keyRevision();
    index.put(key, before == null ? keyRevision : before.append(keyRevision));
    changes.add(change);
  }

  @Override
  public KeyValue keyValue(byte[] key, KeyRevision keyRevision) {
    return keyRevision.main() > base.revision()
        ? unwritten(keyRevision)
        : base.keyValue(key, keyRevision);
  }

  private KeyValue unwritten(KeyRevision keyRevision) {
    int low = 0;
    int high = changes.size() - 1;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (isBefore(changes.get(middle), keyRevision)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return switch (changes.get(low)) {
      case Change.Put put -> put.pair();
      case Change.Deletion deletion ->
          throw new IllegalStateException("revision " + deletion.main() + " is a deletion");
    };
  }

  private static boolean isBefore(Change change, KeyRevision keyRevision) {
    return change.main() != keyRevision.main()
        ? change.main() < keyRevision.main()
        : change.sub() < keyRevision.sub();
  }
}
