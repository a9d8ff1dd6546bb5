package sampo.autobackup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import process.fixture.MemberFlags;
import sampo.backup.file.BackupFile;
import sampo.backup.file.BackupFile.Digest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.fixture.Defaults;
import sampo.fixture.Nodes;
import sampo.state.mvcc.Store;
import sampo.storage.MemoryBackend;

/// A running member fills its `--backup-dir`, and its metrics say so.
@Tag("process")
final class BackupDirectoryTest {

  private static final ByteString KEY = ByteString.copyFromUtf8("key");

  private static List<Path> files(Path folder) throws IOException {
    if (!Files.exists(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(file -> file.toString().endsWith(".db")).sorted().toList();
    }
  }

  private static boolean hasKey(Path file) throws IOException {
    var rows = new MemoryBackend();
    try (var backup = BackupFile.open(file, Digest.REQUIRED)) {
      backup.restore(rows, 0);
    }
    return Store.open(rows, Defaults.storeLimits()).view().revision() == 2;
  }

  private static String metrics(MemberFlags flags) throws IOException, InterruptedException {
    try (var http = HttpClient.newHttpClient()) {
      var request = HttpRequest.newBuilder(URI.create(flags.clientUrl() + "/metrics")).build();
      return http.send(request, BodyHandlers.ofString()).body();
    }
  }

  @Test
  void aMemberSavesItsDataAndKeepsTheLastBackups() throws Exception {
    try (var cluster = new Nodes()) {
      cluster.startCluster(
          1, "--backup-dir=DIR/backups", "--backup-interval=1s", "--backup-keep=1");
      Path saved = cluster.directory.resolve("backups");
      var member = cluster.nodes.getFirst();
      var _ = member.kv().put(PutRequest.newBuilder().setKey(KEY).build()).join();
      Awaitility.await()
          .ignoreExceptions() // the next backup may have replaced the file
          .until(() -> hasKey(files(saved).getLast()));
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(saved)))
          .isEqualTo("rwx------");
      // The member counts a backup after its file has appeared.
      Awaitility.await()
          .untilAsserted(() ->
              assertThat(metrics(cluster.flags(0)))
                  .contains("sampo_backup_age_seconds ", "sampo_backup_interval_seconds 1\n")
                  .contains("sampo_backup_failures_total 0\n")
                  .containsPattern("sampo_backup_bytes [1-9]"));
      member.close();
      assertThat(files(saved)).hasSizeBetween(1, 2);
    }
  }
}
