package sampo.autobackup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static sampo.autobackup.SharedLocation.timeline;
import static sampo.backup.archive.Timelines.BUMP;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.backup.archive.Archive;
import sampo.backup.archive.Candidate;
import sampo.backup.archive.Restorable;
import sampo.backup.archive.UncertainTimelineException;
import sampo.cli.Commands;
import sampo.startup.StartupEnvironment;

/// A location keeps its meaning and its cost, however many elections, files and recoveries it has
/// seen.
final class OldLocationTest {

  private final Path folder;
  private final SharedLocation saved;

  OldLocationTest(@TempDir Path folder) {
    this.folder = folder;
    this.saved = new SharedLocation(folder.resolve("saved"));
  }

  /// More elections than a lineage keeps.
  private void age(ArchivedMember member) throws InterruptedException {
    member.log.millis = saved.millis();
    for (int i = 0; i < 2060; i++) {
      member.log.elect();
      member.log.publish();
    }
    saved.save(member);
  }

  private Archive all() throws IOException {
    return Archive.open(saved.open(), 0, 0, folder);
  }

  private Archive pastOf(ArchivedMember member) throws IOException {
    return Archive.ofStore(saved.open(), 7, member.store.lineage().toBytes(), folder);
  }

  private String timelines(String... flags) {
    return Commands.run(
        Stream.concat(
                Stream.of("snapshot", "timelines", saved.directory.toString()), Stream.of(flags))
            .toArray(String[]::new));
  }

