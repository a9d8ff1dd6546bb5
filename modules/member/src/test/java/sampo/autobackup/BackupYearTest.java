package sampo.autobackup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import process.fixture.Folders;
import sampo.backup.archive.Archive;
import sampo.backup.archive.Keep;
import sampo.backup.archive.MemberFiles;
import sampo.backup.archive.Owner;
import sampo.backup.archive.SavedBackup;
import sampo.backup.destination.Encryption;
import sampo.backup.destination.Location;
import sampo.backup.destination.ServerSideEncryption;
import sampo.config.BackupSettings;
import sampo.history.Moment;
import sampo.storage.MemoryBackend;

/// A year of backups, archive and retention in virtual time, with a few busy seconds in each round.
/// Each week has four days with faults, and ends with a check. `-Dyear.seed` chooses other faults.
///
/// This class finds files or work that accumulate over months, or with each fault.
@Tag("slow")
@Tag("long")
final class BackupYearTest {

  private static final Keep KEEP = new Keep(8, Duration.ofDays(2), 7, 4);
  private static final int ROUNDS_A_DAY = 4;

  private final Path root = Folders.createInMemory("BackupYearTest-");
  private final SplittableRandom random = new SplittableRandom(Long.getLong("year.seed", 1));
  private final ArchivedLog log = new ArchivedLog();
  private Instant now = Instant.parse("2024-01-01T00:00:00Z");

  /// The files at the end of a week, and the work of its last day.
  private record Week(long files, long bytes, long requests, long listed) {}

  BackupYearTest() throws IOException {}

  @AfterEach
  void deleteFiles() {
    Folders.delete(root);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void nothingGrowsAndThePromisedStatesRestore(boolean continuous, @TempDir Path scratch)
      throws Exception {
    var location = new Location.Directory(root.resolve("saved"));
    var settings =
        new BackupSettings(
            location,
            Encryption.NONE,
            Duration.ofHours(6),
            KEEP,
            continuous,
            ServerSideEncryption.DEFAULT);
    var member =
        new ArchivedMember(new Owner("m1", ArchivedMember.CLUSTER), log, settings, () -> now);
    var weeks = new ArrayList<Week>();
    for (int week = 0; week < 53; week++) {
      var moments = new ArrayList<Instant>();
      for (int day = 0; day < 7; day++) {
        member.destination.requests.set(0);
        member.destination.listed = 0;
        for (int round = 0; round < ROUNDS_A_DAY; round++) {
          moments.add(round(member, day < 4));
        }
      }
      weeks.add(measure(member));
      checkBackups(member, week, scratch);
      if (continuous) {
        for (int ago : List.of(1, 2 + random.nextInt(ROUNDS_A_DAY), 2 * ROUNDS_A_DAY)) {
          Instant at = moments.get(moments.size() - ago);
          checkRestore(member, new Moment.At(at), log.at(at.toEpochMilli()), scratch);
        }
      }
    }
    System.out.printf("week 30: %s, week 53: %s%n", weeks.get(29), weeks.getLast());
    assertThat(member.store.lineage().hasDroppedEpochs()).isTrue();
    checkBounded(weeks, 5, Week::files);
    checkBounded(weeks, 5, Week::requests);
    checkBounded(weeks, 5, Week::listed);
    // Files have the list of epochs, which grows up to its limit.
    checkBounded(weeks, 30, Week::bytes);
  }

  private static void checkBounded(List<Week> weeks, int young, ToLongFunction<Week> figure) {
    long early = weeks.stream().skip(young).limit(8).mapToLong(figure).sum();
    long late = weeks.reversed().stream().limit(8).mapToLong(figure).sum();
    assertThat(late).as("%s", weeks).isLessThanOrEqualTo(early * 11 / 10);
  }

  /// @return a time in the middle of its writes
  private Instant round(ArchivedMember member, boolean hasFaults) throws InterruptedException {
    Instant start = now;
    var location = member.destination;
    location.isDown = hasFaults && random.nextInt(10) < (location.isDown ? 8 : 1);
    location.rejectsDeletions = hasFaults && random.nextInt(4) == 0;
    for (int step = 0; step < 3; step++) {
      now = now.plusSeconds(5);
      log.millis = now.toEpochMilli();
      location.losesResponse = hasFaults && random.nextInt(8) == 0;
      member.hasLeader = !hasFaults || random.nextInt(20) > 0;
      log.elect();
      log.appendAny(random);
      log.put("time", now.toString());
      member.apply(Integer.MAX_VALUE);
      if (hasFaults && random.nextInt(12) == 0) {
        member.restart();
      }
      member.tick();
    }
    now = start.plus(Duration.ofDays(1).dividedBy(ROUNDS_A_DAY));
    return start.plusSeconds(12);
  }

  private Week measure(ArchivedMember member) throws IOException {
    try (var all = Files.walk(root)) {
      var sizes = all.mapToLong(file -> file.toFile().length()).summaryStatistics();
      var location = member.destination;
      return new Week(sizes.getCount(), sizes.getSum(), location.requests.get(), location.listed);
    }
  }

  private void checkBackups(ArchivedMember member, int week, Path scratch) throws Exception {
    List<SavedBackup> backups =
        MemberFiles.list(member.settings.open(), member.owner, true).backups();
    assertThat(backups).hasSizeBetween(KEEP.newest(), KEEP.newest() + KEEP.daily() + KEEP.weekly());
    assertThat(backups.stream().map(each -> each.at().getEpochSecond() / 86_400).distinct())
        .hasSizeGreaterThanOrEqualTo(week == 0 ? 3 : KEEP.daily());
    assertThat(Duration.between(backups.getFirst().at(), now).toDays())
        .isBetween(7L * Math.min(week, 3), 28L);
    assertThat(Duration.between(backups.getLast().at(), now))
        .isLessThanOrEqualTo(member.settings.interval());
    assertThat(member.health.hasSecondWriter()).isFalse();
    assertThat(member.health.cleanup().failure()).isEmpty();
    for (var backup :
        List.of(
            backups.getFirst(), backups.get(random.nextInt(backups.size())), backups.getLast())) {
      var expected = log.at(backup.at().toEpochMilli());
      checkRestore(member, new Moment.Revision(backup.revision()), expected, scratch);
    }
  }

  private void checkRestore(
      ArchivedMember member, Moment moment, ArchivedLog.Entry expected, Path scratch)
      throws Exception {
    var archive = Archive.open(member.settings.open(), 0, 0, scratch);
    try (var state = archive.load(archive.find(moment, now), false, _ -> {})) {
      state.restore(new MemoryBackend(), 1);
      assertThat(state.next()).as("%s", moment).isEqualTo(expected.keys());
    }
  }
}
