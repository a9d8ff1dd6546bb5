package differential;

import differential.step.ComparedSystem;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import process.fixture.Cluster;
import process.fixture.EtcdCluster;

/// Sends the same valid and invalid calls of each service to Sampo and to etcd. Only this class
/// finds a response about leases, watches, locks, elections, users or maintenance that differs from
/// etcd's.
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

  /// Each service has a member of its own, and all are compared at the same time, because etcd
  /// often answers only with its next tick.
  @RegisterExtension
  static final Cluster etcd =
      EtcdCluster.newest(SERVICES.size()).separate().inMemory().with(Service.FLAGS);

  @RegisterExtension
  static final Cluster sampo =
      Cluster.of(SERVICES.size()).separate().inMemory().with(Service.FLAGS);

  private static final Map<Service, CompletableFuture<Void>> comparisons =
      new EnumMap<>(Service.class);

  @BeforeAll
  static void compareAll() {
    for (Service service : SERVICES) {
      comparisons.put(
          service,
          CompletableFuture.runAsync(
              () -> compare(service), task -> Thread.ofVirtual().start(task)));
    }
  }

  static Stream<Service> services() {
    return SERVICES.stream();
  }

  @ParameterizedTest
  @MethodSource("services")
  void aMemberAnswersAsEtcdDoes(Service service) {
    comparisons.get(service).join();
  }

  private static void compare(Service service) {
    int member = SERVICES.indexOf(service);
    try (var real = new ComparedSystem(List.of(etcd.member(member)));
        var candidate = new ComparedSystem(List.of(sampo.member(member)))) {
      Comparison comparison = Comparison.of(real, candidate);
      ComparisonRun.run(
          service + " of one member", comparison, service.script(ComparisonRun.SEED), STEPS);
    }
  }
}
