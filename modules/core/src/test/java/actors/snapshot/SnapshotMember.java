package actors.snapshot;

import actors.peers.Peers;
import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.fixture.Defaults;
import sampo.raft.MemberId;
import sampo.state.mvcc.BackupSource;
import sampo.state.mvcc.BackupStream;
import sampo.state.mvcc.Store;
import sampo.storage.MemoryBackend;

/// A member with a store, and what its [SnapshotTransfer] did. It installs snapshots in memory.
final class SnapshotMember implements AutoCloseable {

  final MemberId id;
  final MemoryBackend backend = new MemoryBackend();
  final Store store = Store.open(backend, Defaults.storeLimits());

  /// The calls of the listener, as text.
  final List<String> sending = new CopyOnWriteArrayList<>();

  /// The results of all attempts to install a snapshot: "installed", or the reason of the failure.
  final List<String> results = new CopyOnWriteArrayList<>();

  /// The number of calls of [SnapshotTransfer.Target#received].
  final AtomicInteger received = new AtomicInteger();

  /// The restorer reads nothing before this latch is open.
  volatile CountDownLatch reading = new CountDownLatch(0);

  private volatile MemoryBackend installed = new MemoryBackend();
  private final ExecutorService restoring = Executors.newSingleThreadExecutor();
  private long lastTransfer;

  SnapshotMember(long id) {
    this.id = new MemberId(id);
  }

  /// The surroundings of the actor in a cluster of four members.
  SnapshotTransfer.Context context(Peers<SnapshotTransfer.Rpc> peers) {
    return new SnapshotTransfer.Context(
        id,
        other -> !other.equals(id),
        peers,
        () -> id.value() * 1000 + ++lastTransfer,
        new SnapshotTransfer.Source(store::snapshot, new Calls(), () -> {}),
        new SnapshotTransfer.Target(this::restore, restoring, received::incrementAndGet),
        null);
  }

  private void restore(InputStream snapshot) throws IOException {
    var into = new MemoryBackend();
    try {
      reading.await();
      new BackupStream(snapshot).install(into);
      installed = into;
      results.add("installed");
    } catch (IOException failed) {
      results.add(String.valueOf(failed.getMessage()));
      throw failed;
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  /// Writes keys with values of 1000 bytes, and a row of a table.
  void write(int keys) {
    var value = ByteString.copyFrom(new byte[1000]);
    for (int i = 0; i < keys; i++) {
      var key = ByteString.copyFromUtf8("k" + store.view().revision());
      var batch = store.begin();
      batch.put(PutRequest.newBuilder().setKey(key).setValue(value).build());
      batch.commit(store.appliedIndex() + 1, 3);
    }
    var batch = store.begin();
    batch.putRow("members", ByteString.copyFromUtf8("m"), ByteString.copyFromUtf8("row"));
    batch.commit(store.appliedIndex() + 1, 3);
  }

  /// A backup of the store.
  byte[] backup() {
    return bytes(store.snapshot());
  }

  /// A backup of the store that was installed last.
  byte[] installedBackup() {
    return bytes(Store.open(installed, Defaults.storeLimits()).snapshot());
  }

  private static byte[] bytes(BackupSource source) {
    var bytes = new ByteArrayOutputStream();
    try (source) {
      for (byte[] piece = source.next(); piece != null; piece = source.next()) {
        bytes.writeBytes(piece);
      }
    }
    return bytes.toByteArray();
  }

  @Override
  public void close() {
    restoring.shutdownNow();
  }

  private final class Calls implements SnapshotTransfer.Listener {
    @Override
    public void begins(MemberId to, long appliedIndex) {
      sending.add("begins " + to.value() + " at " + appliedIndex);
    }

    @Override
    public void ends(MemberId to) {
      sending.add("ends " + to.value());
    }
  }
}
