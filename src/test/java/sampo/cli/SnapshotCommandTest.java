package sampo.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sampo.backup.bolt.Samples;
import sampo.backup.destination.Encryption;
import sampo.backup.destination.Location;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.fixture.Defaults;
import sampo.state.mvcc.ReleasedBackup;
import sampo.state.mvcc.Store;
import sampo.storage.MemoryBackend;
import sampo.storage.NativeLevelDb;

/// `sampo snapshot` checks a backup, and restores it into the data folder of a member.
final class SnapshotCommandTest {

  private static final ByteString KEY = ByteString.copyFromUtf8("key");

  @TempDir private Path folder;
  private Path file;

  @BeforeEach
  void save() throws IOException {
    file = folder.resolve("saved");
    var store = Store.open(new MemoryBackend(), Defaults.storeLimits());
    var batch = store.begin();
    batch.put(PutRequest.newBuilder().setKey(KEY).build());
    batch.putRow("members", KEY, KEY);
    batch.putRow("alarms", KEY, KEY);
    batch.commit(7, 3);
    try (var source = ReleasedBackup.of(store);
        OutputStream out = Files.newOutputStream(file)) {
      for (byte[] piece = source.next(); piece != null; piece = source.next()) {
        out.write(piece);
      }
    }
  }

  record Ran(int exit, String out, String err) {}

  /// @param flags between spaces, unlike the words, which may be paths with spaces
  private static Ran runWith(String flags, String... words) {
    var all = Stream.concat(Stream.of(words), Stream.of(flags.split(" ")));
    return run(all.toArray(String[]::new));
  }

  static Ran run(String... words) {
    var out = new StringWriter();
    var err = new StringWriter();
    int exit =
        Main.commandLine(
                _ -> {
                  throw new AssertionError("no member is to be started");
                },
                Map.of())
            .setOut(new PrintWriter(out, true))
            .setErr(new PrintWriter(err, true))
            .execute(words);
    return new Ran(exit, out.toString(), err.toString());
  }

  @Test
  void statusPrintsTheContent() {
    assertThat(status("simple")).matches("[0-9a-f]+, 2, 3, \\d+ B, 3\\.7\\.0\n");
    assertThat(status("fields")).contains("\"Revision\" : 2\n", "\"Keys\" : 3\n");
    assertThat(status("table")).contains("| REVISION | TOTAL KEYS |", "|        2 |          3 |");
    var json = JsonParser.parseString(status("json")).getAsJsonObject();
    assertThat(json.keySet())
        .containsExactly("hash", "revision", "totalKey", "totalSize", "version");
    assertThat(json.get("revision").getAsLong()).isEqualTo(2);
  }

  private String status(String format) {
    var ran = run("snapshot", "status", file.toString(), "--write-out=" + format);
    assertThat(ran.exit()).as(ran.err()).isZero();
    return ran.out();
  }

  /// The command of etcd's documentation, with all its flags.
  @Test
  void aRestoreTakesTheFlagsOfEtcdutl() {
    String cluster = "--initial-cluster=m1=http://host1:2380,m2=http://host2:2380";
    String data = "--data-dir=" + folder.resolve("m1.etcd");
    String flags = "--name m1 " + cluster + " --initial-advertise-peer-urls ";
    var wrong = runWith(flags + "http://host2:2380", "snapshot", "restore", file.toString(), data);
    assertThat(wrong.err()).contains("--initial-advertise-peer-urls has http://host2:2380");
    flags += "http://host1:2380 --initial-cluster-token new --skip-hash-check=true";
    var ran =
        runWith(
            flags + " --mark-compacted --bump-revision 5",
            "snapshot",
            "restore",
            file.toString(),
            data);
    assertThat(ran.exit()).as(ran.err()).isZero();
    assertThat(ran.out()).contains("restored revision 2");
  }

