package sampo.autobackup;

import com.google.gson.Gson;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import sampo.api.dashboard.Reports;
import sampo.backup.archive.Archiver;
import sampo.backup.archive.Merger;
import sampo.backup.archive.Owner;
import sampo.backup.destination.AccessFailure;
import sampo.backup.destination.Destination;
import sampo.components.MemberComponents;
import sampo.config.BackupSettings;
import sampo.config.HttpUrl;
import sampo.etcd.etcdserverpb.AlarmMember;
import sampo.etcd.etcdserverpb.AlarmType;
import sampo.etcd.etcdserverpb.Member;
import sampo.history.wire.SaveBackupResponse;
import sampo.monitoring.insight.BackupState;
import sampo.monitoring.insight.BackupState.Access;
import sampo.monitoring.insight.BackupState.AutoRestore;
import sampo.raft.proposal.wire.Proposal;
import sampo.raft.proposal.wire.PublishMember;
import sampo.service.request.MemberContext;
import sampo.service.request.RaftRequests;
import sampo.state.mvcc.Throttle;
import sampo.util.threads.Worker;

/// The threads that fill a member's `--backup-dir`. Each job has its own, because a backup can take
/// hours, and a merged segment minutes.
public final class MemberBackups implements AutoCloseable {

  /// The ticket of a new request that also makes the member's timeline the current one. A release
  /// that does not know it fails, and responds with this ticket.
  public static final long MAKE_CURRENT = -1;

  private static final Duration TICK = Duration.ofSeconds(1);

  /// The archive checks more often, because it must also keep up with compactions.
  private static final Duration ARCHIVE_TICK = Duration.ofMillis(250);

  /// How long a member that stops waits for its last segment.
  private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(3);

  private final BackupSettings settings;
  private final Destination destination;
  private final ScheduledBackups backups;
  private final BackupHealth health;
  private final BackupDirectory directory;
  private final MemberRecorder recorder;
  private final CurrentTimeline choice;
  private final @Nullable ContinuousArchive archive;
  private final Worker backupThread;
  private final Worker archiveThread;
  private final Worker mergeThread;
  private final Worker healthThread;
  private final Worker recordThread;
  private final Worker restoreThread;
  private final @Nullable RestoreCheck restore;

  private MemberBackups(
      MemberComponents parts,
      MemberRecorder.Cluster cluster,
      ScheduledBackups.Member member,
      BackupEpoch epoch) {
    var owner = new Owner(parts.settings().name(), cluster.id());
    var config = parts.config();
    var time = parts.time();
    long reserve = config.journal().diskReserve();
    this.settings = parts.settings().service().backups();
    this.destination = settings.open();
    this.directory =
        new BackupDirectory(
            settings, destination, owner, config.memberDir(), reserve, time::nanoTime);
    var merger = new Merger(destination, owner, config.memberDir(), 2 * reserve);
    var target =
        new Archiver.Target(destination, owner, settings.encryption().fingerprint(), merger);
    this.archive =
        settings.continuous()
            ? new ContinuousArchive(target, directory, member, time, time::nanoTime)
            : null;
    var archiver = archive == null ? null : archive.archiver();
    this.health = new BackupHealth(settings, directory, member.store(), archiver, time);
    this.backups = new ScheduledBackups(settings, directory, member, health, time);
    this.recorder = new MemberRecorder(settings, destination, cluster, time);
    this.restore = restoreCheck(parts, cluster);
    var steps =
        new CurrentTimeline.Member(
            member.store(), epoch, backups.requests(), recorder, this::recheck);
    this.choice = new CurrentTimeline(destination, directory, steps);
    this.restoreThread = Worker.start("restore-check", time);
    this.recordThread = Worker.start("member-record", time);
    this.backupThread = Worker.start("scheduled-backups", time);
    this.archiveThread = Worker.start("archive", time);
    this.mergeThread = Worker.start("archive-merge", time);
    this.healthThread = Worker.start("backup-health", time);
  }

  private static @Nullable RestoreCheck restoreCheck(
      MemberComponents parts, MemberRecorder.Cluster cluster) {
    var location = new BackupLocation(parts.settings(), parts.time());
    return parts.settings().service().membership().restore().automatic()
        ? new RestoreCheck(location, cluster.id(), cluster.store(), parts.time())
        : null;
  }

  /// Starts the backups of a member that has a `--backup-dir`.
  ///
  /// @param self the publication of this member, as an entry that changes nothing
  /// @param members the members of the cluster
  public static MemberBackups start(
      MemberComponents parts,
      MemberContext context,
      RaftRequests requests,
      PublishMember self,
      Supplier<List<Member>> members) {
    var current =
        new BackupEpoch(
            parts.state().store(),
            requests::confirm,
            () -> requests.propose(Proposal.newBuilder().setPublishMember(self), _ -> true));
    var member =
        new ScheduledBackups.Member(
            () -> turn(context.memberId(), members.get()),
            current,
            () -> parts.state().alarms().effective().stream().anyMatch(isAbout(context.memberId())),
            parts.state().store(),
            Throttle.of(parts.config().file().getDouble("sampo.integrity.walk-share")));
    var cluster =
        new MemberRecorder.Cluster(
            context.clusterId(),
            parts.settings().initialCluster().token(),
            () -> recorded(members.get()),
            requests::confirm,
            parts.state().store());
    var started = new MemberBackups(parts, cluster, member, current);
    started.run(parts);
    return started;
  }

