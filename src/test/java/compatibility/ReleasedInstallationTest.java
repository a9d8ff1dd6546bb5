package compatibility;

import static compatibility.KeptInstallation.NAME;
import static compatibility.KeptInstallation.run;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import process.fixture.Folders;
import process.fixture.Member;
import sampo.cli.Commands;

/// A cluster that a release has set up with `sampo init` keeps working: see [KeptInstallation].
final class ReleasedInstallationTest {

  private final Path directory = Folders.create("ReleasedInstallationTest-");

  ReleasedInstallationTest() throws IOException {}

  @AfterEach
  void deleteTheFiles() {
    Folders.delete(directory);
  }

  static List<Archive> releases() throws IOException {
    return Archive.since(5);
  }

  private KeptInstallation unpack(Archive release) throws IOException {
    release.unpack(NAME, directory);
    return new KeptInstallation(directory);
  }

  @ParameterizedTest
  @MethodSource("releases")
  void theMarksOfTermsAndTheRecordsOfMembersAreRead(Archive release) throws Exception {
    var kept = unpack(release);
    assertThat(kept.termMarks())
        .hasSizeGreaterThan(1)
        .isEqualTo(release.description(NAME + "-terms"));
    assertThat(kept.members()).hasSize(2).isEqualTo(release.description(NAME + "-members"));
  }

  /// Each command creates keys, which is costly.
  @Tag("slow")
  @Test
  void noOutputOfInitDisappears() throws Exception {
    var now = KeptInstallation.outputs(directory.resolve("cluster"));
    for (var release : releases()) {
      assertThat(now).as("%s", release).containsSubsequence(release.description(NAME + "-outputs"));
    }
  }

  /// A member that could not read its file `peer-secrets` would take the comment for a secret.
  @Tag("process")
  @ParameterizedTest
  @MethodSource("releases")
  void aMemberStartsFromTheFilesAndContinuesItsData(Archive release) throws Exception {
    var kept = unpack(release);
    Path inUse = kept.data().resolve("member/peer-secrets");
    String before = Files.readString(inUse);
    Files.writeString(
        kept.lasting().resolve("m1/peer-secret"),
        "# a comment that is long enough for a secret of 0.4.0\n",
        APPEND);
    try (var member = kept.member(kept.lasting(), directory)) {
      KeptInstallation.start(member, kept.lasting());
      assertAllLogIn(member, kept.lasting());
      member.terminate();
      member.awaitExit();
    }
    assertThat(inUse).isNotEmptyFile().hasContent(before);
    var marks = release.description(NAME + "-terms");
    assertThat(kept.termMarks())
        .startsWith(marks.toArray(String[]::new))
        .hasSizeGreaterThan(marks.size());
  }

  @Tag("process")
  @ParameterizedTest
  @MethodSource("releases")
  void withRenewedFilesAnEmptyMemberRestoresItsBackups(Archive release) throws Exception {
    var kept = unpack(release);
    var before = secrets(kept.expired());
    assertThat(Commands.run("init", "--renew", "--dir=" + kept.expired())).isNotBlank();
    assertThat(secrets(kept.expired())).hasSizeGreaterThan(10).isEqualTo(before);
    Folders.delete(kept.data());
    try (var member = kept.member(kept.expired(), directory)) {
      KeptInstallation.start(member, kept.expired());
      assertAllLogIn(member, kept.expired());
      // An application that has not got its renewed files yet.
      assertAllLogIn(member, kept.lasting());
    }
  }

  private static void assertAllLogIn(Member member, Path files) throws Exception {
    String get = "get shop/a --print-value-only";
    String root = " --user=root:" + Files.readString(files.resolve("admin/root-password")).strip();
    assertThat(
            List.of(
                run(member, files.resolve("admin"), get),
                run(member, files.resolve("clients/shop"), get),
                run(member, files.resolve("clients/gateway"), get + root)))
        .containsOnly("kept\n");
  }

  /// The contents of all keys, secrets and passwords, by their files.
  private static Map<Path, String> secrets(Path files) throws IOException {
    var contents = new TreeMap<Path, String>();
    try (Stream<Path> all = Files.walk(files)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        if (file.getFileName().toString().matches(".*(key|secret|password).*")) {
          contents.put(file, Files.readString(file));
        }
      }
    }
    return contents;
  }
}
