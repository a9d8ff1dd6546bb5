package process;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Nested;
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
import process.fixture.ReleasedJar;
import process.fixture.ShortLogs;
import sampo.cli.Main;
import sampo.config.SampoVersion;

/// The members of a cluster are replaced one by one under load: those of a release by those of this
/// build, and back again. Clients of one program send requests to members of the other. This class
/// finds a message, store or client that a release does not understand, or the reverse.
///
/// The first run of a user builds the releases, each of which takes as long as `mvn package`. All
/// but the last one have the tag `long`, so that a new release does not lengthen `ops/test --all`.
///
/// If this build writes a format that a release cannot read, the way back ends here, and
/// docs/reference/compatibility.md says so.
@Tag("process")
final class UpgradeTest {

  private static final Program LAST_RELEASE = Program.of(ReleasedJar.last());
  private static final int SOME_PUTS = 100;

  @Nested
  final class WithTheLastRelease {
    @RegisterExtension
    static final Cluster cluster = ShortLogs.of(Cluster.ofRelease(LAST_RELEASE, 3));

    @Test
    void aClusterIsUpgradedAndGoesBackAndLosesNothing() {
      upgradeAndGoBackWithTransfers(
          cluster, LAST_RELEASE, "m2 and m3: " + ReleasedJar.last().version());
    }
  }

  /// Members of 0.5.0 keep no ages of revisions and no file `journal-end`.
  @Nested
  @Tag("long")
  final class WithTheFifthRelease {
    @RegisterExtension
    static final Cluster cluster = ShortLogs.of(Cluster.ofRelease(Program.SAMPO_0_5_0, 3));

    @Test
    void aClusterIsUpgradedAndGoesBackAndLosesNothing() {
      upgradeAndGoBackWithTransfers(cluster, Program.SAMPO_0_5_0, "m2 and m3: 0.5.0");
    }
  }

  /// Members of 0.4.0 keep no marks of terms and no file `members`, and do not compare histories.
  @Nested
  @Tag("long")
  final class WithTheFourthRelease {
    @RegisterExtension
    static final Cluster cluster = ShortLogs.of(Cluster.ofRelease(Program.SAMPO_0_4_0, 3));

    @Test
    void aClusterIsUpgradedAndGoesBackAndLosesNothing() {
      upgradeAndGoBackWithTransfers(cluster, Program.SAMPO_0_4_0, "m2 and m3: 0.4.0");
    }
  }

  /// Members of 0.3.0 announce no capabilities, and need `sampo.remoting.OlderReleases`. Their
  /// stores have no timeline, and they serve reports only over HTTP.
  @Nested
  @Tag("long")
  final class WithTheThirdRelease {
    @RegisterExtension
    static final Cluster cluster = ShortLogs.of(Cluster.ofRelease(Program.SAMPO_0_3_0, 3));

    @Test
    void aClusterIsUpgradedAndGoesBackAndLosesNothing() {
      upgradeAndGoBackWithTransfers(cluster, Program.SAMPO_0_3_0, "m2 and m3: 0.3.0");
    }
  }

  /// Members up to 0.2.0 transfer rows instead of files, and do not report their version.
  @Nested
  @Tag("long")
  final class WithTheSecondRelease {
    @RegisterExtension
    static final Cluster cluster = ShortLogs.of(Cluster.ofRelease(Program.SAMPO_0_2_0, 3));

    @Test
    void aClusterIsUpgradedAndGoesBackAndLosesNothing() {
      upgradeAndGoBackWithTransfers(cluster, Program.SAMPO_0_2_0, "m2 and m3: 0.2.0");
    }
  }

  @Nested
  @Tag("long")
  final class WithTheFirstRelease {
    @RegisterExtension static final Cluster cluster = Cluster.ofRelease(Program.SAMPO_0_1_0, 3);

    @Test
    void aClusterIsUpgradedAndGoesBackAndLosesNothing() {
      underLoad(
          cluster,
          load -> {
            upgrade(cluster, Program.SAMPO_0_1_0, "m3: 0.1.0", load);
            goBack(cluster, Program.SAMPO_0_1_0, load);
          });
    }
  }

