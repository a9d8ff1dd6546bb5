package sampo.autobackup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static sampo.autobackup.SharedLocation.timeline;
import static sampo.backup.archive.Timelines.BUMP;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import process.fixture.AgeKey;
import sampo.backup.archive.Archive;
import sampo.backup.archive.Timelines;
import sampo.cli.Commands;
import sampo.history.Moment;
import sampo.history.wire.SaveBackupResponse;
import sampo.monitoring.insight.BackupState;
import sampo.monitoring.insight.BackupState.AutoRestore;
import sampo.startup.DataState;
import sampo.startup.MemberRecord;

/// An operator makes the running timeline the current one of a location that has others.
final class CurrentTimelineTest {

  private final Path folder;
  private final SharedLocation saved;

  CurrentTimelineTest(@TempDir Path folder) {
    this.folder = folder;
    this.saved = new SharedLocation(folder.resolve("saved"));
  }

  private SaveBackupResponse makeCurrent(ArchivedMember member) throws InterruptedException {
    saved.now = saved.now.plusSeconds(5);
    var cluster =
        new MemberRecorder.Cluster(
            member.owner.clusterId(),
            "etcd-cluster",
            () -> new MemberRecorder.Members(Set.of("a:1"), Set.of()),
            () -> CompletableFuture.completedFuture(true),
            member.store);
    var parts =
        new CurrentTimeline.Member(
            member.store,
            member.epoch,
            member.backups.requests(),
            new MemberRecorder(member.settings, member.destination, cluster, saved),
            member.health::acceptLocation);
    var choice = new CurrentTimeline(member.destination, member.files, parts);
    long ticket = choice.requests().ask(0).getTicket();
    choice.tick();
    member.tick();
    choice.tick();
    member.tick();
    return choice.requests().ask(ticket);
  }

  private RestoreCheck.Result check(ArchivedMember member, String... flags) {
    var check =
        new RestoreCheck(saved.reader(flags), member.owner.clusterId(), member.store, saved);
    check.check();
    return check.result();
  }