  private String remove(long timeline) {
    return timelines("--remove=%x".formatted(timeline), "--yes");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void electionsDoNotSplitATimeline(boolean continuous) throws Exception {
    var member = saved.found(7, "--backup-continuous=" + continuous, "--backup-keep=3");
    Instant first = saved.now;
    member.log.elect();
    // No later label leads to the first backup without this one.
    Path second = saved.save(member);
    age(member);
    Files.delete(second);
    assertThat(all().candidates()).map(Candidate::timeline).containsExactly(timeline(member));
    assertThat(all().newest().revision()).isEqualTo(4);
    assertThat(pastOf(member).oldestTime()).contains(first);
    assertThat(member.health.result().problem()).isEqualTo(Restorable.Problem.NONE);
    saved.save(member);
    saved.save(member);
    assertThat(saved.files(".db")).hasSize(3);
  }

  @Test
  void anOldForkStaysApartUntilItIsRemoved() throws Exception {
    var original = saved.found(7);
    var log = saved.copy(original);
    Path ofFork = saved.save(original);
    var member = saved.start(7, log, "--backup-keep=1");
    saved.save(member);
    age(member);
    saved.save(member);
    assertThat(ofFork).exists();
    assertThatThrownBy(all()::newest).isInstanceOf(UncertainTimelineException.class);
    assertThat(all().candidates()).map(Candidate::timeline).hasSize(2).doesNotHaveDuplicates();

    remove(timeline(original));
    assertThat(ofFork).doesNotExist();
    assertThat(saved.files(".db")).as("the shared backup and the newest").hasSize(2);
    assertThat(all().newest().revision()).isEqualTo(member.log.revision());
  }

  @Test
  void onlyATimelineThatHasEndedAndHasASuccessorIsRemoved() throws Exception {
    // The files are recent, whenever the test runs.
    saved.now = Instant.parse("2200-01-01T00:00:00Z");
    var stranger = saved.found(5);
    var old = saved.found(7, "--backup-continuous");
    var next = saved.restore(8, saved.save(old), BUMP);
    assertThatThrownBy(() -> remove(timeline(old))).hasMessageContaining("may still run");
    for (long cluster : List.of(7, 8)) {
      saved.reader().reserve(new StartupEnvironment.NewCluster(cluster, 1), Set.of("a:1"), false);
    }
    List<String> before = saved.files("");
    assertThat(timelines()).containsOnlyOnce("can be removed");
    assertThat(timelines("--remove=%x".formatted(timeline(old)))).contains("nothing was deleted");
    assertThatThrownBy(() -> remove(timeline(next))).hasMessageContaining("the newest state");
    assertThatThrownBy(() -> remove(timeline(stranger))).hasMessageContaining("the newest state");
    assertThatThrownBy(() -> remove(2)).hasMessageContaining("has no timeline");
    assertThatThrownBy(() -> timelines("--remove=", "--yes")).hasMessageContaining("hexadecimal");
    assertThatThrownBy(() -> remove(7)).hasMessageContaining("the id of a cluster");
    assertThatThrownBy(() -> timelines("--yes")).hasMessageContaining("--yes needs --remove");
    assertThatThrownBy(() -> Commands.run("snapshot", "timelines", "pom.xml"))
        .hasMessageContaining("pom.xml is not a directory");
    assertThatThrownBy(() -> Commands.run("snapshot", "timelines", "s3:/bucket"))
        .hasMessageContaining("s3://BUCKET/PREFIX");
    assertThat(saved.files("")).isEqualTo(before);

    remove(timeline(old));
    assertThat(saved.files(""))
        .isEqualTo(before.stream().filter(name -> !name.contains(old.owner.prefix())).toList());
    assertThat(saved.reader().read().newest()).isEqualTo(timeline(next));
  }

  @Test
  void aRestoreBelowKnownRevisionsNamesTheLeastSafeOne() throws Exception {
    Path backup = saved.save(saved.found(7));
    assertThat(restore(saved.directory, 0)).doesNotContain("--min-revision");
    saved.reader().reserve(new StartupEnvironment.NewCluster(8, BUMP + 3), Set.of("a:1"), false);
    assertThat(restore(saved.directory, 0)).contains("--min-revision=2000000003");
    assertThat(restore(backup, 0)).contains("--min-revision=2000000003");
    assertThat(restore(backup, 2 * BUMP + 3))
        .contains("starts at revision 2000000003")
        .doesNotContain("--min-revision");
    assertThatThrownBy(() -> restore(backup, -1)).hasMessageContaining("must be between");
  }

  private String restore(Path from, long least) throws IOException {
    Path into = Files.createTempDirectory(folder, "restored").resolve("data");
    return Commands.run(
        "snapshot", "restore", from.toString(), "--data-dir=" + into, "--min-revision=" + least);
  }

  @Test
  void aMemberThatDeletesNothingListsOnlyFromItsLastBackupOn() throws Exception {
    var member =
        saved.restore(
            8, saved.save(saved.found(7)), BUMP, "--backup-continuous", "--backup-delete=false");
    for (int i = 0; i < 1500; i++) {
      Files.createFile(saved.directory.resolve(member.owner.directory() + "0-%012d".formatted(i)));
    }
    member.restart();
    saved.save(member);
    saved.now = saved.now.plusSeconds(60);
    saved.write(member);
    member.destination.listed = 0;
    member.tick();
    assertThat(member.destination.listed).isBetween(1L, 1100L);
    assertThat(member.health.result().problem()).isEqualTo(Restorable.Problem.NONE);
    assertThat(member.health.result().restorable().revision())
        .isEqualTo(member.store.view().revision());
  }

  /// The names are those of Sampo 0.3, a minute after the last stamped file.
  @ParameterizedTest
  @CsvSource({"9, 1", "1, 2"})
  void theFilesOfADowngradedMemberAreAForkOnlyIfItsRevisionsWentBack(int revision, int timelines)
      throws Exception {
    var member = saved.found(7, "--backup-continuous");
    Files.copy(
        saved.save(member),
        saved.directory.resolve(member.owner.backups() + "20240101T000100Z.db"));
    Files.createFile(
        saved.directory.resolve(
            member.owner.directory()
                + "20240101T000100Z-1-%d-20-1704067260000-1.label".formatted(revision)));
    assertThat(all().candidates()).hasSize(timelines);
  }
}
