package process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import process.fixture.Folders;
import process.fixture.Member;
import process.fixture.MemberFlags;
import process.fixture.Processes;
import process.fixture.Program;

/// Clients on the same machine can use a Unix socket instead of a port, as with etcd.
@Tag("process")
final class UnixSocketTest {

  private final Path folder;
  private final String socket;
  private final Member member;

  UnixSocketTest() throws IOException {
    folder = Folders.createShort();
    socket = "unix://" + folder.resolve("s");
    member = member("m1");
  }

  @AfterEach
  void stop() {
    member.close();
    Folders.delete(folder);
  }

  private Member member(String name) {
    var bare = MemberFlags.alone(folder, name);
    return new Member(
        Program.SAMPO,
        bare.with("--listen-client-urls=" + socket + "," + bare.clientUrl()),
        folder.resolve(name + ".log"));
  }

  private String sampo(String... words) {
    var command = Stream.concat(Stream.of(words), Stream.of("--endpoints=" + socket)).toList();
    var result =
        Processes.run(
            Map.of(), "", Stream.concat(Program.client().stream(), command.stream()).toList());
    assertThat(result.exitCode()).as("%s", result).isZero();
    return result.out();
  }

  @Test
  void aMemberServesASocketThatAKilledMemberHasLeft() {
    member.start();
    member.awaitServing();
    assertThat(sampo("put", "key", "value")).isEqualTo("OK\n");
    var second = Processes.run(Map.of(), "", Program.SAMPO.command(member("m2").flags().words()));
    assertThat(second.err()).contains("another process listens there");
    member.kill();
    assertThat(folder.resolve("s")).exists();
    member.start();
    member.awaitServing();
    assertThat(sampo("get", "key")).isEqualTo("key\nvalue\n");
    member.terminate();
    assertThat(member.awaitExit()).isZero();
    assertThat(Files.exists(folder.resolve("s"))).isFalse();
  }
}
