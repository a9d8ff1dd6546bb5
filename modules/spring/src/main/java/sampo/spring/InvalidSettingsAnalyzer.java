package sampo.spring;

import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import sampo.config.InvalidSettings;

/// Reports a missing or invalid property without the stack traces of all beans that need it.
final class InvalidSettingsAnalyzer extends AbstractFailureAnalyzer<InvalidSettings> {

  @Override
  protected FailureAnalysis analyze(Throwable failure, InvalidSettings cause) {
    return new FailureAnalysis(
        cause.getMessage(),
        "Correct the properties of Sampo, which docs/guides/spring.md lists.",
        cause);
  }
}
