package sampo.autobackup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.backup.archive.Archive;
import sampo.backup.archive.Keep;
import sampo.backup.archive.Owner;
import sampo.backup.archive.SavedBackup;
import sampo.cli.Commands;
import sampo.history.Times;

/// The results of `snapshot status` and `snapshot restore` for a `--backup-dir` after each kind of
/// disaster, and the files that members keep in it.
///
/// This class finds a restore that mixes clusters or hides a gap, or that rejects the archive of a
/// release.
@Tag("slow")
final class ArchiveCommandsTest {

  /// A Monday.
  private static final Instant BEGIN = Instant.parse("2024-01-01T00:00:00Z");

  /// An archive of Sampo 0.3.
  private static final Path GOLDEN = Path.of("src/test/resources/golden/archive");

  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration MINUTE = Duration.ofMinutes(1);

  @TempDir private Path folder;

  private Instant now = BEGIN;
  private ArchivedLog log = new ArchivedLog();
  private final List<ArchivedMember> members = new ArrayList<>();
  private Keep keep = Keep.newest(8);
  private int restores;

  private ArchivedMember start(String name, long cluster) throws InterruptedException {
    var owner = new Owner(name, cluster);
    var member = new ArchivedMember(owner, log, saved(), Duration.ofHours(6), keep, () -> now);
    members.add(member);
    member.tick();
    return member;
  }

  private ArchivedMember start() throws InterruptedException {
    return start("m1", 7);
  }

  private Path saved() {
    return folder.resolve("saved");
  }

  /// Puts a key after each step of time.
  private void write(int puts, Duration step) throws InterruptedException {
    for (int i = 0; i < puts; i++) {
      now = now.plus(step);
      log.millis = now.toEpochMilli();
      log.put("k" + log.revision() % 10, "v" + log.revision());
      tick();
    }
  }

  private void tick() throws InterruptedException {
    for (var member : members) {
      member.apply(Integer.MAX_VALUE);
      member.tick();
    }
  }

  private List<Path> files(String suffix) throws IOException {
    try (Stream<Path> files = Files.walk(saved())) {
      return files.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
    }
  }

  private String status() {
    return Commands.run("snapshot", "status", saved().toString());
  }

  private Path restored() {
    return folder.resolve("restored" + restores);
  }

  private String restore(String... flags) {
    restores++;
    var words = Stream.of("snapshot", "restore", saved().toString(), "--data-dir=" + restored());
    return Commands.run(Stream.concat(words, Stream.of(flags)).toArray(String[]::new));
  }

  private static String to(Duration afterBegin) {
    return "--to=" + BEGIN.plus(afterBegin);
  }

  private void assertRejected(String message, String... flags) {
    assertThatThrownBy(() -> restore(flags)).hasMessageContaining(message);
    assertThat(restored()).doesNotExist();
  }

  @Test
  void noMoreThanTheIntervalIsMissingAtAnyTime() throws Exception {
    var member = start();
    for (int second = 0; second < 30; second++) {
      write(1, SECOND);
      assertThat(member.health.restorableRevision()).isGreaterThan(log.revision() - 5);
    }
    assertThat(restore()).contains("the newest state", "restored revision 31,");
    assertThat(restore(to(Duration.ofSeconds(12)))).contains("is revision 13");
    assertThat(restore("--to=7", "--bump-revision=0")).contains("revision 7, readable from 1,");
    assertThat(restored().resolve("member"))
        .isDirectoryNotContaining(path -> path.toString().contains("sampo-past"));
    assertThat(status()).contains("restorable: ", "(revision 1) to ", "(revision 31)");
    assertRejected("is older than what", to(SECOND.negated()));
    assertRejected("is after the end of the archive", to(MINUTE));
    assertRejected("whose newest is 31", "--to=32");
    assertRejected("is not a time", "--to=yesterday");
  }

  @Test
  void anIdleMemberExtendsTheRestorableTimeWithFewFiles() throws Exception {
    start();
    write(5, SECOND);
    for (int i = 0; i < 10; i++) {
      now = now.plus(MINUTE);
      tick();
    }
    assertThat(files(".changes")).hasSize(5);
    assertThat(restore(to(Duration.ofMinutes(6)))).contains("is revision 6");
  }

  @Test
  void anHourWithoutDestinationIsArchivedAfterwards() throws Exception {
    var member = start();
    member.destination.isDown = true;
    write(60, MINUTE);
    assertThat(member.health.age()).isEqualTo(Duration.ofHours(1));
    assertThat(member.archive().failure()).contains("the destination is down");
    member.destination.isDown = false;
    write(1, MINUTE);
    assertThat(member.archive().failure()).isEmpty();
    assertThat(status()).doesNotContain("gap");
    assertThat(restore(to(Duration.ofMinutes(30)))).contains("is revision 31");
  }

