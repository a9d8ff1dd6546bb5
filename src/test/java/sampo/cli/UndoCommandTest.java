package sampo.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.File;
import java.nio.file.Files;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import process.fixture.Bytes;
import sampo.backup.file.EtcdBackup;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.fixture.Defaults;
import sampo.state.mvcc.Store;
import sampo.storage.MemoryBackend;

/// `undo`, `history` and `get --at` against members in this JVM.
///
/// This class finds a command that misses the archive or the backups of a running member.
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
final class UndoCommandTest extends UndoScenarios {

  private UndoCluster cluster;
  private UndoCluster other;

  @BeforeAll
  void start() throws Exception {
    cluster = new UndoCluster(1);
    other = new UndoCluster(1);
  }

  @AfterAll
  void stop() {
    cluster.close();
    other.close();
  }

  @Override
  UndoCluster cluster() {
    return cluster;
  }

  @Override
  UndoCluster other() {
    return other;
  }

  /// A time after all earlier writes, and before all later ones.
  private static Instant between() {
    var time = Instant.now().plusMillis(1);
    await().until(() -> Instant.now().isAfter(time.plusMillis(1)));
    return time;
  }

  @Test
  void timeNamesItsRevision() throws Exception {
    cluster.ok("put t/1 old");
    long revision = cluster.revision();
    Instant time = between();
    cluster.ok("del t/1");
    var got = cluster.run("get t/1 --at " + time);
    assertThat(got.out()).isEqualTo("t/1\nold\n");
    assertThat(got.err())
        .containsPattern(
            "Time: +\\S+T\\S+(Z|[+-]\\d\\d:\\d\\d)\nState: +revision " + revision + " ");
    assertThat(cluster.get("t/1 --at 0s")).isEmpty();
    assertThat(cluster.ok("history t/ --since " + time)).matches("TIME.*\n\\d{4}-.* 0 +1 .*\n");
    assertRejected("undo t/ --to 1d", "older than the recorded times");
    cluster.ok("undo t/1 --exact --yes --to " + time);
    assertThat(cluster.get("t/1")).containsValue("old");
  }

  @Test
  void olderBackupStandsInOnlyForDeletedKeys() throws Exception {
    var file = cluster.directory.resolve("s.db");
    cluster.ok("put s/1 old", "snapshot save " + file, "put s/2 later");
    String undo = "undo s/ --from %s --to %s".formatted(file, between());
    cluster.ok("del s/1");
    assertThat(cluster.ok(undo + " --dry-run")).contains("Source: the store");
    cluster.compact();
    assertRejected(undo + " --remove-newer", "would also discard");
    assertThat(cluster.ok(undo + " --yes")).contains("Warning");
    assertThat(cluster.get("--prefix s/")).isEqualTo(Map.of("s/1", "old", "s/2", "later"));
  }

  @Test
  void archiveIsFoundAndAwaitedRightAfterCompaction() throws Exception {
    try (var c = new UndoCluster(1, "--backup-dir=DIR/backups", "--backup-continuous")) {
      String from = " --from " + c.directory.resolve("backups");
      await().until(() -> c.run("get any --at 1" + from).exit() == 0);
      c.ok("put r/1 old");
      Instant time = between();
      c.ok("del r/1", "put other x");
      c.compact();
      assertThat(c.ok("undo r/ --yes --to " + time)).contains("the archive in", "Restored 1,");
      assertThat(c.ok("history r/ --since " + time).lines()).hasSize(3);
      assertRejected("undo r/ --to 1" + from, "another cluster");
      restoredClusterNamesItsParent(c, time);
      successorNamesTheClusterThatHasTheTime(c, time);
      unreadableArchiveFailsTheHistory(c, time);
    }
  }

  private static void restoredClusterNamesItsParent(UndoCluster old, Instant time)
      throws Exception {
    var backups = old.directory.resolve("backups");
    String data = "--data-dir=" + old.directory.resolve("restored");
    Commands.run("snapshot", "restore", backups.toString(), data);
    try (var c = new UndoCluster(1, data, "--backup-dir=" + backups)) {
      c.ok("del r/1");
      String undo = "undo r/ --yes --to " + time;
      String advice = c.run(undo).err();
      String flags = advice.replaceAll("(?s).*run the command with(.* --timeline \\w+).*", "$1");
      assertThat(c.ok(undo + flags)).contains("Restored 1,");
    }
  }

