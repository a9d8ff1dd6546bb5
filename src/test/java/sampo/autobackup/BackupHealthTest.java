package sampo.autobackup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import process.fixture.AgeKey;
import sampo.backup.archive.Archive;
import sampo.backup.archive.Candidate;
import sampo.backup.archive.Owner;
import sampo.backup.archive.Restorable.Problem;
import sampo.backup.archive.UncertainTimelineException;
import sampo.backup.destination.Encryption;
import sampo.backup.destination.Location;
import sampo.config.BackupSettings;
import sampo.config.flags.Flags;
import sampo.history.Moment;

/// The files that a member with given flags keeps in `--backup-dir`, and the problems it notices.
final class BackupHealthTest {

  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration TICK = Duration.ofSeconds(5);
  private static final Owner OWNER = new Owner("m1", 7);

  @TempDir private Path folder;

  /// A Monday.
  private Instant now = Instant.parse("2024-01-01T00:00:00Z");

  private final List<ArchivedMember> members = new ArrayList<>();

  private ArchivedMember start(ArchivedLog log, String flags) throws InterruptedException {
    var words = (flags + " --backup-dir").strip().split(" ");
    words[words.length - 1] += "=" + folder.resolve("saved");
    BackupSettings settings = Flags.parse(words).service().backups();
    members.add(new ArchivedMember(OWNER, log, settings, () -> now));
    pass(1, Duration.ZERO, false);
    return members.getLast();
  }

  private ArchivedMember start(String flags) throws InterruptedException {
    return start(new ArchivedLog(members.size() + 1), flags);
  }

  private void pass(int steps, Duration step, boolean writes) throws InterruptedException {
    for (int i = 0; i < steps; i++) {
      now = now.plus(step);
      for (var member : members) {
        member.log.millis = now.toEpochMilli();
        if (writes) {
          member.log.put("k" + member.log.revision() % 10, "v");
        }
        member.tick();
      }
    }
  }

  private List<Path> files(String suffix) throws IOException {
    try (Stream<Path> files = Files.walk(folder.resolve("saved"))) {
      return files
          .filter(f -> Files.isRegularFile(f) && f.toString().endsWith(suffix))
          .sorted()
          .toList();
    }
  }

  private long restorable(Encryption key) throws IOException {
    var archive =
        Archive.open(new Location.Directory(folder.resolve("saved")).open(key), 0, 0, folder);
    try (var state = archive.load(archive.newest(), false, _ -> {})) {
      return state.summary(0).revision();
    }
  }

  /// Each leader that stops hands over, so the last member of a cluster has seen some elections.
  @ParameterizedTest
  @CsvSource({"0", "1", "2"})
  void aMemberThatStopsAfterElectionsArchivesItsLastWrite(int elections) throws Exception {
    var member = start("--backup-continuous");
    pass(3, TICK, true);
    member.log.put("last", "v");
    for (int i = 0; i < elections; i++) {
      member.log.elect();
    }
    member.apply(Integer.MAX_VALUE);
    member.archive().flush();
    assertThat(restorable(Encryption.NONE)).isEqualTo(member.log.revision());

    member.restart();
    pass(3, TICK, true);
    assertThat(restorable(Encryption.NONE)).isEqualTo(member.log.revision());
    assertThat(files(".db")).as("a gap would need another backup").hasSize(1);
  }

