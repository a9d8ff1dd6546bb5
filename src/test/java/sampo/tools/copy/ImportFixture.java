package sampo.tools.copy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import process.fixture.Member;

/// Gives each test an empty source and an empty target, which are members of Sampo in this JVM.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
abstract class ImportFixture {

  TestCluster source;
  TestCluster target;
  Traffic atSource;
  Traffic atTarget;
  Report report;

  TestCluster startSource() throws IOException, InterruptedException {
    return TestCluster.start("--max-request-bytes=8000000");
  }

  @BeforeAll
  void startClusters() throws IOException, InterruptedException {
    source = startSource();
    target = TestCluster.start();
  }

  @AfterAll
  void stopClusters() {
    source.close();
    target.close();
  }

  @BeforeEach
  void reset() {
    source.clear();
    target.clear();
    atSource = new Traffic();
    atTarget = new Traffic();
    report = new Report();
  }

  Copy begin(boolean merges) {
    return Copy.begin(atSource.to(source.endpoint), atTarget.to(target.endpoint), merges, report);
  }

  /// As `sampo import --once`, which must exit with 0.
  void importOnce(boolean merges) {
    try (var copy = begin(merges)) {
      copy.copy();
      assertThat(copy.awaitEqual()).isTrue();
    }
  }

  /// Imports, and checks that the clusters are equal.
  void importOnce() {
    importOnce(false);
    assertThat(target.state()).isEqualTo(source.state());
  }

  /// Follows until a condition holds. Fails if that takes too long.
  static void followUntil(Copy copy, BooleanSupplier condition) {
    long start = System.nanoTime();
    copy.follow(() -> {
      assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Member.TIMEOUT);
      return condition.getAsBoolean();
    });
  }

  /// Runs an action before the first of some requests.
  static Consumer<Object> before(Predicate<Object> request, Runnable action) {
    var isDone = new AtomicBoolean();
    return each -> {
      if (request.test(each) && !isDone.getAndSet(true)) {
        action.run();
      }
    };
  }
}
