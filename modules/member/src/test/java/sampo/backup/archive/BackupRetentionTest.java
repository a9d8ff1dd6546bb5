package sampo.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sampo.backup.destination.Encryption;
import sampo.backup.destination.Location;
import sampo.raft.Lineage;
import sampo.state.mvcc.StoreTail.Position;

/// The rules of the retention at their boundaries, on file names alone. Backup `n` is at index `10
/// * n`, and the segments `n-` and `n+` lead from it to the next one.
final class BackupRetentionTest {

  private static final Owner OWNER = new Owner("m1", 7);
  private static final Instant SUNDAY = Instant.parse("2026-01-04T00:00:00Z");
  private static final long TIMELINE = 3;
  private static final long EPOCH = 5;
  private static final long FOREIGN_EPOCH = 9;
  private static final Lineage LINEAGE =
      new Lineage(
          TIMELINE, 0, List.of(), List.of(new Lineage.Epoch(EPOCH, 1, Long.MAX_VALUE, 0, 0)), 1);

  @TempDir Path directory;

  /// The short names by which tests know the files.
  private final Map<String, String> names = new HashMap<>();

  private final List<Label> labels = new ArrayList<>();
  private final List<Segment> segments = new ArrayList<>();

  private static Instant hour(int hours) {
    return SUNDAY.plus(Duration.ofHours(hours));
  }

  private void backupsAt(int... hours) throws IOException {
    for (int each : hours) {
      backup(hour(each), 1);
    }
  }

  private void backup(Instant time, long keys) throws IOException {
    int number = labels.size() + 1;
    var position = new Position(10L * number, 10L * number);
    var stamp = new Stamp(keys, TIMELINE, EPOCH, 0, 0);
    labels.add(new Label(time, 0, position, time.toEpochMilli(), 2, stamp));
    write(SavedBackup.name(OWNER, time), "" + number);
    write(OWNER.directory() + labels.getLast().name(), "label " + number);
  }

  /// The segments end and begin beside the backups, not at them.
  private void archive() throws IOException {
    for (int number = 1; number <= labels.size(); number++) {
      long index = 10L * number;
      segment(index - 1, index + 4, number + "-");
      segment(index + 4, index + 7, number + "+");
      segment(index + 7, index + 9, number + "++");
    }
  }

  private void segment(long from, long to, String name) throws IOException {
    long previous = segments.isEmpty() ? 0 : segments.getLast().hash();
    segments.add(segment(from, to, EPOCH, previous));
    write(OWNER.directory() + segments.getLast().name(), name);
  }

  private static Segment segment(long from, long to, long epoch, long previous) {
    var stamp = new Stamp(1, TIMELINE, epoch, 0, previous);
    return Segment.of(new Position(from, from), new Position(to, to), 0, 0, to, stamp);
  }

  private void write(String file, String name) throws IOException {
    Files.createDirectories(directory.resolve(file).getParent());
    Files.write(directory.resolve(file), new byte[2]);
    names.put(file, name);
  }

  private BackupRetention retention() throws IOException {
    try (var destination = Location.parse(directory.toString()).open(Encryption.NONE)) {
      return new BackupRetention(MemberFiles.list(destination, OWNER, false), LINEAGE);
    }
  }

  private List<String> expired(Keep keep, Instant now) throws IOException {
    return retention().expired(keep, now).stream().map(file -> names.get(file.name())).toList();
  }

  private List<String> expired(Keep keep) throws IOException {
    return expired(keep, hour(1000));
  }

  private static Keep period(int hours) {
    return new Keep(1, Duration.ofHours(hours), 0, 0);
  }

  @Test
  void theNewestStayAndEachOtherGoesWithItsLabel() throws IOException {
    backupsAt(1, 2, 3, 4);
    assertThat(expired(Keep.newest(2))).containsExactly("1", "2");
    assertThat(retention().expired(Keep.newest(3), hour(5)))
        .flatMap(BackupRetention.Deletion::labels)
        .map(names::get)
        .containsExactly("label 1");
  }

  @Test
  void aPeriodKeepsTheBackupFromWhichItsBeginningIsRestored() throws IOException {
    backupsAt(1, 2, 3, 4);
    assertThat(expired(period(2), hour(5))).containsExactly("1", "2");
    assertThat(expired(period(2), hour(5).minusMillis(1))).containsExactly("1");
    assertThat(expired(period(5), hour(5))).isEmpty();
  }