  /// The logs are short, so that a member of each program takes the store of one of the other.
  private static void upgradeAndGoBackWithTransfers(
      Cluster cluster, Program release, String named) {
    ShortLogs.put(cluster.member(0), "large", ShortLogs.PUTS, 0);
    ShortLogs.awaitTruncation(cluster.member(0));
    underLoad(
        cluster,
        load -> {
          upgrade(cluster, release, named, load);
          long fromRelease = transfers(cluster);
          assertThat(fromRelease).isPositive();
          assertThat(doctor(release, cluster.members().getFirst())).contains("Members asked: 3.");
          goBack(cluster, release, load);
          assertThat(transfers(cluster)).isGreaterThan(fromRelease);
        });
  }

  private static long transfers(Cluster cluster) {
    return cluster.member(0).log().stream()
        .filter(line -> line.contains(ShortLogs.INSTALLED))
        .count();
  }

  private static void underLoad(Cluster cluster, Consumer<Load> steps) {
    try (Load load = Load.start(cluster.members(), "upgrade")) {
      load.awaitMore(SOME_PUTS);
      steps.accept(load);
      var acknowledged = load.stop();
      for (Member member : cluster.members()) {
        // An election can fail the read. A response that lacks a write fails the test at once.
        Awaitility.await(member + " responds to a read")
            .ignoreException(StatusRuntimeException.class)
            .until(() -> {
              acknowledged.assertKeptBy(member, "upgrade");
              return true;
            });
      }
    }
  }

  /// @param named how `sampo doctor` names the release of the members that are not upgraded yet
  private static void upgrade(Cluster cluster, Program release, String named, Load load) {
    ask(cluster, Program.SAMPO);
    for (Member member : cluster.members()) {
      replace(cluster, member, Program.SAMPO, load);
      if (member == cluster.members().getFirst()) {
        assertThat(member.sampo("doctor"))
            .contains("(versions-differ)", "m1: " + SampoVersion.CURRENT, named);
      }
    }
    assertThat(cluster.member(0).sampo("doctor"))
        .contains("Members asked: 3.")
        .doesNotContain("versions-differ");
    assertThat(cluster.members())
        .extracting(member -> member.status().getSampoVersion())
        .containsOnly(SampoVersion.CURRENT);
    ask(cluster, release);
  }

  private static void goBack(Cluster cluster, Program release, Load load) {
    cluster.members().forEach(member -> replace(cluster, member, release, load));
  }

  private static void replace(Cluster cluster, Member member, Program program, Load load) {
    member.terminate();
    member.awaitExit();
    member.runNext(program);
    if (member == cluster.member(0)) {
      // It replays its log, or with a short log takes the store of a member of the other program.
      Folders.delete(member.flags().dataDir().resolve("member/store"));
    }
    member.start();
    member.awaitServing();
    cluster.moveLeadership(member);
    load.awaitMore(SOME_PUTS);
    if (member != cluster.member(2)) {
      cluster.moveLeadership(cluster.member(2));
      load.awaitMore(SOME_PUTS);
    }
  }

  private static String doctor(Program program, Member member) {
    List<String> words = program.application(Main.class);
    words.addAll(
        List.of(
            "doctor",
            "--command-timeout=30s",
            "--dial-timeout=30s",
            "--endpoints=127.0.0.1:" + member.flags().clientPort()));
    return Processes.run(Map.of(), "", words).out();
  }

  /// Lets an application with the client of a program use the cluster.
  private static void ask(Cluster cluster, Program program) {
    List<String> words = new ArrayList<>(program.application(AskingProgram.class));
    cluster.members().forEach(member -> words.add("127.0.0.1:" + member.flags().peerPort()));
    var asked = Processes.run(Map.of(), "", words);
    assertThat(asked.exitCode()).as("%s", asked).isZero();
    assertThat(asked.out()).contains(AskingProgram.SERVED);
  }
}
