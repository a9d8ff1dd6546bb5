package sampo.spring;

import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import sampo.client.SampoClient;

/// The health indicator with the types of Spring Boot 4.
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass({HealthIndicator.class, ConditionalOnEnabledHealthIndicator.class})
@ConditionalOnEnabledHealthIndicator("sampo")
@ConditionalOnSingleCandidate(SampoClient.class)
final class Boot4Health {

  @Bean
  @ConditionalOnMissingBean(name = {"sampoHealthIndicator", "sampoHealthContributor"})
  HealthIndicator sampoHealthIndicator(SampoClient client, SampoProperties properties) {
    var check = new QuorumCheck(client, properties.healthTimeout());
    if (!check.isPossible()) {
      return () -> Health.unknown().build();
    }
    return () -> check.failure().map(Health.down()::withException).orElseGet(Health::up).build();
  }
}