  @Test
  void theLastBackupOfEachDayStaysAndDaysWithoutOneDoNotCount() throws IOException {
    backupsAt(1, 23, 24, 47, 100, 101);
    assertThat(expired(new Keep(1, Duration.ZERO, 2, 0))).containsExactly("1", "2", "3", "5");
    assertThat(expired(new Keep(1, Duration.ZERO, 3, 0))).containsExactly("1", "3", "5");
  }

  @Test
  void aWeekEndsOnSunday() throws IOException {
    backupsAt(-1, 23, 24, 48, 7 * 24 + 23, 8 * 24);
    assertThat(expired(new Keep(1, Duration.ZERO, 0, 3))).containsExactly("1", "3", "4");
  }

  @Test
  void segmentsStayFromTheOldestReplayableBackupAndGoFirst() throws IOException {
    backupsAt(1, 2, 3);
    archive();
    assertThat(expired(Keep.newest(2))).containsExactly("1-", "1+", "1++", "1");
  }

  @Test
  void aDailyBackupKeepsNoSegments() throws IOException {
    backupsAt(1, 25);
    archive();
    assertThat(expired(new Keep(1, Duration.ZERO, 2, 0))).containsExactly("1-", "1+", "1++");
  }

  @Test
  void theLastBackupWithKeysStaysWithTheWayToItsSuccessor() throws IOException {
    backupsAt(1, 2);
    for (int hours = 3; hours <= 5; hours++) {
      backup(hour(hours), 0);
    }
    assertThat(expired(Keep.newest(1))).containsExactly("1", "3", "4");
    archive();
    assertThat(expired(Keep.newest(1)))
        .containsExactly("1-", "1+", "1++", "3+", "3++", "4-", "4+", "4++", "1", "4");
  }

  @Test
  void backupsExpireIfNoneHasKeys() throws IOException {
    backup(hour(1), 0);
    backup(hour(2), 0);
    assertThat(expired(Keep.newest(1))).containsExactly("1");
  }

  @Test
  void segmentsThatEndOrBeginAtAReplayableBackupStay() throws IOException {
    backupsAt(1, 2);
    for (int hours = 3; hours <= 5; hours++) {
      backup(hour(hours), 0);
    }
    long[] ends = {5, 19, 20, 30, 31, 49, 50, 51};
    for (int i = 1; i < ends.length; i++) {
      segment(ends[i - 1], ends[i], "to " + ends[i]);
    }
    assertThat(expired(Keep.newest(1))).containsExactly("to 19", "to 49", "1", "4");
  }

  @Test
  void segmentsBeforeTheOldestBackupStayWithIt() throws IOException {
    backupsAt(1);
    segment(2, 5, "before");
    segment(5, 11, "across");
    assertThat(expired(Keep.newest(1))).isEmpty();
  }

  @Test
  void aTruncatedBackupDisplacesNoWholeOne() throws IOException {
    backupsAt(1, 2);
    Files.write(directory.resolve(SavedBackup.name(OWNER, hour(2))), new byte[1]);
    assertThat(expired(Keep.newest(1))).containsExactly("2");
  }

  @Test
  void aBackupThatAnOlderReleaseHasMarkedStays() throws IOException {
    backupsAt(1, 2, 3);
    write(SavedBackup.name(OWNER, hour(1)) + SavedBackup.LAST, "mark");
    assertThat(expired(Keep.newest(1))).containsExactly("2");
  }

  @Test
  void whatAForkSharesStays() throws IOException {
    backupsAt(1, 2, 3);
    archive();
    var fork = segment(17, 18, FOREIGN_EPOCH, segments.get(1).hash());
    write(OWNER.directory() + fork.name(), "fork");
    assertThat(expired(Keep.newest(1))).containsExactly("1++", "2-", "2+", "2++", "2");
    var atBackup = segment(20, 21, FOREIGN_EPOCH, labels.get(1).hash());
    write(OWNER.directory() + atBackup.name(), "second fork");
    assertThat(expired(Keep.newest(1))).containsExactly("2-", "2+", "2++");
  }

  @Test
  void thePartsOfAMergedSegmentGoOnceItHasContent() throws IOException {
    backupsAt(1);
    archive();
    String merged = OWNER.directory() + segments.get(0).plus(segments.get(1)).name();
    write(merged, "merged");
    var retried = segment(17, 18, EPOCH, segments.get(1).hash());
    write(OWNER.directory() + retried.name(), "in no chain, and no part");
    assertThat(retention().merged())
        .map(file -> names.get(file.name()))
        .containsExactlyInAnyOrder("1-", "1+");
    Files.write(directory.resolve(merged), new byte[0]);
    assertThat(retention().merged()).isEmpty();
  }
}
