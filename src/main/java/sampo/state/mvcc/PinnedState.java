package sampo.state.mvcc;

import com.google.protobuf.Empty;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import java.util.concurrent.CancellationException;
import sampo.etcd.mvccpb.KeyValue;
import sampo.state.mvcc.index.IndexNode;
import sampo.state.mvcc.index.KeyRevision;
import sampo.state.mvcc.read.RowPins;

/// A committed state whose rows stay readable until it is closed, whatever is compacted meanwhile.
final class PinnedState implements ReadState, AutoCloseable {

  private final Store store;
  private final CommittedState state;
  private final RowPins.Pin pin;

  PinnedState(Store store, CommittedState state, RowPins.Pin pin) {
    this.store = store;
    this.state = state;
    this.pin = pin;
  }

  @Override
  public IndexNode index() {
    return state.index();
  }

  @Override
  public long revision() {
    return state.revision();
  }

  @Override
  public long compactRevision() {
    return state.compactRevision();
  }

  @Override
  public KeyValue keyValue(byte[] key, KeyRevision keyRevision) {
    var cached = store.values().get(keyRevision);
    return cached != null ? cached : store.values().parse(deleted(keyRevision), keyRevision);
  }

  @Override
  public KeyValue scan(byte[] key, KeyRevision keyRevision) {
    return store.values().parse(row(keyRevision), keyRevision);
  }

  private byte[] row(KeyRevision keyRevision) {
    byte[] row = store.values().row(keyRevision);
    return row != null ? row : deleted(keyRevision);
  }

  /// A message without known fields keeps all that it has parsed.
  @Override
  public MessageLite stored(byte[] key, KeyRevision keyRevision) {
    try {
      return Empty.parseFrom(row(keyRevision));
    } catch (InvalidProtocolBufferException malformed) {
      throw store.damaged("revision " + keyRevision.main() + " is unreadable");
    }
  }

  private byte[] deleted(KeyRevision keyRevision) {
    byte[] row = pin.deleted(RowKey.of(keyRevision));
    if (row != null) {
      return row;
    }
    if (pin.isClosed()) {
      throw new CancellationException("the read has ended");
    }
    throw store.damaged("revision " + keyRevision.main() + " has lost its row");
  }

  /// Thread-safe.
  @Override
  public void close() {
    pin.close();
  }
}
