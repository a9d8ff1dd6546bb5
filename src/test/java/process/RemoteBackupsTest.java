package process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import process.fixture.AgeKey;
import process.fixture.Bytes;
import process.fixture.Member;
import process.fixture.MemberFlags;
import process.fixture.Processes;
import process.fixture.Program;
import process.fixture.S3Server;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;

/// A member archives to a real S3 server, encrypted, and the commands recover from there. The
/// processes get their credentials from the variables that docs/guides/backups.md names. This class
/// finds credentials, keys or classes of the SDK that a real process lacks.
@Tag("process")
@Tag("slow")
final class RemoteBackupsTest {

  private static final String LOCATION = "s3://" + S3Server.BUCKET + "/production";
  private static final String SECRET = "confidential";

  @TempDir Path directory;
  private Map<String, String> environment;
  private AgeKey key;
  private String identity;

  /// One test, because each step needs the files of those before.
  @Test
  void undoAndRestoreReadAnEncryptedArchiveInABucket() throws IOException {
    key = AgeKey.generate(directory.resolve("key"));
    identity = "--identity=" + key.file();
    try (var s3 = new S3Server(directory.resolve("s3"))) {
      environment = s3.environment();
      long past;
      try (var member =
          start(
              "old",
              "--backup-dir=" + LOCATION,
              "--backup-continuous",
              "--backup-recipient=" + key.recipient())) {
        past = loseAndUndo(member, s3.bucket());
      }
      assertThat(succeeds("snapshot", "status", LOCATION, identity)).contains("restorable: ");
      ageOpensEveryFile(s3.bucket());
      restore(past);
      failuresSayWhatIsMissing();
    }
  }

  /// Returns the revision before the loss.
  private long loseAndUndo(Member member, Path bucket) {
    await().ignoreExceptions().until(() -> backup(bucket) != null);
    put(member, "app/a", SECRET);
    long past = put(member, "app/b", SECRET);
    var kv = member.kv(Member.TIMEOUT);
    var all = DeleteRangeRequest.newBuilder().setKey(Bytes.of("app/"));
    kv.deleteRange(all.setRangeEnd(Bytes.of("app0")).build());
    long newest = put(member, "app/b", "newer");
    await().pollInterval(Duration.ofSeconds(1)).until(() -> archivedRevision(member) >= newest);
    kv.compact(CompactionRequest.newBuilder().setRevision(newest).build());
    // Without --from, the command learns the location from the member.
    succeeds(
        "undo",
        "app/",
        "--to=" + past,
        "--yes",
        identity,
        "--endpoints=" + member.endpoint(),
        "--dial-timeout=60s",
        "--command-timeout=60s");
    assertThat(values(member)).containsExactly(SECRET, "newer");
    return past;
  }

  private static long archivedRevision(Member member) throws Exception {
    var url = URI.create(member.flags().clientUrl() + "/dashboard/api/backups").toURL();
    try (var in = new InputStreamReader(url.openStream(), StandardCharsets.UTF_8)) {
      var report = JsonParser.parseReader(in).getAsJsonObject();
      return report.get("archivedRevision").getAsLong();
    }
  }

  private void ageOpensEveryFile(Path bucket) throws IOException {
    Path plain = directory.resolve("plain");
    assertThat(files(bucket)).anyMatch(file -> file.toString().endsWith(".changes.age"));
    for (Path file : files(bucket)) {
      assertThat(Files.readString(file, StandardCharsets.ISO_8859_1)).doesNotContain(SECRET);
      key.decrypt(file, plain);
    }
    Path backup = backup(bucket);
    key.decrypt(backup, plain);
    assertThat(succeeds("snapshot", "status", LOCATION + "/" + backup.getFileName(), identity))
        .isEqualTo(succeeds("snapshot", "status", plain.toString()));
  }

  /// The restored member saves its backups in a directory, so it must not load the SDK.
  private void restore(long past) throws IOException {
    Path data = directory.resolve("new");
    succeeds("snapshot", "restore", LOCATION, "--to=" + past, identity, "--data-dir=" + data);
    Path classes = directory.resolve("classes");
    try (var member =
        start("new", "--backup-dir=" + directory + "/local", "-Xlog:class+load:" + classes)) {
      assertThat(values(member)).containsExactly(SECRET, SECRET);
    }
    assertThat(Files.readAllLines(classes))
        .anyMatch(line -> line.contains("DirectoryDestination"))
        .noneMatch(line -> line.contains("software.amazon"));
  }

  private void failuresSayWhatIsMissing() {
    assertThat(fails("snapshot", "status", LOCATION)).contains("give the private key");
    environment = new HashMap<>(environment);
    environment.put("AWS_ACCESS_KEY_ID", "");
    assertThat(fails("snapshot", "status", LOCATION, identity))
        .contains("no credentials were found: set AWS_ACCESS_KEY_ID");
  }

  private Member start(String name, String... more) {
    var member = new Member(MemberFlags.alone(directory, name).with(more));
    var variables = environment.entrySet().stream().map(Object::toString);
    member.start(Stream.concat(Stream.of("env"), variables).toArray(String[]::new));
    member.awaitServing();
    return member;
  }

  private Processes.Result run(String... arguments) {
    var words = new ArrayList<>(Program.client());
    words.addAll(List.of(arguments));
    return Processes.run(environment, "", words);
  }

  private String succeeds(String... arguments) {
    var result = run(arguments);
    assertThat(result.exitCode()).as("%s", result).isZero();
    return result.out();
  }

  private String fails(String... arguments) {
    var result = run(arguments);
    assertThat(result.exitCode()).as("%s", result).isNotZero();
    return result.err();
  }

  private static List<Path> files(Path bucket) throws IOException {
    try (var all = Files.walk(bucket)) {
      return all.filter(Files::isRegularFile).toList();
    }
  }

  private static Path backup(Path bucket) throws IOException {
    var backups = files(bucket).stream().filter(file -> file.toString().endsWith(".db.age"));
    return backups.findFirst().orElse(null);
  }

  private static long put(Member member, String key, String value) {
    var put = PutRequest.newBuilder().setKey(Bytes.of(key)).setValue(Bytes.of(value));
    return member.kv(Member.TIMEOUT).put(put.build()).getHeader().getRevision();
  }

  private static List<String> values(Member member) {
    var all = RangeRequest.newBuilder().setKey(Bytes.of("app/")).setRangeEnd(Bytes.of("app0"));
    var found = member.kv(Member.TIMEOUT).range(all.build()).getKvsList();
    return found.stream().map(one -> one.getValue().toStringUtf8()).toList();
  }
}
