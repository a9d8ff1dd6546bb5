package sampo.autobackup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import process.fixture.AgeKey;
import process.fixture.Folders;
import sampo.backup.destination.Mount;
import sampo.cli.Commands;
import sampo.monitoring.insight.BackupState.Access;
import sampo.startup.BackupDirContents;
import sampo.startup.StartupEnvironment;

/// A location that cannot be read, or is on the wrong disk, is reported as unknown and not as
/// empty.
final class UnusableLocationTest {

  private final Path folder;
  private final SharedLocation saved;

  UnusableLocationTest(@TempDir Path folder) {
    this.folder = folder;
    this.saved = new SharedLocation(folder.resolve("saved"));
  }

  @Test
  void afterARestartTheContentIsUnknownUntilAListingSucceeds() throws Exception {
    var member = saved.found(7);
    member.restart();
    assertThat(member.health.access()).isEqualTo(Access.PENDING);
    member.destination.isDown = true;
    member.tick();
    assertThat(member.health.access()).isEqualTo(Access.FAILED);
    member.destination.isDown = false;
    saved.now = saved.now.plusSeconds(5);
    member.tick();
    assertThat(member.health.access()).isEqualTo(Access.READ);
  }

  @Test
  void aListingThatHangsIsAFailure() throws Exception {
    var member = saved.found(7);
    var hangs = new AtomicBoolean();
    var released = new CompletableFuture<Boolean>();
    member.destination.onRequest =
        () -> {
          hangs.set(true);
          var _ = released.join();
        };
    saved.now = saved.now.plusSeconds(60);
    var listing = Thread.ofVirtual().start(member.health::tick);
    try {
      await().untilTrue(hangs);
      assertThat(member.health.access()).isEqualTo(Access.READ);
      saved.now = saved.now.plusSeconds(61);
      assertThat(member.health.access()).isEqualTo(Access.FAILED);
      assertThat(member.health.failure()).contains("has not ended");
    } finally {
      released.complete(true);
      listing.join();
    }
    assertThat(member.health.access()).isEqualTo(Access.READ);
  }

  @Test
  void withoutTheKeyAStatusClaimsNeitherNothingNorAGap() throws Exception {
    String recipient = AgeKey.generate(folder.resolve("key")).recipient();
    saved.save(saved.found(7, "--backup-continuous", "--backup-recipient=" + recipient));
    assertThatThrownBy(() -> Commands.run("snapshot", "status", saved.directory.toString()))
        .hasMessageContaining("restorable: unknown")
        .hasMessageNotContainingAny("restorable: nothing", "gap:");
  }

  /// A link to another file system stands for the mount, which only root could make.
  @Test
  void aDiskThatIsMissingAtAStartupIsReportedUntilItIsBackOrAccepted() throws Exception {
    Path disk = Folders.createInMemory("backups-");
    Path below = Files.createDirectory(folder.resolve("below"));
    try {
      assumeThat(Mount.of(disk)).isNotEqualTo(Mount.of(folder));
      Files.createSymbolicLink(saved.directory, disk);
      var member = saved.found(7);
      assertThat(restartOn(below, member)).isEqualTo(Access.UNMOUNTED);
      assertThat(member.health.failure()).contains("the disk at " + Mount.of(disk).point());
      assertThat(saved.save(member)).exists();
      assertThat(restartOn(below, member)).isEqualTo(Access.UNMOUNTED);
      assertThat(restartOn(disk, member)).isEqualTo(Access.READ);
      saved.save(member);
      assertThat(restartOn(below, member)).isEqualTo(Access.UNMOUNTED);
      member.health.acceptLocation();
      member.tick();
      assertThat(member.health.access()).isEqualTo(Access.READ);
      assertThat(restartOn(below, member)).isEqualTo(Access.READ);
    } finally {
      Folders.delete(disk);
    }
  }

  private Access restartOn(Path target, ArchivedMember member) throws Exception {
    Files.delete(saved.directory);
    Files.createSymbolicLink(saved.directory, target);
    member.restart();
    member.tick();
    return member.health.access();
  }

  /// Opening a pipe blocks as a mount does whose server is gone.
  @Test
  void aStartupDoesNotWaitForADirectoryThatHangs() throws Exception {
    assumeThat(new ProcessBuilder("mkfifo", saved.directory.toString()).start().waitFor()).isZero();
    var location = new BackupLocation(saved.settings(), saved, Duration.ofMillis(50));
    try {
      assertThat(location.read().status()).isEqualTo(BackupDirContents.Status.UNREADABLE);
      assertThatThrownBy(
              () -> location.reserve(new StartupEnvironment.NewCluster(7, 1), Set.of("a:1"), false))
          .hasMessageContaining("no response");
    } finally {
      new RandomAccessFile(saved.directory.toFile(), "rw").close();
    }
  }
}
