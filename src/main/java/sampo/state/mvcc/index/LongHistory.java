package sampo.state.mvcc.index;

/// A history that a leaf holds as an object, unlike a [ShortHistory].
sealed interface LongHistory extends KeyHistory permits PackedHistory, ChunkedHistory {

  /// The approximate memory of this history, in bytes.
  long memory();

  @Override
  LongHistory append(KeyRevision next);
}
