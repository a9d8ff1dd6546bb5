package differential;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import process.fixture.Cluster;
import process.fixture.EtcdCluster;

/// Sends the same valid and invalid calls of each service to Sampo and to etcd. This class finds a
/// response about leases, watches, locks, elections, users or maintenance that differs from etcd's.
///
/// `-Ddifferential.seed` repeats the scripts, `-Ddifferential.steps` sets their length, and
/// `-Ddifferential.services` selects services.
@Tag("process")
@Tag("smoke")
final class ServicesTest {

  private static final int STEPS = Integer.getInteger("differential.steps", 300);

  /// All services except KV, which [DifferentialTest] compares.
  private static final List<Service> SERVICES =
      Service.chosen(
              Service.LEASE,
              Service.WATCH,
              Service.MAINTENANCE,
              Service.LOCK,
              Service.ELECTION,
              Service.AUTH)
          .toList();

  /// The services share one member, whose startup needs more CPU time than a script.
  @RegisterExtension
  static final Cluster etcd = EtcdCluster.newest(1).inMemory().with(Service.FLAGS);

  @RegisterExtension static final Cluster sampo = Cluster.of(1).inMemory().with(Service.FLAGS);

  static Stream<Service> services() {
    return SERVICES.stream();
  }

  @ParameterizedTest
  @MethodSource("services")
  void aMemberAnswersAsEtcdDoes(Service service) {
    try (var real = ComparisonRun.party(etcd);
        var candidate = ComparisonRun.party(sampo)) {
      Comparison comparison = Comparison.of(real, candidate);
      ComparisonRun.run(
          service + " of one member", comparison, service.script(ComparisonRun.SEED), STEPS);
    }
  }
}
