package differential;

import static org.assertj.core.api.Assertions.assertThat;

import differential.script.KvScript;
import differential.step.Answer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Cluster;
import process.fixture.EtcdCluster;
import sampo.etcd.EtcdError;

/// Sends the same valid and invalid KV requests to Sampo and to etcd. This class finds a KV
/// response that differs from etcd's.
///
/// `-Ddifferential.seed` repeats a run, `-Ddifferential.requests` sets the number of requests.
/// After 3,000 each kind of request has had each of its errors. [AllServicesTest] sends many more.
@Tag("process")
@Tag("smoke")
final class DifferentialTest {

  private static final int REQUESTS = Integer.getInteger("differential.requests", 3_000);

  /// Errors that every sufficiently long run must have caused.
  private static final List<EtcdError> EXPECTED_ERRORS =
      List.of(
          EtcdError.KEY_NOT_PROVIDED,
          EtcdError.KEY_NOT_FOUND,
          EtcdError.VALUE_PROVIDED,
          EtcdError.LEASE_PROVIDED,
          EtcdError.LEASE_NOT_FOUND,
          EtcdError.TOO_MANY_OPS,
          EtcdError.DUPLICATE_KEY,
          EtcdError.INVALID_SORT_OPTION,
          EtcdError.COMPACTED,
          EtcdError.FUTURE_REVISION);

  private static final int SUFFICIENTLY_LONG = 3_000;

  @RegisterExtension static final Cluster etcd = EtcdCluster.newest(1).inMemory();
  @RegisterExtension static final Cluster sampo = Cluster.of(1).inMemory();

  @Test
  void aMemberAnswersAsEtcdDoes() {
    Comparison comparison = Comparison.of(ComparisonRun.party(etcd), ComparisonRun.party(sampo));
    Report report =
        ComparisonRun.run("one member", comparison, new KvScript(ComparisonRun.SEED), REQUESTS);
    if (REQUESTS >= SUFFICIENTLY_LONG) {
      assertThat(report.refusals())
          .containsAll(EXPECTED_ERRORS.stream().map(Answer::of).map(Answer::toString).toList());
    }
  }
}
