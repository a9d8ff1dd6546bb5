package torture;

import static org.assertj.core.api.Assertions.assertThat;
import static torture.RunVerdict.Kind.INCONCLUSIVE;
import static torture.RunVerdict.Kind.PASS;
import static torture.RunVerdict.Kind.VIOLATION;

import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.PutResponse;
import sampo.tools.probe.Call;
import sampo.tools.probe.Durability;
import sampo.tools.probe.Findings;
import sampo.tools.probe.Kind;
import sampo.tools.probe.SideFindings;
import sampo.tools.verify.Guarantee;
import sampo.tools.verify.Operation;
import sampo.tools.verify.Outcome;
import sampo.tools.verify.Verdict;
import sampo.tools.verify.Violation;

/// A violation wins against everything that makes a run inconclusive.
final class RunVerdictTest {

  private static final Verdict ORDERED = new Verdict.Linearizable(List.of());
  private static final Verdict UNDECIDED = new Verdict.Undecided(1);
  private static final Durability KEPT = new Durability.Kept(1, 0);
  private static final Durability UNREAD = new Durability.Unread("");

  @TempDir private Path directory;

  @Test
  void aRunPassesOnlyIfEverythingWasChecked() {
    var watched = broken(Guarantee.BOOKMARKABLE);
    assertThat(kind(ORDERED, KEPT, watched, Kind.PUT, Kind.READ)).isEqualTo(PASS);
    assertThat(kind(UNDECIDED, KEPT, watched, Kind.PUT, Kind.READ)).isEqualTo(INCONCLUSIVE);
    assertThat(kind(ORDERED, UNREAD, watched, Kind.PUT, Kind.READ)).isEqualTo(INCONCLUSIVE);
    assertThat(kind(ORDERED, KEPT, watched, Kind.PUT)).isEqualTo(INCONCLUSIVE);
    assertThat(kind(ORDERED, KEPT, watched, Kind.READ)).isEqualTo(INCONCLUSIVE);
  }

  @Test
  void eachViolationWinsAlthoughAllElseIsInconclusive() {
    var unordered = new Verdict.NotLinearizable(List.of(), List.of());
    var events = broken(Guarantee.BOOKMARKABLE, Guarantee.RELIABLE);
    assertThat(kind(unordered, UNREAD, broken())).isEqualTo(VIOLATION);
    assertThat(kind(UNDECIDED, new Durability.Lost(1, List.of("")), broken())).isEqualTo(VIOLATION);
    assertThat(kind(UNDECIDED, UNREAD, events)).isEqualTo(VIOLATION);
    assertThat(kind(UNDECIDED, UNREAD, new SideFindings.Unread(""))).isEqualTo(VIOLATION);
  }

  @ParameterizedTest
  @CsvSource({
    "PASS, 0, PASS",
    "PASS, 1, VIOLATION",
    "INCONCLUSIVE, 0, INCONCLUSIVE",
    "INCONCLUSIVE, 1, INCONCLUSIVE",
    "INCONCLUSIVE, 137, VIOLATION",
    "VIOLATION, 0, VIOLATION"
  })
  void theVerdictOfAProcessCountsUnlessItCrashed(
      RunVerdict.Kind written, int exitCode, RunVerdict.Kind read) throws IOException {
    assertThat(RunVerdict.read(directory, exitCode).kind()).isEqualTo(VIOLATION);
    new RunVerdict(written, "two\nlines").write(directory);
    assertThat(RunVerdict.read(directory, exitCode).kind()).isEqualTo(read);
  }

  private static SideFindings broken(Guarantee... guarantees) {
    return new SideFindings.Judged(
        new SideFindings.Watches(1, 1, 1, 0, 0, false),
        new SideFindings.Leases(0, 0, 0, 0, 0),
        List.of(),
        Stream.of(guarantees).map(guarantee -> new Violation(guarantee, "", "")).toList());
  }

  private static RunVerdict.Kind kind(
      Verdict order, Durability durability, SideFindings others, Kind... served) {
    var response = new Outcome.Answered(PutResponse.getDefaultInstance());
    var operation = new Operation(0, 0, 1, PutRequest.getDefaultInstance(), response);
    var calls = Stream.of(served).map(kind -> new Call(kind, "", operation, Status.OK, 1)).toList();
    var findings =
        new Findings(null, calls, Duration.ZERO, null, order, durability, others, Duration.ZERO);
    return RunVerdict.of(findings, Set.of(Guarantee.BOOKMARKABLE)).kind();
  }
}
