package runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import runner.Result.Kind;

final class ResultListenerTest {

  @TempDir Path directory;

  static final class Mixed {
    @Test
    void passes() {}

    @Test
    void fails() {
      throw new AssertionError("two\n\tlines");
    }
  }

  static final class Unavailable {
    @BeforeAll
    static void abort() {
      Assumptions.abort("needs root");
    }

    @Test
    void neverRuns() {}
  }

  private Path launch(boolean withinAnotherPlan) {
    var file = directory.resolve("results");
    var request =
        LauncherDiscoveryRequestBuilder.request()
            .selectors(selectClass(Mixed.class), selectClass(Unavailable.class))
            .filters(EngineFilter.includeEngines("junit-jupiter"));
    var listener = new ResultListener(Optional.of(file), new AtomicBoolean(withinAnotherPlan));
    LauncherFactory.create().execute(request.build(), listener);
    return file;
  }

  @Test
  void testsAndSkippedClassesAreRecorded() throws IOException {
    String mixed = Mixed.class.getName();
    assertThat(Result.read(launch(false)))
        .filteredOn(result -> result.kind() != Kind.CLASS)
        .extracting(Result::kind, Result::name, Result::detail)
        .containsExactlyInAnyOrder(
            tuple(Kind.PASSED, mixed + "#passes", ""),
            tuple(Kind.FAILED, mixed + "#fails", "java.lang.AssertionError: two lines"),
            tuple(Kind.SKIPPED, Unavailable.class.getName(), "needs root"));
  }

  @Test
  void aPlanThatATestLaunchesIsNotRecorded() {
    assertThat(launch(true)).doesNotExist();
  }
}
