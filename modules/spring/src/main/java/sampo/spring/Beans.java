package sampo.spring;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.integration.support.locks.LockRegistry;
import sampo.client.RenewingSession;
import sampo.client.SampoClient;

/// The components of [SampoAutoConfiguration] that are the same for each version of Spring Boot.
final class Beans {

  private Beans() {}

  @Configuration(proxyBeanMethods = false)
  @Conditional(WithoutPekko.Absent.class)
  static final class WithoutPekko {

    /// The condition that reflection cannot list the methods of the client.
    static final class Absent implements Condition {
      @Override
      public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
        return MissingPekkoAnalyzer.errorOfListing(SampoClient.class).isPresent();
      }
    }

    @Bean
    static BeanDefinitionRegistryPostProcessor sampoLaziness() {
      return beans -> UninspectedSingletons.settleLaziness((ConfigurableListableBeanFactory) beans);
    }

    @Bean
    static BeanFactoryPostProcessor sampoSingletons() {
      return UninspectedSingletons::adopt;
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnMissingBean(SampoClient.class)
  static final class Client {
    @Bean
    SampoClient sampoClient(SampoProperties properties, ConfigurableEnvironment environment) {
      return Clients.connect(properties, environment);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnSingleCandidate(SampoClient.class)
  @ConditionalOnMissingBean(RenewingSession.class)
  static final class Session {
    @Bean
    RenewingSession sampoSession(SampoClient client, SampoProperties properties) {
      return client.session(properties.sessionTtl());
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(LockRegistry.class)
  @ConditionalOnSingleCandidate(RenewingSession.class)
  static final class Locks {
    @Bean
    @ConditionalOnMissingBean
    LockRegistry sampoLockRegistry(RenewingSession session, SampoProperties properties) {
      return new SampoLockRegistry(session, properties.lockPrefix());
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterBinder.class)
  static final class Metrics {

    /// Both tags are names of constants or of classes, so their number is bounded.
    @Bean
    @ConditionalOnSingleCandidate(SampoClient.class)
    MeterBinder sampoRequestMetrics(SampoClient client) {
      return registry -> {
        var timers =
            Timer.builder("sampo.client.requests")
                .description("The requests to Sampo, each with its waits and retries")
                .withRegistry(registry);
        client.observe(operation ->
            ended ->
                timers
                    .withTags("operation", operation, "outcome", ended.outcome())
                    .record(ended.duration()));
      };
    }

    @Bean
    @ConditionalOnSingleCandidate(RenewingSession.class)
    MeterBinder sampoSessionMetrics(RenewingSession session) {
      return registry ->
          Gauge.builder("sampo.client.session.alive", session, own -> own.isAlive() ? 1 : 0)
              .description("1 while this process has a session, which its locks need")
              .register(registry);
    }
  }
}