  @Test
  void compactionsMeanwhileLeaveAGapThatABackupCloses() throws Exception {
    var member = start();
    write(10, SECOND);
    member.destination.isDown = true;
    for (int i = 0; i < 12; i++) {
      log.compact(log.revision());
      write(5, MINUTE);
      assertThat(member.backend.openCursors()).as("no old rows are kept on disk").isZero();
    }
    member.destination.isDown = false;
    now = now.plus(MINUTE);
    member.archive().tick();
    member.health.tick();
    assertThat(member.health.hasOpenGap()).isTrue();
    assertThatThrownBy(this::status).hasMessageContaining("revisions 12 to 71");
    assertRejected("has a gap after revision 11 that no backup closes");

    member.restart();
    member.archive().tick();
    member.health.tick();
    assertThat(member.health.hasOpenGap()).as("after a restart").isTrue();
    write(11, SECOND);
    assertThat(member.health.hasOpenGap()).isFalse();
    assertThat(status()).contains("gap: revisions 12 to 71", "closed by a backup");
    assertRejected("is in a gap of the archive", to(Duration.ofMinutes(30)));
    assertRejected("revision 30 is compacted", "--to=30");
    assertThat(restore("--to=11")).contains("restored revision 11,");
    assertThat(restore()).contains("restored revision " + member.health.restorableRevision());
  }

  @Test
  void aCompactionOfTheNewestRevisionLeavesNoGap() throws Exception {
    start();
    for (int i = 0; i < 10; i++) {
      write(3, Duration.ofMillis(100));
      log.compact(log.revision());
    }
    write(1, MINUTE);
    assertThat(status()).doesNotContain("gap");
    assertThat(restore("--to=3")).contains("restored revision 3,");
  }

  @Test
  void theArchiveStopsBeforeTheDiskOfTheDataIsFull() throws Exception {
    var member = start();
    member.diskReserve = Files.getFileStore(folder).getUsableSpace() / 4 * 3;
    member.restart();
    List<Path> before = files(".changes");
    write(2, MINUTE);
    assertThat(member.archive().failure()).contains("free some space");
    assertThat(files(".changes")).isEqualTo(before);
  }

  @Test
  void aCorruptOrMissingFileIsAnError() throws Exception {
    start();
    write(20, SECOND);
    for (Path file : List.of(files(".db").getFirst(), files(".changes").get(2))) {
      byte[] intact = Files.readAllBytes(file);
      byte[] corrupt = intact.clone();
      corrupt[corrupt.length / 2] ^= 1;
      Files.write(file, corrupt);
      assertRejected(file.getFileName().toString());
      assertThatThrownBy(this::status).hasMessageContaining("unreadable: " + file);
      Files.write(file, intact);
    }
    Files.delete(files(".changes").get(3));
    assertRejected("has a gap after revision 6");
    assertRejected("is in a gap", to(Duration.ofSeconds(8)));
    assertThatThrownBy(this::status).hasMessageContaining("no backup has closed it");
    for (Path file : files(".changes").subList(0, 3)) {
      Files.delete(file);
    }
    assertRejected("has a gap after revision 1");
    assertThatThrownBy(this::status).hasMessageContaining("no backup has closed it");
  }

  @Test
  void theStatusOfUnreadableFilesIsShortAndPromisesNothing() throws Exception {
    Files.createDirectories(saved());
    assertThatThrownBy(this::status).hasMessageContainingAll("is a folder", "no scheduled backups");
    start();
    write(20, MINUTE);
    for (Path file : Stream.concat(files(".db").stream(), files(".changes").stream()).toList()) {
      Files.write(file, new byte[100]);
    }
    assertThatThrownBy(this::status)
        .hasMessageContainingAll("restorable: nothing", "more (-w json lists all)")
        .satisfies(failed -> assertThat(failed.toString().lines()).hasSizeBetween(9, 16));
  }

  @Test
  void theFilesOfAnyMemberGiveTheSameNewCluster() throws Exception {
    start();
    log.toggleLease(1);
    write(7, SECOND);
    log.compact(5);
    start("m2", 7);
    write(13, SECOND);
    for (String bump : List.of("--bump-revision=0", "--bump-revision=9")) {
      var manifests = new ArrayList<String>();
      for (Path backup : files(".db")) {
        byte[] intact = Files.readAllBytes(backup);
        Files.write(backup, new byte[100]);
        restore(to(Duration.ofSeconds(15)), bump);
        manifests.add(Files.readString(restored().resolve("member/manifest")));
        Files.write(backup, intact);
      }
      assertThat(manifests).hasSize(2).containsOnly(manifests.getFirst());
    }
  }

