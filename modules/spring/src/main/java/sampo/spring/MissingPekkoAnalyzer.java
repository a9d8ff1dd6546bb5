package sampo.spring;

import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import sampo.client.KeySpace;
import sampo.client.SampoClient;

/// Names the remedy where [UninspectedSingletons] cannot help: for mocks, and for other scopes.
final class MissingPekkoAnalyzer extends AbstractFailureAnalyzer<NoClassDefFoundError> {

  /// The error of reflection that lists the methods of a class; empty if it succeeds.
  static Optional<NoClassDefFoundError> errorOfListing(Class<?> type) {
    try {
      var unused = type.getDeclaredMethods();
      return Optional.empty();
    } catch (NoClassDefFoundError absent) {
      return Optional.of(absent);
    }
  }

  /// Such an error has only the name of the missing class, so equal texts mean the same class.
  @Override
  protected @Nullable FailureAnalysis analyze(Throwable failure, NoClassDefFoundError cause) {
    if (Stream.of(SampoClient.class, KeySpace.class)
        .flatMap(type -> errorOfListing(type).stream())
        .noneMatch(own -> own.toString().equals(cause.toString()))) {
      return null;
    }
    return new FailureAnalysis(
        ("The class %s is missing. Some methods of SampoClient and KeySpace have types of Pekko,"
                + " so without Pekko they can be neither mocks nor beans other than singletons of"
                + " @Bean methods.")
            .formatted(cause.getMessage()),
        "Add the dependency sampo:sampo-java, for a mock in the scope test; or keep the object in"
            + " a field instead of a bean.",
        cause);
  }
}
