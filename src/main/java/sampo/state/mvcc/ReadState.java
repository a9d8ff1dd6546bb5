package sampo.state.mvcc;

import sampo.etcd.EtcdError;
import sampo.state.mvcc.index.IndexNode;
import sampo.state.mvcc.read.Rows;

/// The keys and values that a request reads: those of a commit ([CommittedState]) or of an open
/// batch ([Writer]).
interface ReadState extends Rows {

  /// The index of all keys.
  IndexNode index();

  /// The newest store revision.
  long revision();

  /// The revision of the last compaction, which is the oldest that can be read.
  long compactRevision();

  /// The store revision to read for the `revision` of a request. 0 and negative numbers stand for
  /// the newest one.
  ///
  /// Fails with COMPACTED and FUTURE_REVISION.
  default long readRevision(long asked) {
    if (asked > revision()) {
      throw EtcdError.FUTURE_REVISION.exception();
    }
    long revision = asked <= 0 ? revision() : asked;
    if (revision < compactRevision()) {
      throw EtcdError.COMPACTED.exception();
    }
    return revision;
  }
}
