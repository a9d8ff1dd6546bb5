package sampo.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static sampo.cli.SnapshotCommandTest.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import process.fixture.Processes;
import process.fixture.Program;
import sampo.backup.bolt.Samples;

/// `sampo snapshot` reads backups as people keep them. The real programs pack them.
@Tag("process")
final class SnapshotInputTest {

  /// The output of `etcdutl snapshot status` for the backup.
  private static final String STATUS = "d127eda8, 411, 202, 209 kB, 3.7.0\n";

  @TempDir private Path directory;
  private String packed = "";

  @BeforeEach
  void unpack() throws IOException {
    Files.move(Samples.etcd("3.7-compacted.db", directory), directory.resolve("db"));
    Files.writeString(directory.resolve("state"), "{}");
    packed = directory.resolve("packed").toString();
  }

  /// Runs a script in the directory, in which `sampo` is the program.
  private Processes.Result shell(String script) {
    List<String> words = Program.client();
    String prelude = "words=(\"$@\"); sampo() { \"${words[@]}\" \"$@\"; }; cd \"$0\"; ";
    words.addAll(0, List.of("bash", "-ec", prelude + script, directory.toString()));
    return Processes.run(Map.of(), "", words);
  }

  private void pack(String script) {
    var packer = shell("(" + script + ") >packed");
    Assumptions.assumeFalse(packer.exitCode() == 127, packer.err());
    assertThat(packer.exitCode()).as("%s", packer).isZero();
  }

  /// An archive of RKE has the state of the cluster too.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "gzip <db",
        "head -c 5000 db | gzip; tail -c +5001 db | gzip",
        "zip -q a.zip db; cat a.zip",
        "zip -q -0 a.zip db; cat a.zip",
        "zip -q -fz a.zip db; cat a.zip",
        "zip -q - db | cat",
        "mkdir backup; mv db backup; zip -qr a.zip state backup; cat a.zip",
        "zip -q a.zip db; gzip <a.zip"
      })
  void gzipAndZipAreReadDirectly(String script) {
    pack(script);
    var status = run("snapshot", "status", packed);
    assertThat(status.out()).as(status.err()).isEqualTo(STATUS);
    Path data = directory.resolve("data");
    assertThat(run("snapshot", "restore", packed, "--data-dir=" + data).out())
        .startsWith("restored revision 411");
    assertThat(data.toFile().list()).containsExactly("member");
    assertThat(data.resolve("member")).isDirectoryNotContaining("glob:**.db");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '#',
      textBlock =
          """
          zstd <db # is packed with zstd: unpack it first
          xz <db # is packed with xz: unpack it first
          bzip2 <db # is packed with bzip2: unpack it first
          lz4 <db # is packed with lz4: unpack it first
          tar c db # is packed with tar: unpack it first
          tar cz db # is packed with tar: unpack it first
          gzip <db | head -c 2000 # cannot be unpacked: it ends too early
          gzip <db | head -c -8; printf 12345678 # cannot be unpacked: Corrupt GZIP trailer
          zip -q a.zip db; head -c 2000 a.zip # cannot be unpacked: it ends too early
          zip -q -P secret a.zip db; cat a.zip # cannot be unpacked: encrypted
          zip -q a.zip state; cat a.zip # is a zip file without a backup
          cp db other; zip -q a.zip db other; cat a.zip # several backups (db, other)
          gzip <state # is no backup
          gzip </dev/null # is empty
          head -c -32 db | gzip # has no digest at its end
          """)
  void anythingElseIsNamedAndLeavesNothing(String script, String message) {
    pack(script);
    Path data = directory.resolve("data");
    var ran = run("snapshot", "restore", packed, "--data-dir=" + data);
    assertThat(ran.exit()).isOne();
    assertThat(ran.err()).contains(packed, message).hasLineCount(1);
    assertThat(data).doesNotExist();
  }

  /// This test finds a command that reads its input twice, which a pipe does not allow.
  @Test
  @Tag("slow")
  void pipesAreRead() {
    var ran =
        shell(
            "mkdir tmp; export TMPDIR=$PWD/tmp; cat db | sampo snapshot status /dev/stdin;"
                + " sampo snapshot status <(gzip <db);"
                + " gzip <db | sampo snapshot restore - --data-dir=data");
    assertThat(ran.out()).as(ran.err()).startsWith(STATUS + STATUS + "restored revision 411");
    assertThat(directory.resolve("tmp")).isEmptyDirectory();
  }

  @Test
  void anEndlessInputDoesNotFillTheDisk() {
    assertThat(run("snapshot", "status", "/dev/zero").err()).contains("/dev/zero is no backup");
  }
}