  @Test
  void filesOfAnotherClusterAreNeverMixedIn() throws Exception {
    start();
    write(10, SECOND);
    log = new ArchivedLog(2);
    members.clear();
    start("m1", 8);
    write(10, SECOND);
    assertRejected("several clusters. Choose one with --timeline ID or --cluster-id ID");
    assertRejected("no backup of cluster 0000000000000009", "--cluster-id=9");
    assertThat(restore("--cluster-id=7", to(SECOND))).contains("is revision 2");
    Files.copy(
        files(".db").getLast(), files(".db").getFirst(), StandardCopyOption.REPLACE_EXISTING);
    assertRejected("is a backup of another cluster, 0000000000000008", "--cluster-id=7");
  }

  @Test
  void timelinesAreListedInTheirOrderAndEachThatWasReplacedHasALastBackup() throws Exception {
    for (int cluster = 9; cluster >= 7; cluster--) {
      start("m1", cluster);
      write(10, SECOND);
      members.clear();
      now = now.plus(MINUTE);
      log = log.copy(log.entries().size(), cluster);
      log.millis = now.toEpochMilli();
      log.force();
      log.elect();
    }
    assertThat(status())
        .containsSubsequence("0009\n", "the last before", "0008\n", "the last before", "0007\n");
    assertThat(status().split("the last before", -1)).hasSize(3);
  }

  @Test
  void theRestoreOfOneBackupSaysItsTime() throws Exception {
    start();
    write(10, SECOND);
    Path backup = files(".db").getFirst();
    assertThat(Commands.run("snapshot", "restore", backup.toString(), "--data-dir=" + restored()))
        .contains(
            "this state is of " + Times.format(SavedBackup.timeOf(name(backup)).orElseThrow()));
    restores++;
    Path renamed = Files.copy(backup, folder.resolve("renamed.db"));
    Files.setLastModifiedTime(renamed, FileTime.from(now));
    assertThat(Commands.run("snapshot", "restore", renamed.toString(), "--data-dir=" + restored()))
        .contains("this state is of " + Times.format(now) + " or earlier");
  }

  private static String name(Path file) {
    return String.valueOf(file.getFileName());
  }

  @Test
  void anEmptiedClusterDisplacesNothingOfTheLastStateBeforeIt() throws Exception {
    keep = new Keep(1, Duration.ofHours(7), 0, 0);
    start();
    write(100, Duration.ofMinutes(10));
    members.clear();
    now = now.plus(MINUTE);
    log = new ArchivedLog(2);
    start();
    write(50, Duration.ofHours(1));
    assertRejected("the cluster was emptied or restored");
    assertThat(status()).contains("the last before the cluster was emptied");
    assertThat(restore("--to=101")).contains("restored revision 101,");
    assertThat(restore(to(Duration.ofMinutes(995)))).contains("is revision 100");
    assertThat(restore("--to=" + now)).contains("is revision 51");
  }

  @Test
  void aForkIsFoundEvenIfItHasPassedTheOldRevision() throws Exception {
    start();
    write(10, SECOND);
    members.clear();
    now = now.plus(MINUTE);
    log = new ArchivedLog(2);
    log.millis = now.toEpochMilli();
    for (int i = 0; i < 20; i++) {
      log.put("other", "");
    }
    start();
    write(20, SECOND);
    assertThat(restore(to(Duration.ofSeconds(5)))).contains("is revision 6");
    assertRejected("revision 11, 10 keys");
    String listed =
        status()
            .lines()
            .filter(line -> line.contains("revision 41, 11 keys"))
            .findAny()
            .orElseThrow();
    assertThat(restore("--timeline=" + listed.strip().split(" ")[1]))
        .contains("restored revision 41,", "this state is of " + Times.format(now));
    assertRejected("has no timeline 0000000000000005, only these", "--timeline=5");
  }

  @Test
  void retentionKeepsAPeriodAndTheLastBackupsOfDaysAndWeeks() throws Exception {
    keep = new Keep(1, Duration.ofHours(13), 3, 3);
    start();
    write(23 * 8 + 4, Duration.ofHours(3));
    assertThat(files(".db"))
        .map(file -> file.getFileName().toString().substring(24, 31))
        .containsExactly(
            "0114T18", "0121T18", "0122T18", "0123T18", "0124T00", "0124T06", "0124T12");
    assertThat(files(".label")).hasSize(7);
    assertThat(files(".changes")).hasSize(7);
    assertThat(restore("--to=" + now.minus(Duration.ofHours(13)))).contains("is revision 184");
    assertRejected("For the last backup before that, give --to", "--to=2024-01-15T00:00:00Z");
    assertThat(restore("--to=2024-01-14T18:00:00Z")).contains("is revision 111");
  }

