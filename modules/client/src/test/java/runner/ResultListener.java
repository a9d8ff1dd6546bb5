package runner;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/// Appends JUnit's results to the file that `-Dtest.results` names. JUnit finds it as a service.
///
/// The lines are those of `runner.Result`, which `ops/test` compiles without this module.
/// Surefire's own reports would not do: they omit a class that an assumption of `@BeforeAll` skips.
public final class ResultListener implements TestExecutionListener {

  private enum Kind {
    PASSED,
    FAILED,
    SKIPPED,
    CLASS
  }

  private static final AtomicBoolean PLAN_IS_RUNNING = new AtomicBoolean();

  private final Optional<Path> file;
  private final AtomicBoolean planIsRunning;

  /// False for a plan that a test launches itself, whose tests may fail on purpose.
  private boolean isOutermost;

  private long classBegun;

  public ResultListener() {
    this(Optional.ofNullable(System.getProperty("test.results")).map(Path::of), PLAN_IS_RUNNING);
  }

  ResultListener(Optional<Path> file, AtomicBoolean planIsRunning) {
    this.file = file;
    this.planIsRunning = planIsRunning;
  }

  @Override
  public void testPlanExecutionStarted(TestPlan plan) {
    isOutermost = !planIsRunning.getAndSet(true);
  }

  @Override
  public void testPlanExecutionFinished(TestPlan plan) {
    planIsRunning.set(!isOutermost);
  }

  @Override
  public void executionStarted(TestIdentifier test) {
    if (isClass(test)) {
      classBegun = System.nanoTime();
    }
  }

  @Override
  public void executionSkipped(TestIdentifier test, String reason) {
    add(Kind.SKIPPED, test, reason);
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    var cause = result.getThrowable();
    switch (result.getStatus()) {
      case FAILED -> add(Kind.FAILED, test, cause.map(Throwable::toString).orElse(""));
      case ABORTED -> add(Kind.SKIPPED, test, cause.map(Throwable::getMessage).orElse(""));
      case SUCCESSFUL -> {
        if (test.isTest()) {
          add(Kind.PASSED, test, "");
        }
      }
    }
    if (isClass(test)) {
      var took = Duration.ofNanos(System.nanoTime() - classBegun);
      add(Kind.CLASS, test, Long.toString(took.toSeconds()));
    }
  }

  /// The children of an engine are the outermost classes.
  private static boolean isClass(TestIdentifier test) {
    return test.getUniqueIdObject().getSegments().size() == 2;
  }

  private void add(Kind kind, TestIdentifier test, String detail) {
    if (isOutermost && file.isPresent()) {
      var line = "%s\t%s\t%s\n".formatted(kind, field(nameOf(test)), field(detail));
      try {
        Files.writeString(file.get(), line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
      } catch (IOException failure) {
        throw new UncheckedIOException(failure);
      }
    }
  }

  /// Short, so that a line is one write; and printable, because a message may have any character.
  private static String field(String text) {
    var beginning = text.substring(0, Math.min(text.length(), 300));
    return beginning.replaceAll("[\\p{Cntrl}\\p{Cs} ]+", " ").strip();
  }

  /// The name that `-Dtest` takes.
  private static String nameOf(TestIdentifier test) {
    return switch (test.getSource().orElse(null)) {
      case MethodSource method -> method.getClassName() + "#" + method.getMethodName();
      case ClassSource type -> type.getClassName();
      case null, default -> test.getUniqueId();
    };
  }
}
