package sample;

import java.time.Duration;
import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import sampo.client.RenewingSession;
import sampo.client.SampoClient;

/// A service of which any number of nodes can run. Spring closes its beans at shutdown.
@SpringBootApplication
@EnableScheduling
@EnableConfigurationProperties(Shop.SampoProperties.class)
public class Shop {

  @ConfigurationProperties("sampo")
  record SampoProperties(List<String> endpoints, Duration timeout, Duration sessionTtl) {}

  public static void main(String[] arguments) {
    SpringApplication.run(Shop.class, arguments);
  }

  @Bean
  SampoClient sampo(SampoProperties properties) {
    return SampoClient.builder()
        .endpoints(properties.endpoints())
        .timeout(properties.timeout())
        .connect();
  }

  /// The owner of all locks of this node. Closing it releases them.
  @Bean
  RenewingSession sampoSession(SampoClient client, SampoProperties properties) {
    return client.session(properties.sessionTtl());
  }

  /// Up while a linearizable read succeeds, which needs a quorum of the members.
  @Bean
  HealthIndicator sampoHealthIndicator(SampoClient client) {
    return () ->
        client
            .get("health")
            .handle((read, failure) -> failure == null ? Health.up() : Health.down(failure))
            .toCompletableFuture()
            .join()
            .build();
  }
}
