package sampo.spring;

import sampo.client.SampoClientBuilder;

/// A bean that changes the starter's client. All such beans run in their order, after the
/// properties have been applied.
@FunctionalInterface
public interface SampoClientBuilderCustomizer {

  /// Changes any setting of the client.
  void customize(SampoClientBuilder builder);
}