  private void run(MemberComponents parts) {
    var metrics = parts.instruments().registry();
    parts
        .instruments()
        .reports()
        .with("backups", Reports.Readers.ROOT, () -> new Gson().toJsonTree(state()));
    backups.register(metrics);
    health.register(metrics);
    if (restore != null) {
      metrics.gauge(
          "sampo_backup_auto_restore_ready",
          "1 while a check shows that --auto-restore would bring this cluster back.",
          () ->
              Set.of(AutoRestore.UNKNOWN, AutoRestore.FAILS).contains(restoreResult().state())
                  ? 0
                  : 1);
      var _ =
          restoreThread.every(
              "the check of the restore", TICK, () -> restore.tick(backups.lastMillis()));
    }
    var _ = restoreThread.every("making the timeline current", ARCHIVE_TICK, choice::tick);
    var _ =
        healthThread.every("the check of the backups", Duration.ZERO, ARCHIVE_TICK, health::tick);
    var _ = backupThread.every("a scheduled backup", TICK, () -> backups.tick(recorder::update));
    var _ =
        recordThread.every(
            "the record of the members", Duration.ZERO, ARCHIVE_TICK, recorder::tick);
    if (archive != null) {
      parts.state().store().tail().restoresUpTo(health::restorableRevision);
      archive.register(metrics, health);
      var _ =
          mergeThread.every("merging segments", TICK, () -> archive.merge(parts.time().instant()));
      var _ = archiveThread.every("the archive", Duration.ZERO, ARCHIVE_TICK, archive::tick);
    }
  }

  private void recheck() {
    health.acceptLocation();
    if (restore != null) {
      restore.check();
    }
  }

  /// A member publishes its name when it first starts.
  private static MemberRecorder.Members recorded(List<Member> members) {
    var unstarted = members.stream().filter(each -> each.getName().isEmpty()).toList();
    return new MemberRecorder.Members(addresses(members), addresses(unstarted));
  }

  private static Set<String> addresses(List<Member> members) {
    return members.stream()
        .flatMap(each -> HttpUrl.addresses(each.getPeerURLsList()).stream().limit(1))
        .collect(Collectors.toSet());
  }

  private static BackupTimes.Turn turn(long self, List<Member> members) {
    long before = members.stream().filter(each -> each.getID() < self).count();
    return new BackupTimes.Turn((int) before, Math.max((int) before + 1, members.size()));
  }

  /// An alarm without a member says that some member is wrong.
  private static Predicate<AlarmMember> isAbout(long self) {
    return alarm ->
        alarm.getAlarm() == AlarmType.CORRUPT
            && (alarm.getMemberID() == 0 || alarm.getMemberID() == self);
  }

  /// Asks for a backup, or for the state of that request.
  ///
  /// @param ticket 0 or [#MAKE_CURRENT] for a new request
  public SaveBackupResponse request(long ticket) {
    if (ticket == MAKE_CURRENT) {
      return choice.requests().ask(0);
    }
    return (choice.requests().hasIssued(ticket) ? choice.requests() : backups.requests())
        .ask(ticket);
  }

  /// Without its record, the cluster's backups can count as those of another installation.
  private RestoreCheck.Result restoreResult() {
    return restore == null
        ? new RestoreCheck.Result(AutoRestore.OFF, "")
        : recorder
            .failure()
            .map(cause -> new RestoreCheck.Result(AutoRestore.FAILS, directory.reason(cause)))
            .orElse(restore.result());
  }

  public BackupState state() {
    var restorable = restoreResult();
    var access = health.access();
    // A failed listing comes first, because all members of a bucket have it in the same words.
    var failures =
        Stream.of(
            access == Access.FAILED ? health.failure() : "",
            archive == null ? "" : archive.failure(),
            backups.failure(),
            health.failure(),
            recorder.failure().map(directory::reason).orElse(""));
    return new BackupState(
        destination.toString(),
        backups.lastMillis(),
        backups.bytes(),
        settings.interval().toMillis(),
        archive != null,
        archive == null ? 0 : health.restorableMillis(),
        archive == null ? 0 : health.restorableRevision(),
        health.result().oldestMillis(),
        health.hasOpenGap(),
        failures
            .filter(failure -> !failure.isEmpty())
            .findFirst()
            .map(AccessFailure::causeFirst)
            .orElse(""),
        health.restorableMillis(),
        health.result().problem(),
        health.hasSecondWriter(),
        AccessFailure.causeFirst(health.cleanup().failure()),
        health.strandedKeys(),
        restorable.state(),
        AccessFailure.causeFirst(restorable.failure()),
        directory.isOnDataDisk(),
        access,
        restorable.rivals());
  }

  /// Stops, after a last segment.
  @Override
  public void close() {
    restoreThread.close();
    recordThread.close();
    backupThread.close();
    healthThread.close();
    mergeThread.close();
    try (destination;
        archiveThread) {
      if (archive != null) {
        var flushed = new CountDownLatch(1);
        archiveThread.execute(archiveThread.guarded("the archive", archive::flush));
        archiveThread.execute(flushed::countDown);
        var _ = flushed.await(FLUSH_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    } catch (IOException failed) {
      LoggerFactory.getLogger("sampo.node").debug("{} was not closed", destination, failed);
    } finally {
      if (archive != null) {
        archive.archiver().stop();
      }
    }
  }
}
