package sampo.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import process.fixture.Processes;
import process.fixture.Program;

/// Runs `sampo init`, and a shell with OpenSSL in its directory.
abstract class InitFixture {

  static final String NEW = "m1=10.0.0.1 m2=Two.Test.,db.test m3=[fd00::3] --backups s3://bucket/a";
  static final String CA = "-addext basicConstraints=critical,CA:TRUE";

  @TempDir Path temporary;
  Path directory;

  @BeforeEach
  void chooseADirectoryThatNeedsQuotes() throws IOException {
    assumeTrue(Program.onPath("openssl"), "openssl is not installed");
    directory = Files.createDirectory(temporary.resolve("it's $HOME"));
  }

  void ca(String name, String kind, String options) {
    sh(
        ("openssl req -x509 -nodes -days 30 -newkey %2$s -subj /CN=%1$s -keyout"
                + " ../%1$s.key -out ../%1$s.pem %3$s")
            .formatted(name, kind, options));
  }

  void verify(String arguments) {
    sh("openssl verify -CAfile admin/ca.pem " + arguments);
  }

  String checksums() {
    return sh("find . -print -type f -exec sha256sum {} + | sort");
  }

  void assertRejected(String words, String reason) {
    String before = checksums();
    assertThat(run(words, 128)).contains(reason);
    assertThat(checksums()).isEqualTo(before);
  }

  String init(String words) {
    return run(words, 0);
  }

  /// @param words in which `%/` stands for the temporary directory
  private String run(String words, int exitCode) {
    var all = new ArrayList<>(List.of("init", "--dir", directory.toString()));
    Stream.of(words.split(" ")).forEach(word -> all.add(word.replace("%/", temporary + "/")));
    var said = new StringWriter();
    var printer = new PrintWriter(said, true);
    var program = Main.commandLine(Map.of(), "init").setOut(printer).setErr(printer);
    assertThat(program.execute(all.toArray(String[]::new))).as("%s", said).isEqualTo(exitCode);
    return said.toString();
  }

  String sh(String script) {
    var result =
        Processes.run(
            Map.of(), "", List.of("sh", "-ec", "cd \"$0\"; " + script, directory.toString()));
    assertThat(result.exitCode()).as("%s: %s", script, result).isZero();
    return result.out().strip();
  }
}
