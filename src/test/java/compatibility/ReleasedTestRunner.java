package compatibility;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/// Runs test classes in the JVM that [ReleasedTestsTest] starts. It writes a line for each test to
/// a file: its status, its id, and its failure.
final class ReleasedTestRunner implements TestExecutionListener {

  private final Path results;

  private ReleasedTestRunner(Path results) {
    this.results = results;
  }

  /// @param arguments the file, and the names of the classes
  public static void main(String[] arguments) {
    var request =
        LauncherDiscoveryRequestBuilder.request()
            .selectors(Stream.of(arguments).skip(1).map(DiscoverySelectors::selectClass).toList())
            .filters(TagFilter.excludeTags("long"));
    LauncherFactory.create()
        .execute(request.build(), new ReleasedTestRunner(Path.of(arguments[0])));
    System.exit(0);
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    if (test.isTest() || result.getThrowable().isPresent()) {
      result.getThrowable().ifPresent(Throwable::printStackTrace);
      var cause = result.getThrowable().map(thrown -> " " + thrown).orElse("");
      var line = result.getStatus() + " " + test.getUniqueId() + cause.replaceAll("\\s+", " ");
      try {
        Files.writeString(results, line + "\n", CREATE, APPEND);
      } catch (IOException failure) {
        throw new UncheckedIOException(failure);
      }
    }
  }
}
