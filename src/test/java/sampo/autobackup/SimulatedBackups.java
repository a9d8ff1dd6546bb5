package sampo.autobackup;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import sampo.backup.archive.Archiver;
import sampo.backup.archive.Keep;
import sampo.backup.archive.Merger;
import sampo.backup.archive.Owner;
import sampo.backup.destination.Destination;
import sampo.backup.destination.Encryption;
import sampo.backup.destination.ServerSideEncryption;
import sampo.config.BackupSettings;
import sampo.state.mvcc.Store;
import sampo.state.mvcc.Throttle;
import sampo.util.time.Time;

/// The shipped archive and backups of a member, on the thread of the simulator in place of the
/// threads of [MemberBackups].
public final class SimulatedBackups {

  /// Segments are not merged, because that needs files.
  private static final Path NO_DIRECTORY = Path.of("simulated", "missing");

  private final ContinuousArchive archive;
  private final BackupHealth health;
  private final ScheduledBackups backups;
  private final Supplier<CompletableFuture<Boolean>> confirm;
  private CompletableFuture<Boolean> confirmed = CompletableFuture.completedFuture(false);

  /// @param interval the time between two backups
  /// @param confirm waits until the member has all commits
  public SimulatedBackups(
      Destination destination,
      Owner owner,
      Store store,
      Time time,
      Duration interval,
      Supplier<CompletableFuture<Boolean>> confirm) {
    this.confirm = confirm;
    var settings =
        new BackupSettings(
            null, Encryption.NONE, interval, Keep.ALL, true, ServerSideEncryption.DEFAULT);
    var directory =
        new BackupDirectory(settings, destination, owner, NO_DIRECTORY, 0, time::nanoTime);
    var member =
        new ScheduledBackups.Member(
            () -> new BackupTimes.Turn(0, 1), () -> confirmed, () -> false, store, Throttle.FULL);
    var merger = new Merger(destination, owner, NO_DIRECTORY, 0);
    var target = new Archiver.Target(destination, owner, 0, merger);
    archive = new ContinuousArchive(target, directory, member, time, time::nanoTime);
    health = new BackupHealth(settings, directory, store, archive.archiver(), time);
    backups = new ScheduledBackups(settings, directory, member, health, time);
    store.tail().restoresUpTo(health::restorableRevision);
  }

  /// Does what is due. The shipped code blocks for a confirmation, so it runs after each one.
  public void tick() {
    if (!confirmed.isDone()) {
      return;
    }
    if (!confirmed.isCompletedExceptionally() && confirmed.resultNow()) {
      try {
        archive.tick();
        health.tick();
        backups.tick(() -> {});
        health.tick();
      } catch (InterruptedException stopped) {
        throw new IllegalStateException(stopped);
      }
    }
    confirmed = confirm.get();
  }
}
