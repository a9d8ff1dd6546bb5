package process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import process.fixture.Member;
import process.fixture.MemberFlags;
import process.fixture.Ports;
import process.fixture.Program;

/// A comment in the secret file. This class finds a member that loses its peers or accepts the
/// comment after a restart. The cluster has two members, so its quorum needs each connection.
@Tag("process")
@Tag("slow")
@Timeout(400)
final class SecretTextTest {

  private static final String COMMENT = "# Written by configuration management. Do not edit.";
  private static final String NEW = "2d".repeat(32);
  private static final String ONE_SECRET = ".*presents (\\w+), accepts \\1";

  private final List<Integer> peerPorts = List.of(Ports.free(), Ports.free());
  private final List<Member> members = new ArrayList<>();
  @TempDir private Path directory;

  @AfterEach
  void stop() {
    members.forEach(Member::close);
  }

  private Path write(String name, String... lines) throws IOException {
    return Files.move(
        Files.write(directory.resolve("next"), List.of(lines)),
        directory.resolve(name + ".secret"),
        StandardCopyOption.ATOMIC_MOVE);
  }

  private Member start(Program program, String secret) throws IOException {
    String name = "m" + members.size();
    String cluster = "m0=http://127.0.0.1:%d,m1=http://127.0.0.1:%d".formatted(peerPorts.toArray());
    var more =
        List.of(
            "--peer-secret-file=" + write(name, COMMENT, secret),
            "-Dsampo.tls.look-interval=100ms");
    var flags =
        new MemberFlags(
            name,
            directory.resolve(name),
            Ports.free(),
            peerPorts.get(members.size()),
            cluster,
            more);
    var member = new Member(program, flags, directory.resolve(name + ".log"));
    members.add(member);
    member.start();
    return member;
  }

  private static List<String> secrets(Member member) {
    return member.logLines("peer secret: presents");
  }

  private void change(Member member, String... lines) throws IOException {
    int before = secrets(member).size();
    write(member.name(), lines);
    Awaitility.await("the reload").until(() -> secrets(member).size() > before);
  }

  private static void restart(Member member) {
    member.kill();
    member.runNext(Program.SAMPO);
    member.start();
    member.awaitServing();
  }

  @Test
  void aNewMemberSkipsTheComment() throws IOException {
    var member = start(Program.SAMPO, NEW);
    Awaitility.await().until(() -> !secrets(member).isEmpty());
    assertThat(secrets(member)).allMatch(line -> line.matches(ONE_SECRET));
  }

  @Test
  @Tag("long")
  void aMemberWithoutDataNamesTheCommentThatKeepsItOut() throws IOException {
    assumeTrue(Program.SAMPO_0_4_0.missing().isEmpty());
    var released = start(Program.SAMPO_0_4_0, NEW);
    var blank = start(Program.SAMPO, NEW);
    Awaitility.await().until(() -> !blank.logLines("move it to the very first line").isEmpty());
    write(released.name(), NEW, COMMENT);
    members.forEach(Member::awaitServing);
    assertThat(blank.logLines("move it to the very first line")).hasSize(1);
  }

  @Test
  void aReleasedClusterIsUpgradedAndRotatesItsSecret() throws IOException {
    assumeTrue(Program.SAMPO_0_4_0.missing().isEmpty());
    var first = start(Program.SAMPO_0_4_0, "0f".repeat(32));
    var second = start(Program.SAMPO_0_4_0, "1e".repeat(32));
    members.forEach(Member::awaitServing);
    restart(first);
    assertThat(first.sampo("doctor", "-w", "json"))
        .contains("peer-secret-text", "critical", "line 1")
        .doesNotContain("peer-secret-rotation");
    restart(second);

    change(first, COMMENT, "0f".repeat(32), NEW);
    change(second, COMMENT, "1e".repeat(32), NEW);
    change(first, NEW, COMMENT, "0f".repeat(32));
    restart(first);
    change(second, NEW, COMMENT, "1e".repeat(32));
    change(first, NEW);
    change(second, NEW);

    // The template writes its comment again.
    change(first, COMMENT, NEW);
    restart(first);
    assertThat(secrets(first).getLast()).matches(ONE_SECRET);
    assertThat(first.sampo("doctor", "-w", "json"))
        .contains("findings")
        .doesNotContain("peer-secret");
  }
}