  @Test
  void aDamagedFileIsReported() throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[60] ^= 1;
    Files.write(file, bytes);
    var ran = run("snapshot", "status", file.toString());
    assertThat(ran.exit()).isOne();
    assertThat(ran.err()).contains("is no backup, or a damaged one");
    var restored = run("snapshot", "restore", file.toString(), "--data-dir=" + folder.resolve("d"));
    assertThat(restored.exit()).isOne();
    assertThat(folder.resolve("d")).doesNotExist();
  }

  @Test
  void aRestoreOmitsTheMembersOfTheOldCluster() {
    var data = folder.resolve("data");
    var ran = run("snapshot", "restore", file.toString(), "--data-dir=" + data);
    assertThat(ran.exit()).as(ran.err()).isZero();
    var backend = NativeLevelDb.open(data.resolve("member").resolve("store"));
    try (var store = Store.open(backend, Defaults.storeLimits())) {
      assertThat(store.view().revision()).isEqualTo(1_000_000_002);
      assertThat(store.isAsInstalled()).isTrue();
      assertThat(store.rows("members")).isEmpty();
      assertThat(store.rows("alarms")).isEmpty();
      assertThat(store.view().range(RangeRequest.newBuilder().setKey(KEY).build()).getCount())
          .isOne();
    }
    var again = run("snapshot", "restore", file.toString(), "--data-dir=" + data);
    assertThat(again.exit()).isOne();
    assertThat(again.err()).contains("holds a member already");
  }

  @Test
  void aCopiedDatabaseOfEtcdIsAcceptedWithAWarning() throws IOException {
    var etcd = Samples.etcd("3.4.db", folder);
    assertThat(run("snapshot", "status", etcd.toString()).err()).isEmpty();
    byte[] bytes = Files.readAllBytes(etcd);
    Files.write(etcd, Arrays.copyOf(bytes, bytes.length - 32));
    String into = "--data-dir=" + folder.resolve("copied");
    var restored = run("snapshot", "restore", etcd.toString(), "--skip-hash-check", into);
    assertThat(restored.exit()).isZero();
    assertThat(restored.err()).contains("warning: ", "may lack the last writes");
    assertThat(run("snapshot", "status", etcd.toString()).err()).contains("may lack");
  }

  /// The commands take the files of etcd too, and a damaged one leaves no folder behind.
  @Test
  void aFileOfEtcdIsRestoredOrLeavesNothing() throws IOException {
    var etcd = Samples.etcd("3.4.db", folder);
    assertThat(run("snapshot", "status", etcd.toString()).out())
        .isEqualTo("b0e7f612, 10, 5, 25 kB, \n");
    var data = folder.resolve("new").resolve("data");
    byte[] bytes = Files.readAllBytes(etcd);
    Files.write(etcd, Arrays.copyOf(bytes, bytes.length - 4096 - 32));
    var cut =
        run("snapshot", "restore", etcd.toString(), "--skip-hash-check", "--data-dir=" + data);
    assertThat(cut.exit()).isOne();
    assertThat(cut.err().lines()).singleElement().asString().contains("ends too early");
    assertThat(data.getParent()).doesNotExist();
    Files.write(etcd, bytes);
    var restored = run("snapshot", "restore", etcd.toString(), "--data-dir=" + data);
    assertThat(restored.out()).startsWith("restored revision 10, readable from 8, ");
    assertThat(restored.err()).contains("starts at revision 1000000010", "--bump-revision=0");
  }

  @Test
  void aFailedRestoreDeletesOnlyWhatItHasCreated() throws IOException {
    var existing = Files.createDirectory(folder.resolve("existing"));
    var ran = run("snapshot", "restore", file + ".none", "--data-dir=" + existing.resolve("a/b"));
    assertThat(ran.err()).contains("there is no file");
    assertThat(existing).isEmptyDirectory();
  }

  /// The list of a backup directory, and the member's log, name a backup without its suffix.
  @Test
  void anEncryptedBackupIsFoundWithAndWithoutItsSuffix() throws Exception {
    var keys = Encryption.newKey();
    var backups = Files.createDirectory(folder.resolve("backups"));
    var encryption = Encryption.to(keys.getPublic().toString());
    try (var destination = Location.parse(backups.toString()).open(encryption)) {
      destination.write("m1.db", Files.readAllBytes(file));
    }
    var key = Files.writeString(folder.resolve("key.txt"), keys.getPrivate().toString());
    for (String name : List.of("m1.db.age", "m1.db")) {
      String backup = backups.resolve(name).toString();
      assertThat(run("snapshot", "status", backup, "--identity=" + key).out())
          .as(name)
          .isEqualTo(status("simple"));
      String into = "--data-dir=" + folder.resolve("from-" + name);
      assertThat(run("snapshot", "restore", backup, into, "--identity=" + key).out())
          .startsWith("restored revision 2");
    }
    // A file that has the very name comes first.
    var other = Files.writeString(backups.resolve("m1.db"), "no backup");
    assertThat(run("snapshot", "status", other.toString(), "--identity=" + key).exit()).isNotZero();
  }

  /// Run books give the same flags to `save`, `status` and `restore`.
  @Test
  void theFlagsOfAConnectionHaveNoEffect() {
    String flags =
        "--endpoints=https://127.0.0.1:1 --cacert=none --cert none --key=none --user=root"
            + " --dial-timeout=1s --command-timeout 1s --insecure-skip-tls-verify --debug"
            + " --insecure-transport=false --timeout=3s -w simple";
    assertThat(runWith(flags, "snapshot", "status", file.toString()).out())
        .isEqualTo(status("simple"));
    String data = "--data-dir=" + folder.resolve("data");
    assertThat(runWith(flags, "snapshot", "restore", file.toString(), data).out())
        .startsWith("restored revision 2");
  }

  /// The variable of a script was not set.
  @Test
  void anEmptyDataDirFlagIsRejected() {
    for (String flag : List.of("--data-dir=", "--name=")) {
      var ran = run("snapshot", "restore", file + ".none", flag);
      assertThat(ran.exit()).isEqualTo(128);
      assertThat(ran.err()).contains(flag.replace("=", " is empty"));
    }
  }

  @Test
  void anEmptyMemberDirectoryIsReplaced() throws IOException {
    Path member = Files.createDirectories(folder.resolve("data/member"));
    var ran = run("snapshot", "restore", file.toString(), "--data-dir=" + member.getParent());
    assertThat(ran.exit()).as(ran.err()).isZero();
    assertThat(member.resolve("manifest")).exists();
  }

  @Test
  void aBumpThatLeavesNoRevisionsIsRejected() {
    Path data = folder.resolve("data");
    String bump = "--bump-revision=" + (Long.MAX_VALUE - 5);
    assertThat(run("snapshot", "restore", file.toString(), "--data-dir=" + data, bump).err())
        .contains("--bump-revision can be at most");
    assertThat(data).doesNotExist();
  }

  @Test
  void fileErrorsNameTheirCause() {
    assertThat(run("snapshot", "restore", file.toString(), "--data-dir=" + file + "/data").err())
        .containsIgnoringCase(file + ": not a directory");
  }
}
