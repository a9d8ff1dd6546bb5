package process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import process.fixture.Folders;
import process.fixture.Member;
import process.fixture.MemberFlags;
import process.fixture.Program;

/// Orchestrators start members before DNS knows their names, which may have underscores. This class
/// finds a failed lookup that a member caches, or a name that remoting rejects.
@Tag("process")
@Tag("slow")
final class LateNamesTest {

  private Path folder = Path.of("");
  private List<Member> members = List.of();

  @BeforeEach
  void createFolder() throws IOException {
    folder = Folders.create("LateNames-");
  }

  @AfterEach
  void stop() {
    members.forEach(Member::close);
    Folders.delete(folder);
  }

  @Test
  void membersWhoseNamesAreNotKnownYetBeginTheirClusterLater() throws IOException {
    Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost\n");
    var flags = IntStream.rangeClosed(1, 2).mapToObj(i -> flags("m" + i, hosts)).toList();
    var cluster =
        flags.stream().map(each -> each.name() + "=" + url(each)).collect(Collectors.joining(","));
    members =
        flags.stream()
            .map(each -> each.inCluster(cluster))
            .map(each -> new Member(Program.SAMPO, each, folder.resolve(each.name() + ".log")))
            .toList();
    members.forEach(Member::start);
    for (Member member : members) {
      Awaitility.await(member + " answers")
          .ignoreExceptions()
          .until(() -> member.status().getLeader() == 0);
    }
    Files.writeString(hosts, "127.0.0.1 localhost stack_m1 stack_m2\n");
    members.forEach(Member::awaitServing);
    assertThat(members).allMatch(member -> member.status().getLeader() != 0);
  }

  private MemberFlags flags(String name, Path hosts) {
    var flags = MemberFlags.alone(folder, name);
    return flags.with(
        "--initial-advertise-peer-urls=" + url(flags), "-Djdk.net.hosts.file=" + hosts);
  }

  private static String url(MemberFlags flags) {
    return "http://stack_" + flags.name() + ":" + flags.peerPort();
  }
}
