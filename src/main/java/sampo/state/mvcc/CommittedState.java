package sampo.state.mvcc;

import sampo.etcd.mvccpb.KeyValue;
import sampo.state.mvcc.index.IndexNode;
import sampo.state.mvcc.index.KeyRevision;

/// The keys after one commit: the immutable index in memory, and the values on disk. [View] adds
/// the requests of clients to it.
final class CommittedState implements ReadState {

  private final Store store;
  private final IndexNode index;
  private final StoreHead head;

  CommittedState(Store store, IndexNode index, StoreHead head) {
    this.store = store;
    this.index = index;
    this.head = head;
  }

  StoreHead head() {
    return head;
  }

  @Override
  public IndexNode index() {
    return index;
  }

  @Override
  public long revision() {
    return head.revision();
  }

  @Override
  public long compactRevision() {
    return head.compactRevision();
  }

  /// @throws CompactedDuringRead if a later compaction has deleted the row
  @Override
  public KeyValue keyValue(byte[] key, KeyRevision keyRevision) {
    KeyValue pair = store.values().get(keyRevision);
    if (pair != null) {
      return pair;
    }
    if (store.view().compactRevision() > compactRevision()) {
      throw new CompactedDuringRead();
    }
    throw store.damaged("revision " + keyRevision.main() + " has lost its row");
  }

  /// Raised when a compaction has deleted rows that a read on an older view still needed.
  static final class CompactedDuringRead extends RuntimeException {
    private static final long serialVersionUID = 1L;

    CompactedDuringRead() {
      super("overtaken by a compaction", null, false, false);
    }
  }
}
