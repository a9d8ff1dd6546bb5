package process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.AskingProgram;
import process.fixture.Cluster;
import process.fixture.Folders;
import process.fixture.Load;
import process.fixture.Member;
import process.fixture.Processes;
import process.fixture.Program;

/// The members of a cluster are replaced one by one under load: those of the last release by those
/// of this build, and back again. Clients of one program ask members of the other.
///
/// The first run builds the release, which takes as long as `mvn package`.
///
/// If this build writes a format that the release cannot read, the way back ends here, and
/// docs/compatibility.md says so.
@Tag("process")
@Tag("slow")
final class UpgradeTest {

  private static final int SOME_PUTS = 100;

  @RegisterExtension static final Cluster cluster = Cluster.ofRelease(3);

  @Test
  void aClusterIsUpgradedAndGoesBackAndLosesNothing() {
    try (Load load = Load.start(cluster.members(), "upgrade")) {
      load.awaitMore(SOME_PUTS);
      ask(Program.SAMPO);
      replaceAll(Program.SAMPO, load);
      ask(Program.RELEASED);
      replaceAll(Program.RELEASED, load);

      var acknowledged = load.stop();
      cluster.members().forEach(member -> acknowledged.assertKeptBy(member, "upgrade"));
    }
  }

  private static void replaceAll(Program program, Load load) {
    for (Member member : cluster.members()) {
      member.terminate();
      member.awaitExit();
      member.runNext(program);
      if (member == cluster.member(1)) {
        // It takes the store of a member that runs the other program.
        Folders.delete(member.flags().dataDir().resolve("member/store"));
      }
      member.start();
      member.awaitServing();
      cluster.moveLeadership(member);
      load.awaitMore(SOME_PUTS);
      cluster.moveLeadership(cluster.member(2));
      load.awaitMore(SOME_PUTS);
    }
  }

  /// Lets an application with the client of a program use the cluster.
  private static void ask(Program program) {
    List<String> words = new ArrayList<>(program.application(AskingProgram.class));
    cluster.members().forEach(member -> words.add("127.0.0.1:" + member.flags().peerPort()));
    var asked = Processes.run(Map.of(), "", words);
    assertThat(asked.exitCode()).as("%s", asked).isZero();
    assertThat(asked.out()).contains(AskingProgram.SERVED);
  }
}