  /// The revision that an automatic restore would bring back; 0 if it would wait.
  private long restored(String... flags) {
    var found = saved.reader(flags).read();
    return found.timelines().stream()
        .filter(each -> each.timeline() == found.newest())
        .mapToLong(DataState::revision)
        .sum();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRehearsalCountsAgainOnlyIfItGoesOn(boolean continuous) throws Exception {
    String flag = "--backup-continuous=" + continuous;
    var member = saved.found(7, flag);
    var rehearsal = saved.restore(8, saved.save(member), BUMP, flag);
    saved.now = saved.now.plusSeconds(90);
    saved.save(member);
    assertThat(check(member).rivals()).hasSize(2);
    assertThat(check(member).failure()).contains("ambiguous").doesNotContain("--timeline");
    List<String> backups = saved.files(".db");

    assertThat(makeCurrent(member).hasFile()).isTrue();
    assertThat(check(member).state()).isEqualTo(AutoRestore.READY);
    assertThat(restored()).isEqualTo(member.log.revision());
    var archive = Archive.open(saved.open(), 0, 0, folder);
    assertThat(archive.newest().timeline()).isEqualTo(timeline(member));
    assertThat(archive.find(new Moment.At(saved.now.minusSeconds(5)), saved.now).timeline())
        .isEqualTo(timeline(member));
    assertThat(Archive.open(saved.open(), 0, timeline(rehearsal), folder).newest().revision())
        .isGreaterThan(BUMP);
    assertThat(saved.files(".db")).containsAll(backups);

    saved.save(rehearsal);
    saved.save(member);
    assertThat(restored()).isZero();
    makeCurrent(rehearsal);
    assertThat(check(rehearsal).state()).isEqualTo(AutoRestore.READY);
  }

  @Test
  void aRecoveryBeginsAboveATimelineThatWasGivenUpAndRemoved() throws Exception {
    var source = new SharedLocation(folder.resolve("source"));
    source.now = source.now.minusSeconds(60);
    var trial = saved.restore(7, source.save(source.found(5)), BUMP);
    saved.now = saved.now.plusSeconds(5);
    var member = saved.found(7);
    String[] remove = {
      "snapshot",
      "timelines",
      saved.directory.toString(),
      "--yes",
      "--remove=%x".formatted(timeline(trial))
    };
    assertThatThrownBy(() -> Commands.run(remove))
        .hasMessageContaining(": " + BackupState.MAKE_CURRENT);
    makeCurrent(member);
    long highest = trial.store.view().revision();
    assertThat(saved.reader().read().timelines())
        .as("it can be declared, but is nobody's rival")
        .contains(new DataState(0, timeline(trial), 0, 0, 0, highest, 0, 0));
    assertThat(Commands.run(remove)).contains("given up", "removed");
    assertThat(saved.reader().read().records()).map(MemberRecord::revision).containsOnly(highest);
  }

  /// Why the oldest timeline cannot be removed now; empty if it can.
  private String obstacle() throws IOException {
    var records = MemberRecords.list(saved.open());
    var oldest = Timelines.list(saved.open(), false).removals().getFirst();
    return oldest.obstacle(records::areOneInstallation, saved.now).orElse("");
  }

  @Test
  void aTrialInTheSamePlaceCanBeRemovedAsSoonAsItIsGivenUp() throws Exception {
    saved.save(saved.found(7));
    var member = saved.found(7);
    assertThat(obstacle()).contains("highest revision");
    makeCurrent(member);
    assertThat(obstacle()).isEmpty();
  }

  @Test
  void aTrialElsewhereCanBeRemovedOnceItIsGivenUpAndSilent() throws Exception {
    saved.save(saved.found(6));
    makeCurrent(saved.found(7));
    assertThat(obstacle()).contains("may still run");
    saved.now = saved.now.plus(Duration.ofDays(3));
    assertThat(obstacle()).isEmpty();
  }

  /// The member cannot read its files, and its clock is rolled back with its disk.
  @ParameterizedTest
  @ValueSource(ints = {0, 3600})
  void aRollbackNeedsNeitherTheKeyNorTheRightTime(int secondsBack) throws Exception {
    var key = AgeKey.generate(folder.resolve("key"));
    String recipient = "--backup-recipient=" + key.recipient();
    String identity = "--initial-snapshot-identity=" + key.file();
    var original = saved.found(7, recipient);
    var log = saved.copy(original);
    for (int i = 0; i < 8; i++) {
      saved.save(original);
    }
    saved.now = saved.now.minusSeconds(secondsBack);
    var member = saved.start(7, log, recipient);
    assertThat(restored(identity)).isZero();
    makeCurrent(member);
    assertThat(restored(identity)).isEqualTo(member.log.revision());
    assertThat(
            check(member, recipient, "--initial-snapshot-identity=" + folder.resolve("away"))
                .state())
        .isEqualTo(AutoRestore.NEEDS_KEY);

    saved.now = saved.now.plusSeconds(secondsBack);
    var second = saved.copy(member);
    saved.save(member);
    saved.start(7, second, recipient);
    assertThat(restored(identity)).as("after another rollback").isZero();
  }

  /// Its log ends where the copy has begun, so the copy looks like its future.
  @Test
  void aCopyOfAnIdleMemberIsGivenUpAndNoSecondWriter() throws Exception {
    var member = saved.found(7);
    saved.save(saved.start(7, saved.copy(member)));
    saved.now = saved.now.plus(Duration.ofMinutes(1));
    member.tick();
    assertThat(member.health.hasSecondWriter()).isTrue();
    makeCurrent(member);
    assertThat(restored()).isEqualTo(member.log.revision());
    assertThat(member.health.hasSecondWriter()).isFalse();
  }

  @Test
  void anEmptiedClusterCanBeMeantButIsNeverReplacedByWhatWasGivenUp() throws Exception {
    var trial = saved.found(7);
    trial.log.put("second", "v");
    saved.save(trial);
    saved.save(trial);
    List<String> ofTrial = saved.files("");
    var member = saved.found(7);
    assertThat(member.health.strandedKeys()).isEqualTo(2);
    makeCurrent(member);
    member.restart();
    member.tick();
    assertThat(member.health.strandedKeys()).isZero();
    assertThat(restored()).isEqualTo(member.log.revision());

    for (String file : saved.files(".db")) {
      if (!ofTrial.contains(file)) {
        Files.delete(saved.directory.resolve(file));
      }
    }
    assertThat(saved.reader().read().problem()).contains("given up");
  }

  @Test
  void withoutALeaderNothingIsGivenUp() throws Exception {
    saved.found(7);
    var member = saved.found(7);
    member.hasLeader = false;
    assertThat(makeCurrent(member).getFailure()).contains("no leader");
    assertThat(restored()).isZero();
  }
}
