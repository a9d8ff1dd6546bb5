package actors.snapshot;

import actors.peers.Peers;
import actors.snapshot.SnapshotTransfer.Message;
import actors.snapshot.SnapshotTransfer.Rpc;
import com.google.protobuf.ByteString;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import sampo.config.ApplicationConf;
import sampo.config.flags.Flags;
import sampo.datadir.DataDirectory;
import sampo.datadir.SentFiles;
import sampo.datadir.StoreFiles;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.fixture.Defaults;
import sampo.raft.MemberId;
import sampo.state.mvcc.IndexCheckpoint;
import sampo.state.mvcc.LeaseCheck;
import sampo.state.mvcc.Store;
import sampo.state.mvcc.Throttle;
import sampo.state.mvcc.View;
import sampo.storage.JavaLevelDb;
import sampo.util.time.Time;

/// One run of a member, from startup to shutdown, with a data directory, LevelDB and a
/// [SnapshotTransfer] on a thread of its own. Its time advances by [#tick] only, except for the
/// timeouts of a [FileFetch].
final class DiskMember implements AutoCloseable {

  private static final int KEYS = 300;
  private static final int VALUE_BYTES = 10_000;

  /// The settings of a member.
  ///
  /// @param hasFiles false for a member that speaks only the protocol of 0.1 and 0.2
  record Setup(MemberId id, Path dataDir, boolean isNative, boolean hasFiles) {}

  final Setup setup;
  final Path directory;
  final Store store;
  final Transfers progress = new Transfers();

  /// The calls of the listener, as text.
  final List<String> keptLog = new CopyOnWriteArrayList<>();

  /// The [#content] of the store for each applied index at which an image was made.
  final Map<Long, Long> images = new ConcurrentHashMap<>();

  private final DataDirectory claimed;
  private final SentFiles sent;
  private final ExecutorService thread = Executors.newSingleThreadExecutor();
  private final SnapshotTransfer actor;

  /// @param takesProbe whether another member has announced that capability
  /// @param second the unit of the timeouts of a [FileFetch]
  DiskMember(
      Setup setup,
      Supplier<Set<MemberId>> others,
      Predicate<MemberId> takesProbe,
      Peers<Rpc> peers,
      Duration second) {
    this.setup = setup;
    this.directory = DataDirectory.of(setup.dataDir());
    this.claimed =
        DataDirectory.claim(Flags.parse("--name=a", "--data-dir=" + setup.dataDir()), Time.SYSTEM);

    Config file =
        ApplicationConf.load()
            .withValue("sampo.store.native", ConfigValueFactory.fromAnyRef(setup.isNative()));
    JavaLevelDb.open(DataDirectory.journal(directory)).close();
    this.store =
        Store.open(
            new StoreFiles(DataDirectory.store(directory)).open(file),
            Defaults.storeLimits(),
            LeaseCheck.NONE,
            new IndexCheckpoint(checkpoint(), 0));
    claimed.confirm();
    this.sent = new SentFiles(directory, this::whenSynced, Time.SYSTEM);
    var files =
        new FileTransfer(
            others,
            takesProbe,
            store::appliedIndex,
            new CommitLatency(System::nanoTime),
            sent,
            claimed.received().files(file),
            progress,
            0,
            second);
    this.actor =
        new SnapshotTransfer(
            new SnapshotTransfer.Context(
                setup.id(),
                _ -> true,
                peers,
                new SecureRandom()::nextLong,
                new SnapshotTransfer.Source(store::snapshot, new Calls(), () -> {}),
                claimed.received().target(file),
                setup.hasFiles() ? files : null),
            this::tell);
  }

  Path checkpoint() {
    return DataDirectory.storeIndex(directory).resolve("checkpoint");
  }

  private synchronized void whenSynced(Consumer<View> task) {
    store.sync();
    task.accept(store.view());
    images.put(store.appliedIndex(), content());
  }

  /// Drops the message if the member has stopped.
  void tell(Message message) {
    try {
      thread.execute(() -> actor.receive(message));
    } catch (RejectedExecutionException stopped) {
      // As on the network.
    }
  }

  /// Lets seconds pass, and waits until the actor has noted them.
  void tick(int seconds) {
    for (int i = 0; i < seconds; i++) {
      tell(SnapshotTransfer.Timer.TICK);
    }
    CompletableFuture.runAsync(() -> {}, thread).join();
  }

  boolean hasReceived() {
    return claimed.received().arrived().isDone();
  }

  /// Applies entries, whose content depends only on their index. Some are compactions.
  synchronized void write(int entries) {
    for (int i = 0; i < entries; i++) {
      long index = store.appliedIndex() + 1;
      var random = new SplittableRandom(index);
      var value = new byte[random.nextInt(2 * VALUE_BYTES)];
      random.nextBytes(value);
      var key = ByteString.copyFromUtf8("k" + random.nextInt(KEYS));
      var batch = store.begin();
      batch.put(PutRequest.newBuilder().setKey(key).setValue(ByteString.copyFrom(value)).build());
      if (index % 250 == 0) {
        batch.compact(CompactionRequest.newBuilder().setRevision(index - 100).build(), false);
        batch.putRow("members", key, key);
      }
      batch.commit(index, 3);
      boolean unused = store.compactSlice(3);
    }
  }

  /// Makes LevelDB write the rows in its log to a table, and rewrite the tables up to a revision.
  void rewriteTables(long revision) {
    store.defragment(revision, Throttle.FULL);
  }

  /// A checksum of all rows, and of all keys as the index finds them.
  synchronized long content() {
    var crc = new CRC32C();
    try (var rows = store.snapshot()) {
      // The last chunk is the CRC of the others, with which any content would have the same one.
      byte[] previous = {};
      for (byte[] chunk = rows.next(); chunk != null; chunk = rows.next()) {
        crc.update(previous);
        previous = chunk;
      }
    }
    var zero = ByteString.copyFrom(new byte[1]);
    var all = RangeRequest.newBuilder().setKey(zero).setRangeEnd(zero).build();
    crc.update(store.view().range(all).toByteArray());
    return crc.getValue();
  }

  /// Stops without accepting a received store, as a process that is killed.
  void crash() {
    stop();
    claimed.close();
  }

  /// Stops as a member does.
  @Override
  public void close() {
    stop();
    claimed.acceptReceived(store.appliedIndex());
    claimed.close();
  }

  private void stop() {
    sent.close();
    claimed.received().close();
    thread.close();
    actor.stop();
    store.close();
  }

  private final class Calls implements SnapshotTransfer.Listener {
    @Override
    public void begins(MemberId to, long appliedIndex) {
      keptLog.add("for " + to + " after " + appliedIndex);
    }

    @Override
    public void ends(MemberId to) {
      keptLog.add("not for " + to);
    }
  }
}
