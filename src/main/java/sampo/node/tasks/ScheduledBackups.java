package sampo.node.tasks;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.config.BackupSettings;
import sampo.etcd.etcdserverpb.AlarmMember;
import sampo.etcd.etcdserverpb.AlarmType;
import sampo.metrics.Metrics;
import sampo.node.components.MemberComponents;
import sampo.service.request.MemberContext;
import sampo.state.backup.EtcdBackup;
import sampo.state.mvcc.Throttle;
import sampo.storage.BackendException;
import sampo.storage.IoFailure;

/// Saves backups of this member in a folder, at the times of [BackupTimes]. A failure is logged,
/// and the backup is tried again.
///
/// A member whose data are old or wrong saves nothing, because its backups would replace good ones.
public final class ScheduledBackups {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  /// The time between two calls of [#tick].
  public static final Duration PAUSE = Duration.ofSeconds(1);

  private final BackupSettings settings;
  private final BackupDirectory folder;
  private final Member member;
  private final InstantSource clock;
  private final BackupTimes times;
  private final Instant started;

  /// Whether the backups of earlier runs of this member are known.
  private boolean hasLooked;

  private volatile BackupDirectory.@Nullable Saved last;
  private final LongAdder failures = new LongAdder();

  /// The member that is saved.
  ///
  /// @param turn the position among the members
  /// @param current waits until the member has all that is committed; fails without a leader
  /// @param isCorrupt whether an alarm says that the data are wrong
  /// @param backups opens a backup of the current store
  /// @param throttle slows the backups down
  record Member(
      Supplier<BackupTimes.Turn> turn,
      Supplier<CompletableFuture<Boolean>> current,
      BooleanSupplier isCorrupt,
      Supplier<EtcdBackup> backups,
      Throttle throttle) {}

  ScheduledBackups(
      BackupSettings settings, BackupDirectory folder, Member member, InstantSource clock) {
    this.settings = settings;
    this.folder = folder;
    this.member = member;
    this.clock = clock;
    this.started = clock.instant();
    this.times = new BackupTimes(settings.interval(), started);
  }

  /// The backups of a running member; null if it has no folder for them.
  ///
  /// @param current see [Member]
  /// @param members the members of the cluster
  public static @Nullable ScheduledBackups of(
      MemberComponents parts,
      MemberContext context,
      Supplier<CompletableFuture<Boolean>> current,
      Supplier<List<sampo.etcd.etcdserverpb.Member>> members) {
    var settings = parts.settings().service().backups();
    if (settings.folder() == null) {
      return null;
    }
    var config = parts.config();
    var folder =
        new BackupDirectory(
            settings.folder(),
            parts.settings().name(),
            context.clusterId(),
            config.memberDir(),
            config.journal().diskReserve());
    var member =
        new Member(
            () -> turn(context.memberId(), members.get()),
            current,
            () -> parts.state().alarms().effective().stream().anyMatch(isAbout(context.memberId())),
            () -> new EtcdBackup(parts.state().store(), context.clusterId()),
            Throttle.of(config.file().getDouble("sampo.integrity.walk-share")));
    return new ScheduledBackups(settings, folder, member, InstantSource.system());
  }

  private static BackupTimes.Turn turn(long self, List<sampo.etcd.etcdserverpb.Member> members) {
    long before = members.stream().filter(each -> each.getID() < self).count();
    return new BackupTimes.Turn((int) before, Math.max((int) before + 1, members.size()));
  }

  /// An alarm without a member says that some member is wrong.
  private static Predicate<AlarmMember> isAbout(long self) {
    return alarm ->
        alarm.getAlarm() == AlarmType.CORRUPT
            && (alarm.getMemberID() == 0 || alarm.getMemberID() == self);
  }

  public void register(Metrics metrics) {
    metrics.gauge(
        "sampo_backup_age_seconds",
        "Age of the last good backup of --backup-dir.",
        () -> age().toMillis() / 1000.0);
    metrics.gauge(
        "sampo_backup_interval_seconds",
        "Time between two backups (--backup-interval).",
        () -> settings.interval().toMillis() / 1000.0);
    metrics.gauge(
        "sampo_backup_bytes", "Size of the last good backup of --backup-dir.", this::bytes);
    metrics.counter(
        "sampo_backup_failures_total", "Backups for --backup-dir that failed.", failures::sum);
  }

  /// The age of the last good backup. If there is none, the time since the start.
  Duration age() {
    var saved = last;
    return Duration.between(saved == null ? started : saved.at(), clock.instant());
  }

  private long bytes() {
    var saved = last;
    return saved == null ? 0 : saved.bytes();
  }

  /// Saves a backup if it is time for one. Must be called regularly, by one thread that may wait
  /// for the disk.
  public void tick() throws InterruptedException {
    if (!hasLooked) {
      hasLooked = true;
      findLast();
    }
    Instant now = clock.instant();
    if (now.isBefore(times.next(member.turn.get(), now))) {
      return;
    }
    try {
      save(now);
    } catch (CancellationException stopped) {
      throw new InterruptedException();
    } catch (IOException | BackendException failure) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      failed(now, failure);
    } catch (RuntimeException | Error bug) {
      failed(now, bug);
      throw bug;
    }
  }

  /// Looks for the backups of earlier runs. If the folder cannot be read, the next backup says why.
  private void findLast() {
    try {
      folder.all().stream()
          .findFirst()
          .ifPresent(
              newest -> {
                last = newest;
                times.saved(newest.at());
              });
    } catch (IOException unreadable) {
      LOGGER.debug("{} is not readable", folder, unreadable);
    }
  }

  private void failed(Instant now, Throwable failure) {
    failures.increment();
    times.failed(now);
    LOGGER.error(
        "no backup was saved in {}: {}. The next attempt is at {}",
        folder,
        reason(failure),
        times.next(member.turn.get(), now));
  }

  private void save(Instant now) throws IOException, InterruptedException {
    if (member.isCorrupt.getAsBoolean()) {
      throw new IOException(
          "the CORRUPT alarm is on, see docs/operations.md, \"When a member is corrupt\"");
    }
    try {
      var _ = member.current.get().get();
    } catch (ExecutionException noLeader) {
      throw new IOException(
          "no leader confirms that this member has all data (%s), see \"sampo status\""
              .formatted(IoFailure.text(noLeader)));
    }
    BackupDirectory.Saved saved;
    try (EtcdBackup backup = member.backups.get()) {
      saved = folder.save(backup, now, settings.keep(), member.throttle);
    }
    last = saved;
    times.saved(now);
    LOGGER.info(
        "saved the backup {} of {} MB; the next one is at {}",
        saved.file(),
        (saved.bytes() + 999_999) / 1_000_000,
        times.next(member.turn.get(), now));
  }

  /// The reason in words, with what an operator can do.
  private static String reason(Throwable failure) {
    return switch (IoFailure.of(failure)) {
      case NO_SPACE -> "the disk is full: free some space, or keep fewer backups (--backup-keep)";
      case READ_ONLY ->
          "the folder is read-only for this process: mount it for writing, and allow it in the unit"
              + " of systemd (ReadWritePaths)";
      case NOT_PERMITTED -> "the folder must belong to the user of the member";
      case NOT_A_FOLDER -> "it is no folder: give another --backup-dir";
      case DISK_FAILED -> "the disk fails, see the log of the operating system";
      case TOO_MANY_FILES, IN_USE, DAMAGED, OTHER -> IoFailure.text(failure);
    };
  }
}
