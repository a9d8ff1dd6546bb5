package sampo.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import process.fixture.Ports;
import sampo.SampoNode;
import sampo.backup.file.BackupFile;
import sampo.client.SampoClient;
import sampo.config.ApplicationConf;
import sampo.config.Settings;
import sampo.config.flags.Flags;
import sampo.datadir.DataDirectory;
import sampo.datadir.RestoredDirectory;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.storage.Directories;
import sampo.storage.Volumes;

/// Embedded members and `@Sampo` on any operating system, with nothing but a JDK.
///
/// This class, when it runs on Windows or macOS, finds a call that those systems reject. On
/// Windows, a file that stays open also fails the deletion of the temporary directory.
@Tag("process")
@Tag("slow")
@Timeout(300)
@Sampo
final class PortabilityTest {

  /// A few writes fill a volume of the journal, and a few more delete it.
  private static final Map<String, String> SHORT_LOG =
      Map.of(
          "sampo.actor-system.persistence.journal.leveldb.volume-bytes", "64KiB",
          "sampo.journal.index-interval", "16KiB",
          "sampo.journal.snapshot-bytes", "64KiB",
          "sampo.journal.tail-bytes", "16KiB",
          "sampo.raft.store-sync-bytes", "64KiB",
          "sampo.raft.log-memory", "16KiB",
          "sampo.journal.keep-bytes", "16KiB");

  private static final ByteString VALUE = ByteString.copyFromUtf8("v".repeat(8 << 10));

  /// More records than the journal of a member has before the first write of a client.
  private static final int FIRST_RECORDS = 30;

  @TempDir Path directory;

  private int written;

  @AfterEach
  void restoreTheSettings() {
    SHORT_LOG.keySet().forEach(System::clearProperty);
    ConfigFactory.invalidateCaches();
  }

  @Test
  void theMemberOfTheAnnotationServes(SampoClient client) {
    assertServes(client);
  }

  @Test
  void aMemberInAChildJvmServesAndStops() {
    try (var member = ChildMember.start();
        var client = SampoClient.connect(member.clientUrl().toString())) {
      assertServes(client);
    }
  }

  @Test
  void aMemberRestartsFromItsDirectoryAndFromItsBackup() throws Exception {
    Path backups = directory.resolve("backups");
    var peers = Map.of("m1", freeUrl());
    var settings = settings("m1", peers);
    try (var node = SampoNode.start(settings)) {
      writeUntilCompacted(node, List.of(settings));
    }
    try (var node =
        SampoNode.start(settings("m1", peers, "--backup-dir=" + backups, "--backup-interval=1s"))) {
      assertThat(count(node, false)).isEqualTo(written);
      await().ignoreExceptions().until(() -> backupIn(backups).isPresent());
    }
    var restored = settings("m2", Map.of("m2", freeUrl()));
    try (var backup = BackupFile.open(backupIn(backups).orElseThrow(), BackupFile.Digest.REQUIRED);
        var target = RestoredDirectory.begin(restored.dataDir())) {
      target.fill(backup, backup.verify(), backup.digest(), 0, null);
    }
    try (var node = SampoNode.start(restored)) {
      assertThat(count(node, false)).isEqualTo(written);
    }
  }

  @Test
  void aMemberThatLacksCompactedEntriesFetchesTheStore() throws Exception {
    var peers = Map.of("m1", freeUrl(), "m2", freeUrl(), "m3", freeUrl());
    var all = Stream.of("m1", "m2", "m3").map(name -> settings(name, peers)).toList();
    try (var first = SampoNode.start(all.get(0));
        var _ = SampoNode.start(all.get(1))) {
      try (var third = SampoNode.start(all.get(2))) {
        await().ignoreExceptions().until(() -> count(third, false) == 0);
      }
      writeUntilCompacted(first, all.subList(0, 2));
      try (var third = SampoNode.start(all.get(2))) {
        await().ignoreExceptions().until(() -> count(third, true) == written);
        var sent =
            all.stream().map(member -> member.dataDir().resolve("member/store.sent")).toList();
        assertThat(sent).anyMatch(Files::isDirectory);
        for (Path images : sent) {
          await().until(() -> Directories.list(images).isEmpty());
        }
      }
    }
  }

  private static void assertServes(SampoClient client) {
    client.put("a", "1").toCompletableFuture().join();
    assertThat(client.get("a").toCompletableFuture().join().getCount()).isOne();
  }

  /// Writes new keys until the members have deleted the first volumes of their journals. A write
  /// that an election has failed is retried with the same key.
  private void writeUntilCompacted(SampoNode node, List<Settings> members) {
    await()
        .pollInterval(Duration.ofMillis(1))
        .ignoreExceptions()
        .until(() -> {
          var key = ByteString.copyFromUtf8("k" + written);
          node.kv().put(PutRequest.newBuilder().setKey(key).setValue(VALUE).build()).join();
          written++;
          for (Settings member : members) {
            var journal = DataDirectory.journal(DataDirectory.of(member.dataDir()));
            if (new Volumes(journal).all().firstKey() <= FIRST_RECORDS) {
              return false;
            }
          }
          return true;
        });
  }

  private static long count(SampoNode node, boolean isLocal) {
    var keys =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k"))
            .setRangeEnd(ByteString.copyFromUtf8("l"))
            .setSerializable(isLocal);
    return node.kv().range(keys.build()).join().getKvsCount();
  }

  private static Optional<Path> backupIn(Path backups) throws IOException {
    try (var files = Files.walk(backups)) {
      return files.filter(file -> file.toString().endsWith(".db")).findAny();
    }
  }

  private static String freeUrl() {
    return "http://127.0.0.1:" + Ports.free();
  }

  private Settings settings(String name, Map<String, String> peers, String... more) {
    ApplicationConf.override(SHORT_LOG);
    String clients = freeUrl();
    var flags = new ArrayList<>(List.of(more));
    flags.addAll(
        List.of(
            "--name=" + name,
            "--data-dir=" + directory.resolve("data of " + name),
            "--listen-client-urls=" + clients,
            "--advertise-client-urls=" + clients,
            "--listen-peer-urls=" + peers.get(name),
            "--initial-advertise-peer-urls=" + peers.get(name),
            "--initial-cluster="
                + peers.entrySet().stream()
                    .map(Object::toString)
                    .collect(Collectors.joining(","))));
    return Flags.parse(flags.toArray(String[]::new));
  }
}