  @Test
  void aTimeThatTheClockShowedTwiceIsRejected() throws Exception {
    start();
    write(60, SECOND);
    now = now.minusSeconds(30);
    write(60, SECOND);
    assertRejected("is ambiguous", to(Duration.ofSeconds(45)));
    assertThat(restore(to(Duration.ofSeconds(20)))).contains("is revision 21");
    assertThat(restore(to(Duration.ofSeconds(70)))).contains("is revision 101");
  }

  @Test
  void aStepBackThatDoesNotPassTheLastWriteIsFoundToo() throws Exception {
    start();
    log.clock = 7;
    write(2, Duration.ofSeconds(10));
    log.stepped = -30_000;
    write(6, Duration.ofSeconds(10));
    assertRejected("is ambiguous", to(Duration.ofSeconds(55)));
    assertThat(restore(to(Duration.ofSeconds(65)))).contains("is revision 7");
  }

  /// The entries from which the golden archives were written.
  private void writeGolden() throws Exception {
    log.millis = BEGIN.toEpochMilli() + 1;
    List.of(1L, 2L, 2L).forEach(log::toggleLease);
    log.toggleRole("reader");
    write(3, SECOND);
    log.deletePrefix("k");
    log.compact(3);
    write(2, SECOND);
    log.toggleRole("writer");
    log.put("after", "a crash");
    write(1, SECOND);
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Files.createDirectories(to.resolve(from.relativize(file)).getParent());
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }

  /// Each released format stays readable. `-Darchive.rewrite` writes the newest one.
  @ParameterizedTest
  @ValueSource(strings = {"archive", "archive-2"})
  void theGoldenArchivesAreRestored(String name) throws Exception {
    Path golden = GOLDEN.resolveSibling(name);
    if (Boolean.getBoolean("archive.rewrite") && !Files.exists(golden)) {
      var member = start();
      writeGolden();
      member.archive().flush();
      copy(saved(), golden);
    }
    assertThat(Commands.run("snapshot", "status", golden.toString(), "-w", "json"))
        .contains("\"to\":\"2024-01-01T00:00:06Z\",\"toRevision\":9");
    String into = "--data-dir=" + restored();
    assertThat(Commands.run("snapshot", "restore", golden.toString(), into, "--bump-revision=0"))
        .contains("restored revision 9, readable from 3, 15 rows");
  }

  @Test
  void anUpgradedMemberContinuesAndExpiresItsOlderFiles() throws Exception {
    copy(GOLDEN, saved());
    writeGolden();
    log.unrecorded = log.entries().size();
    write(1, SECOND);
    keep = Keep.newest(2);
    var member = start();
    write(10, SECOND);
    assertThat(status()).containsOnlyOnce("timeline ").doesNotContain("gap");
    assertThat(restore(to(Duration.ofSeconds(2)))).contains("is revision 3\n");
    assertThat(restore()).contains("restored revision 20,");
    var lineage = member.store.lineage().toBytes();
    var own = Archive.ofStore(member.settings.open(), 7, lineage, folder);
    assertThat(own.isCertain()).isTrue();
    assertThat(own.changesBeginAt(20)).isEqualTo(2);
    write(1, Duration.ofHours(6));
    assertThat(files("")).noneMatch(file -> file.toString().matches(".*(/1-|T000000Z).*"));
  }

  @Test
  void olderFilesOfAnotherClusterAreNeitherAdoptedNorMixedIn() throws Exception {
    copy(GOLDEN, saved());
    List<Path> before = files("");
    now = now.plus(MINUTE);
    write(20, SECOND);
    log.unrecorded = log.entries().size();
    keep = Keep.newest(1);
    start();
    write(3, Duration.ofHours(6));
    assertThat(files("")).containsAll(before);
    assertRejected("written by Sampo 0.3 or older");
    assertThat(restore(to(Duration.ofSeconds(2)))).contains("is revision 3\n");
  }

  @Test
  void olderFilesOfARenamedMemberThatBeganEmptyAreAmbiguous() throws Exception {
    copy(GOLDEN, saved());
    String time = "20240101T000100Z";
    Files.copy(files(".db").getFirst(), saved().resolve("m2-0000000000000007-" + time + ".db"));
    Path archive = Files.createDirectory(saved().resolve("m2-0000000000000007.archive"));
    Files.createFile(archive.resolve(time + "-1-2-3-1704067260000-1.label"));
    assertRejected("the newest state is ambiguous");
  }
}
