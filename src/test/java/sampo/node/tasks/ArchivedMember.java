package sampo.node.tasks;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import sampo.archive.Owner;
import sampo.config.BackupSettings;
import sampo.destination.Destination;
import sampo.destination.Encryption;
import sampo.destination.Location;
import sampo.destination.Upload;
import sampo.raft.proposal.wire.Proposal;
import sampo.state.apply.AlarmMachine;
import sampo.state.apply.AuthMachine;
import sampo.state.apply.MemberTable;
import sampo.state.apply.StateMachine;
import sampo.state.apply.WriterTable;
import sampo.state.auth.AuthStore;
import sampo.state.lease.LeaseListener;
import sampo.state.lease.LeaseTable;
import sampo.state.mvcc.Store;
import sampo.state.mvcc.StoreLimits;
import sampo.state.mvcc.Throttle;
import sampo.storage.MemoryBackend;

/// The state machine, the store, the backups and the archive of a member, with a real directory, in
/// virtual time. The log is given, in place of Raft.
final class ArchivedMember {

  static final long CLUSTER = 7;

  final ArchivedLog log;
  final MemoryBackend backend = new MemoryBackend();
  private final Owner owner;
  private final Path directory;
  private final BackupSettings settings;
  private final InstantSource clock;

  boolean hasLeader = true;
  boolean isDestinationDown;

  /// Whether the next commit of a file succeeds, and reports a failure.
  boolean losesResponse;

  long diskReserve;

  Store store;
  ContinuousArchive archive;
  private StateMachine machine;
  private ScheduledBackups backups;

  ArchivedMember(
      Owner owner,
      ArchivedLog log,
      Path directory,
      Duration interval,
      BackupSettings.Keep keep,
      InstantSource clock) {
    this.owner = owner;
    this.log = log;
    this.directory = directory;
    this.clock = clock;
    this.settings =
        new BackupSettings(
            new Location.Directory(directory), Encryption.NONE, interval, keep, true);
    this.store = Store.open(backend, StoreLimits.defaults());
    this.machine = machine(store, new LeaseTable(LeaseListener.NONE));
    var files = new BackupDirectory(settings, settings.open(), owner, directory, 0);
    this.archive = new ContinuousArchive(settings.open(), owner, files, member(), clock, () -> 0);
    this.backups = new ScheduledBackups(settings, files, member(), null, clock);
    restart();
  }

  static StateMachine machine(Store store, LeaseTable leases) {
    leases.restore(store);
    return new StateMachine(
        leases,
        AlarmMachine.of(List.of()),
        MemberTable.of(List.of()),
        AuthMachine.restore(store, AuthStore.fresh()),
        WriterTable.of(store));
  }

  /// Starts a new process, without a last segment of the old one.
  void restart() {
    archive.archiver().stop();
    var leases = new LeaseTable(LeaseListener.NONE);
    store = Store.open(backend, StoreLimits.defaults(), leases);
    machine = machine(store, leases);
    var destination = new Unreliable(settings.open());
    var files = new BackupDirectory(settings, destination, owner, directory, diskReserve);
    archive =
        new ContinuousArchive(
            destination, owner, files, member(), clock, () -> clock.millis() * 1_000_000);
    backups = new ScheduledBackups(settings, files, member(), archive.archiver(), clock);
  }

  private ScheduledBackups.Member member() {
    return new ScheduledBackups.Member(
        () -> new BackupTimes.Turn(0, 1),
        () -> {
          if (!hasLeader) {
            return CompletableFuture.failedFuture(new IOException("no leader"));
          }
          apply(Integer.MAX_VALUE);
          return CompletableFuture.completedFuture(true);
        },
        () -> false,
        store,
        Throttle.FULL);
  }

  /// Applies the next entries in one batch, and removes what they compact.
  void apply(int most) {
    apply(store, machine, log, most);
  }

  static void apply(Store store, StateMachine machine, ArchivedLog log, int most) {
    int from = (int) store.appliedIndex();
    var entries = log.entries().stream().skip(from).limit(most).toList();
    if (entries.isEmpty()) {
      return;
    }
    var batch = store.begin();
    for (var entry : entries) {
      if (entry.proposal().getRequestCase() != Proposal.RequestCase.REQUEST_NOT_SET) {
        var _ = machine.apply(batch, entry.proposal());
      }
    }
    batch.commit(from + (long) entries.size(), 1);
    machine.committed();
    while (store.compactSlice(50)) {}
  }

  /// Runs the periodic tasks once.
  void tick() throws InterruptedException {
    archive.tick();
    backups.tick();
  }

  /// The member's directory, which fails on demand, and which it cannot read, as with encryption.
  private final class Unreliable implements Destination {
    private final Destination real;

    Unreliable(Destination real) {
      this.real = real;
    }

    private Destination up() throws IOException {
      if (isDestinationDown) {
        throw new IOException("the destination is down");
      }
      return real;
    }

    @Override
    public List<Entry> list(String prefix) throws IOException {
      return up().list(prefix);
    }

    @Override
    public InputStream read(String name) {
      throw new AssertionError("a member reads " + name);
    }

    @Override
    public Optional<Path> inPlace(String name) {
      return Optional.empty();
    }

    @Override
    public Upload create(String name, long expectedBytes) throws IOException {
      Upload upload = up().create(name, expectedBytes);
      return new Upload() {
        @Override
        protected void append(byte[] bytes, int offset, int length) throws IOException {
          upload.write(bytes, offset, length);
        }

        @Override
        protected void complete() throws IOException {
          upload.commit();
          if (losesResponse) {
            losesResponse = false;
            throw new IOException("no response");
          }
        }

        @Override
        protected void release() throws IOException {
          upload.close();
        }
      };
    }

    @Override
    public void delete(String name) throws IOException {
      up().delete(name);
    }

    @Override
    public void discardUnfinished(String prefix) throws IOException {
      up().discardUnfinished(prefix);
    }

    @Override
    public void close() {}

    @Override
    public String toString() {
      return real.toString();
    }
  }
}
