package sampo.tools.verify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;
import sampo.net.HostNameResolver;
import sampo.tools.probe.Durability;
import sampo.tools.probe.Findings;
import sampo.tools.probe.FindingsReport;
import sampo.tools.probe.Plan;
import sampo.tools.probe.PrefixInUse;
import sampo.tools.probe.Probe;
import sampo.tools.verify.LiveModelServer.Behavior;

/// The probe accepts correct servers, detects wrong ones, and deletes its keys.
///
/// This class finds a verdict of `sampo verify` that is wrong although the checkers are right.
@Tag("slow")
final class LiveVerdictTest {

  private static final int ENOUGH_CALLS = 600;
  private static final Set<Behavior> WRONG =
      EnumSet.of(
          Behavior.OLD_READ,
          Behavior.OLD_READ_WITH_CURRENT_REVISION,
          Behavior.LOSES_PUTS,
          Behavior.PARTIAL_TRANSACTIONS);

  @ParameterizedTest
  @EnumSource(
      mode = Mode.INCLUDE,
      names = {"CORRECT", "OTHERS_WRITE", "FAILS", "FAILS_AND_OTHERS_WRITE"})
  void acceptsACorrectServer(Behavior behavior) throws IOException, InterruptedException {
    Findings findings = findings(behavior);
    assertThat(findings.holds()).as(new FindingsReport(findings).text()).isTrue();
    assertThat(findings.durability()).isInstanceOf(Durability.Kept.class);
  }

  @ParameterizedTest
  @EnumSource(
      mode = Mode.EXCLUDE,
      names = {"CORRECT", "OTHERS_WRITE", "FAILS", "FAILS_AND_OTHERS_WRITE"})
  void detectsAWrongServerWithAShortContradiction(Behavior behavior)
      throws IOException, InterruptedException {
    Findings findings = findings(behavior);
    assertThat(findings.holds()).as(new FindingsReport(findings).text()).isFalse();
    assertThat(findings.verdict()).isInstanceOf(Verdict.NotLinearizable.class);
    Verdict.NotLinearizable violation = (Verdict.NotLinearizable) findings.verdict();
    assertThat(violation.core()).hasSizeBetween(1, 4);
    assertThat(new FindingsReport(findings).text()).contains("linearizable  NO");
  }

  @Test
  void reportsALostPut() throws IOException, InterruptedException {
    assertThat(findings(Behavior.LOSES_PUTS).durability()).isInstanceOf(Durability.Lost.class);
  }

  /// The server is correct, but this user may not use it, for example.
  @Test
  void claimsNothingOfRequestsThatNobodyAnswered() throws IOException, InterruptedException {
    Findings served = findings(Behavior.CORRECT);
    var unserved =
        new Findings(
            served.plan(),
            List.of(),
            served.length(),
            served.span(),
            served.verdict(),
            served.durability(),
            served.sideFindings(),
            served.judging());
    assertThat(unserved.holds()).isFalse();
    assertThat(new FindingsReport(unserved).text())
        .contains("durable       unknown: no write succeeded")
        .contains("linearizable  unknown: no linearizable read succeeded")
        .doesNotContain(" yes");
  }

  @Test
  void rejectsAPrefixInUse() throws IOException, InterruptedException {
    try (LiveModelServer server = new LiveModelServer(Behavior.OTHERS_WRITE);
        Probe probe = Probe.start(plan(server, "a/"))) {
      awaitCalls(probe);
      probe.stop();
      List<String> keys = server.keys();
      assertThat(keys).hasSizeGreaterThan(1);
      assertThatThrownBy(() -> Probe.start(plan(server, "a/"))).isInstanceOf(PrefixInUse.class);
      assertThat(server.keys()).isEqualTo(keys);
      assertThat(probe.cleanUp()).isTrue();
      assertThat(server.keys()).containsExactly("other");
    }
  }

  private static Findings findings(Behavior behavior) throws IOException, InterruptedException {
    try (LiveModelServer server = new LiveModelServer(behavior);
        Probe probe = Probe.start(plan(server, "live/"))) {
      awaitCalls(probe);
      probe.stop();
      Findings findings = probe.judge();
      // The server itself is asked whether keys are left, so a wrong server may give any answer.
      assertThat(probe.cleanUp() || WRONG.contains(behavior)).isTrue();
      return findings;
    }
  }

  private static void awaitCalls(Probe probe) {
    Awaitility.await("calls").until(() -> probe.recorder().calls().size() >= ENOUGH_CALLS);
  }

  private static Plan plan(LiveModelServer server, String prefix) {
    return new Plan(
        List.of(server.endpoint()),
        endpoint -> NettyChannelBuilder.forTarget(HostNameResolver.target(endpoint)).usePlaintext(),
        prefix,
        4,
        4,
        1000,
        Duration.ofSeconds(5),
        1,
        Plan.Revisions.SHARED,
        true,
        Plan.SideCounts.NONE);
  }
}