  private static void successorNamesTheClusterThatHasTheTime(UndoCluster old, Instant time)
      throws Exception {
    var backups = old.directory.resolve("backups");
    var header = old.json("get any").getAsJsonObject("header");
    String id = "%016x".formatted(header.get("cluster_id").getAsBigInteger());
    try (var c = new UndoCluster(1, "--backup-dir=" + backups, "--backup-continuous")) {
      String from = " --from " + backups;
      await().until(() -> c.run("get any --at 1" + from).exit() == 0);
      String undo = "undo r/ --yes --to " + time;
      for (String line : List.of(undo, undo + from)) {
        assertThat(c.run(line).err()).contains("is older than what", id, from + " --cluster-id");
      }
      assertThat(c.ok(undo + from + " --cluster-id " + id)).contains("Restored 1,");
    }
  }

  private static void unreadableArchiveFailsTheHistory(UndoCluster c, Instant time)
      throws Exception {
    // Unlike Files.walk, this tolerates the files that the running member deletes.
    var backups = c.directory.resolve("backups").toFile();
    for (File file : com.google.common.io.Files.fileTraverser().breadthFirst(backups)) {
      if (file.getName().endsWith(".changes")) {
        Files.write(file.toPath(), new byte[100]);
      }
    }
    assertThat(c.ok("undo r/ --dry-run --to " + time)).contains("Note: ", ".changes", "stands in");
    var empty = c.run("history other --since " + time);
    assertThat(empty.exit()).isEqualTo(1);
    assertThat(empty.err())
        .contains("No changes after revision 4", "--backup-dir cannot be read")
        .doesNotContain("No changes.");
    var partial = c.run("history r/ --since " + time);
    assertThat(partial.exit()).isEqualTo(1);
    assertThat(partial.out()).contains("\"r/1\"");
  }

  /// The member runs without its archive for a while, and compacts what it writes then.
  @Test
  void gapHidesNeitherTheOtherChangesNorTheBackupBeforeIt() throws Exception {
    try (var c = new UndoCluster(1, "--backup-dir=DIR/backups", "--backup-continuous")) {
      String from = " --from " + c.directory.resolve("backups");
      await().until(() -> c.run("get any --at 1" + from).exit() == 0);
      c.ok("put g/before x");
      c.restart(0, "--backup-continuous=false", "--backup-dir=" + c.directory.resolve("other"));
      c.ok("put g/within x");
      Instant inGap = between();
      c.ok("del g/within", "put g/within z");
      c.compact();
      c.restart(0);
      await().until(() -> c.run("get any --at 5" + from).err().contains("Source: the archive"));
      c.ok("put g/after x", "del --prefix g/", "put other x");
      c.compact();
      var listed = c.run("history g/ --since 1h");
      assertThat(listed.exit()).as("%s", listed).isZero();
      assertThat(listed.out()).contains("g/before").containsPattern(" 7 +0 +3 ");
      assertThat(listed.err()).contains("revisions 3 to 5 are not in the archive");
      assertThat(c.ok("undo g/ --dry-run --to " + inGap))
          .contains("Source: the backup of", "Note: ", "stands in");
      assertThat(c.ok("undo g/ --yes --revision 7")).contains("the archive in", "Restored 3,");
      assertThat(c.run("undo g/ --yes --revision 2").err()).contains("all changes since");
    }
  }

  /// The disaster procedure runs `history` right after a restore.
  @Test
  void historySucceedsBeforeTheFirstBackup() throws Exception {
    try (var c = new UndoCluster(1, "--backup-dir=DIR/backups")) {
      c.ok("put n/1 x", "put n/2 x");
      c.compact();
      c.ok("del n/1");
      assertThat(c.ok("history n/ --since 1h")).contains("\"n/1\"");
    }
  }

  /// Such a file is one of an older release, or of a cluster with the same flags.
  @Test
  void backupWithoutIdIsRecognizedByItsKeys() throws Exception {
    cluster.ok("put own 1", "put own 2");
    cluster.compact();
    var store = Store.open(new MemoryBackend(), Defaults.storeLimits());
    var batch = store.begin();
    while (batch.revision() < cluster.revision()) {
      var _ = batch.put(PutRequest.newBuilder().setKey(Bytes.of("own")).build());
    }
    batch.commit(1, 1);
    var file = cluster.directory.resolve("unnamed.db");
    try (var backup = new EtcdBackup(store, 0);
        var out = Files.newOutputStream(file)) {
      for (byte[] chunk = backup.next(); chunk != null; chunk = backup.next()) {
        out.write(chunk);
      }
    }
    assertRejected("undo own --from " + file, "has another history");
  }
}
