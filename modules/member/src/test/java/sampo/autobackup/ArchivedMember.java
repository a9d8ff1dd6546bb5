package sampo.autobackup;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import sampo.backup.archive.Archiver;
import sampo.backup.archive.Keep;
import sampo.backup.archive.Merger;
import sampo.backup.archive.Owner;
import sampo.backup.destination.Encryption;
import sampo.backup.destination.Location;
import sampo.backup.destination.ServerSideEncryption;
import sampo.config.BackupSettings;
import sampo.fixture.Defaults;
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
import sampo.state.mvcc.Throttle;
import sampo.storage.MemoryBackend;

/// The state machine, the store, the backups and the archive of a member, with a real directory, in
/// virtual time. The log is given, in place of Raft, because the tests choose the time and the term
/// of each entry, and apply one log to forks and copies of a member.
final class ArchivedMember {

  static final long CLUSTER = 7;

  final ArchivedLog log;
  final MemoryBackend backend = new MemoryBackend();
  final Owner owner;
  final WatchedDestination destination;
  private final Path directory;
  private final InstantSource clock;

  /// These take effect with the next [#restart].
  BackupSettings settings;

  long diskReserve;

  boolean hasLeader = true;

  Store store;
  @Nullable ContinuousArchive archive;
  BackupDirectory files;
  BackupEpoch epoch;
  BackupHealth health;
  ScheduledBackups backups;
  private StateMachine machine;

  ArchivedMember(
      Owner owner,
      ArchivedLog log,
      Path directory,
      Duration interval,
      Keep keep,
      InstantSource clock) {
    this(
        owner,
        log,
        new BackupSettings(
            new Location.Directory(directory),
            Encryption.NONE,
            interval,
            keep,
            true,
            ServerSideEncryption.DEFAULT),
        clock);
  }

  @SuppressWarnings("NullAway.Init") // restart() sets the fields
  ArchivedMember(Owner owner, ArchivedLog log, BackupSettings settings, InstantSource clock) {
    this.owner = owner;
    this.log = log;
    this.settings = settings;
    this.directory = Objects.requireNonNull(Objects.requireNonNull(settings.folder()).getParent());
    this.clock = clock;
    this.destination = new WatchedDestination(settings.open());
    log.restored.accept(backend);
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

  ContinuousArchive archive() {
    return Objects.requireNonNull(archive);
  }

  void encrypt(Encryption encryption) {
    settings =
        new BackupSettings(
            settings.location(),
            encryption,
            settings.interval(),
            settings.keep(),
            settings.continuous(),
            ServerSideEncryption.DEFAULT);
  }

  /// Ends the process, without a last segment.
  void kill() {
    if (archive != null) {
      archive.archiver().stop();
    }
  }

  /// Starts a new process, without a last segment of the old one.
  void restart() {
    kill();
    var leases = new LeaseTable(LeaseListener.NONE);
    store = Store.open(backend, Defaults.storeLimits(), leases);
    machine = machine(store, leases);
    destination.real = settings.open();
    epoch = new BackupEpoch(store, this::confirm, this::publish);
    files = new BackupDirectory(settings, destination, owner, directory, diskReserve, () -> 0);
    var member =
        new ScheduledBackups.Member(
            () -> new BackupTimes.Turn(0, 1), epoch, () -> false, store, Throttle.FULL);
    var merger = new Merger(destination, owner, directory, 0);
    var target =
        new Archiver.Target(destination, owner, settings.encryption().fingerprint(), merger);
    archive =
        settings.continuous()
            ? new ContinuousArchive(target, files, member, clock, () -> clock.millis() * 1_000_000)
            : null;
    var archiver = archive == null ? null : archive.archiver();
    health = new BackupHealth(settings, files, store, archiver, clock);
    backups = new ScheduledBackups(settings, files, member, health, clock);
  }

  private CompletableFuture<Boolean> confirm() {
    if (!hasLeader) {
      return CompletableFuture.failedFuture(new IOException("no leader"));
    }
    apply(Integer.MAX_VALUE);
    return CompletableFuture.completedFuture(true);
  }

  private CompletableFuture<Boolean> publish() {
    log.millis = clock.millis();
    log.publish();
    return confirm();
  }

  /// Applies the next entries in one batch, and removes what they compact.
  void apply(int most) {
    apply(store, machine, log, most);
  }

  static void apply(Store store, StateMachine machine, ArchivedLog log, int most) {
    int index = (int) store.appliedIndex();
    var entries =
        log.entries().subList(index, (int) Math.min(log.entries().size(), index + (long) most));
    if (entries.isEmpty()) {
      return;
    }
    var batch = store.begin();
    for (var entry : entries) {
      boolean isNoOp = entry.proposal().getRequestCase() == Proposal.RequestCase.REQUEST_NOT_SET;
      boolean isRecorded = ++index > log.unrecorded;
      if (isRecorded && isNoOp) {
        batch.recordNoOp(index, entry.term());
      } else if (isRecorded) {
        batch.recordEntry(index, entry.term(), entry.proposal());
      }
      if (!isNoOp) {
        var _ = machine.apply(batch, entry.proposal());
      }
    }
    batch.commit(index, entries.getLast().term());
    machine.committed();
    while (store.compactSlice(50)) {}
  }

  /// Runs the periodic tasks, as often as they would run within a moment.
  void tick() throws InterruptedException {
    if (archive != null) {
      archive.tick();
      archive.merge(clock.instant());
    }
    health.tick();
    backups.tick(() -> {});
    health.tick();
  }
}