  /// The days and hours of January that have a backup after 23 days with one every 6 hours.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "|22T06 22T12 22T18 23T00 23T06 23T12 23T18 24T00",
        "--backup-keep=2|23T18 24T00",
        "--backup-keep=1 --backup-retention=13h|23T06 23T12 23T18 24T00",
        "--backup-keep=1 --backup-keep-daily=3|22T18 23T18 24T00",
        "--backup-keep=1 --backup-keep-weekly=3|14T18 21T18 24T00",
        "--backup-continuous --backup-keep=2|23T18 24T00",
        "--backup-continuous|07T18 14T18 18T18 19T18 20T18 21T18 22T00 22T06 22T12 22T18 23T00"
            + " 23T06 23T12 23T18 24T00"
      })
  @Tag("slow")
  void theFlagsOfRetentionKeepWhatTheManualSays(String flags, String kept) throws Exception {
    start(flags == null ? "" : flags);
    pass(23 * 4, Duration.ofHours(6), true);
    assertThat(files(".db"))
        .map(file -> file.getFileName().toString().substring(26, 31))
        .containsExactly(kept.split(" "));
    assertThat(files(".label")).hasSameSizeAs(files(".db"));
  }

  @Test
  void backupsOfAClockThatWasAheadExpireInTheirTurn() throws Exception {
    now = now.plus(Duration.ofDays(100));
    var member = start("--backup-keep=2 --backup-keep-daily=1");
    pass(3, Duration.ofHours(6), true);
    now = now.minus(Duration.ofDays(100));
    member.restart();
    pass(1, Duration.ofHours(6), true);
    assertThat(restorable(Encryption.NONE)).isEqualTo(member.log.revision());
    pass(1, Duration.ofHours(6), true);
    assertThat(files(".db")).hasSize(2).allMatch(file -> file.toString().contains("-202401"));
  }

  @Test
  void retentionCanBeLeftToTheBucket() throws Exception {
    var member = start("--backup-continuous --backup-delete=false");
    member.destination.onDelete = name -> assertThat(name).isNull();
    pass(130, Duration.ofHours(1), true);
    assertThat(files(".db")).hasSize(22);
    assertThat(restorable(Encryption.NONE)).isEqualTo(member.log.revision());
  }

  @Test
  void aRejectedDeletionIsAWarningOfItsOwn() throws Exception {
    var member = start("--backup-continuous --backup-keep=1");
    member.destination.rejectsDeletions = true;
    pass(4, Duration.ofHours(6), true);
    assertThat(files(".db")).hasSize(5);
    assertThat(member.health.cleanup().failure()).contains("deletions are denied");
    assertThat(member.backups.failure() + member.archive().failure()).isEmpty();
    member.destination.rejectsDeletions = false;
    pass(1, Duration.ofHours(1), true);
    assertThat(member.health.cleanup().failure()).isEmpty();
    assertThat(files(".db")).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({
    "--backup-continuous, ''",
    "--backup-continuous, .db",
    "--backup-continuous, .changes",
    "--backup-continuous, .label",
    "--backup-keep=3, ''",
    "--backup-keep=3, .label"
  })
  void vanishedFilesAreReplacedWithinAMinute(String flags, String suffix) throws Exception {
    var member = start(flags);
    pass(20, TICK, true);
    long revision = member.log.revision();
    long before = restorable(Encryption.NONE);
    for (Path file : files(suffix)) {
      Files.delete(file);
    }
    pass(12, TICK, true);
    assertThat(restorable(Encryption.NONE))
        .isGreaterThanOrEqualTo(member.archive == null ? before : revision + 12);
    assertThat(member.health.result().problem()).isEqualTo(Problem.NONE);
  }

  @Test
  void aBackupThatDoesNotHealDelaysNoRegularOne() {
    var times = new BackupTimes(Duration.ofSeconds(4), now);
    for (int attempt = 0; attempt < 5; attempt++) {
      times.saved(now);
      times.needed(now);
    }
    assertThat(times.next(new BackupTimes.Turn(0, 1), now)).isEqualTo(now.plusSeconds(4));
  }

  @Test
  void theAgeIsThatOfTheRestorableStateWhileNoBackupSucceeds() throws Exception {
    var member = start("--backup-continuous");
    pass(4, TICK, true);
    Files.delete(files(".changes").get(3));
    for (int i = 0; i < 12; i++) {
      now = now.plus(TICK);
      member.log.put("k", "v");
      member.archive().tick();
      member.health.tick();
    }
    assertThat(member.health.result().problem()).isEqualTo(Problem.BROKEN_CHAIN);
    assertThat(member.health.hasOpenGap()).isTrue();
    assertThat(member.health.age()).isEqualTo(Duration.ofSeconds(75));
    assertThat(member.health.restorableRevision()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--backup-continuous", "--backup-keep=3"})
  void newRecipientsGetABackupOfTheirOwn(String flags) throws Exception {
    var keys =
        List.of(AgeKey.generate(folder.resolve("old")), AgeKey.generate(folder.resolve("new")));
    var member = start(flags + " --backup-recipient=" + keys.getFirst().recipient());
    pass(20, TICK, true);
    member.encrypt(Encryption.to(keys.getLast().recipient()));
    member.restart();
    pass(2, TICK, false);
    assertThat(restorable(Encryption.withIdentities(List.of(keys.getLast().file()))))
        .isEqualTo(member.log.revision());
  }

  @ParameterizedTest
  @ValueSource(strings = {"--backup-continuous", "--backup-continuous=false"})
  void twinsKeepTheirFilesAndReportEachOther(String mode) throws Exception {
    String flags = mode + " --backup-interval=1m --backup-keep=2";
    var first = start(flags);
    pass(100, SECOND, true);
    assertThat(first.health.hasSecondWriter()).isFalse();
    var second = start(flags);
    pass(200, SECOND, true);
    assertThat(List.of(first, second)).allMatch(twin -> twin.health.hasSecondWriter());
    assertThat(files(".db")).hasSize(4);
    members.remove(first);
    pass(20, Duration.ofMinutes(1), true);
    assertThat(files(".db")).hasSize(4);
    assertThat(second.health.hasSecondWriter()).isFalse();
  }

  @Test
  void backupsThatWereCopiedWithoutTheirLabelsAreNotMixed() throws Exception {
    var first = start("--backup-interval=1m");
    pass(100, SECOND, true);
    var second = start("--backup-interval=1m");
    pass(100, SECOND, true);
    for (Path label : files(".label")) {
      Files.delete(label);
    }
    var copied = Archive.open(first.settings.open(), 0, 0, folder);
    assertThatCode(copied::newest).isInstanceOf(UncertainTimelineException.class);
    assertThat(copied.candidates())
        .map(Candidate::timeline)
        .containsExactly(first.store.lineage().timeline(), second.store.lineage().timeline());
  }

  @Test
  void ofTwoClaimsOfOneSecondOnlyOneSucceeds() throws Exception {
    var first = start("");
    var second = start("");
    now = now.plus(Duration.ofHours(1));
    first.destination.onCommit =
        _ -> {
          first.destination.onCommit = _ -> {};
          assertThatCode(second::tick).doesNotThrowAnyException();
        };
    first.tick();
    assertThat(files(".label")).hasSize(1);
    pass(5, SECOND, false);
    assertThat(files(".db")).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--backup-continuous", "--backup-continuous=false"})
  void aCopyOfAStoppedMemberDeletesNothingThatTheOriginalNeeds(String mode) throws Exception {
    var original = start(mode);
    pass(3, Duration.ofHours(6), true);
    var copied = original.log.copy(original.log.entries().size(), 9);
    original.log.elect();
    pass(1, Duration.ofHours(6), true);
    members.clear();
    List<Path> before = files("");
    copied.elect();
    var copy = start(copied, mode + " --backup-keep=1");
    pass(3, TICK, false);
    assertThat(copy.backups.age())
        .as("it has a backup of its own")
        .isLessThan(TICK.multipliedBy(4));
    pass(3, Duration.ofHours(6), true);
    assertThat(files("")).containsAll(before);
  }

  @Test
  void anEmptyClusterReportsTheKeysThatItHasDisplaced() throws Exception {
    var lost = start("--backup-continuous");
    pass(20, TICK, true);
    assertThat(lost.health.strandedKeys()).isZero();
    members.clear();
    now = now.plus(TICK);
    var empty = start(new ArchivedLog(2), "--backup-continuous");
    pass(3, TICK, true);
    assertThat(empty.health.strandedKeys()).isEqualTo(10);
  }

  @Test
  void aRequestedBackupHasAllEarlierWrites() throws Exception {
    var member = start("");
    pass(3, SECOND, true);
    var requests = member.backups.requests();
    long ticket = requests.ask(0).getTicket();
    assertThat(requests.ask(ticket).hasProgress()).isTrue();
    pass(1, SECOND, false);
    assertThat(requests.ask(ticket).getRevision()).isEqualTo(4);
    assertThat(files(".db")).containsExactly(Path.of(requests.ask(ticket).getFile()));
    member.destination.isDown = true;
    ticket = requests.ask(0).getTicket();
    pass(1, SECOND, false);
    assertThat(requests.ask(ticket).getFailure()).contains("the destination is down");
    member.restart();
    assertThat(member.backups.requests().ask(ticket).getFailure()).contains("has restarted");
  }

  @Test
  void aReaderFindsTheSegmentsThatWereMergedSinceItsListing() throws Exception {
    var member = start("--backup-continuous");
    pass(100, TICK, true);
    var archive = Archive.open(member.settings.open(), 0, 0, folder);
    var point = archive.find(new Moment.At(now.minusSeconds(50)), now);
    pass(40, TICK, true);
    assertThat(files(".changes")).hasSize(23);
    try (var keys = archive.load(point, false, _ -> {})) {
      assertThat(keys.next()).isEqualTo(member.log.at(now.minusSeconds(250).toEpochMilli()).keys());
    }
  }
}
