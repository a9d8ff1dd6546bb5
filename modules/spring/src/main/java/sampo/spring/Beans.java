package sampo.spring;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.integration.support.locks.LockRegistry;
import sampo.client.RenewingSession;
import sampo.client.SampoClient;

/// The components of [SampoAutoConfiguration] that are the same for each version of Spring Boot.
///
/// A mock of the client returns no session. So the beans that need one start without it.
final class Beans {

  private Beans() {}

  @Configuration(proxyBeanMethods = false)
  static final class Closing {
    @Bean
    static ClosingOrder closingOrderOfSampo(ConfigurableApplicationContext context) {
      return new ClosingOrder(context);
    }
  }

  @Configuration(proxyBeanMethods = false)
  static final class Latches {
    @Bean
    static LatchLifeCycle lifeCycleOfSampoLatches(ConfigurableApplicationContext context) {
      return new LatchLifeCycle(context);
    }

    @Bean
    static SmartLifecycle startOfSampoLatches(LatchLifeCycle latches) {
      return latches.starter();
    }

    @Bean
    static SmartLifecycle stopOfSampoLatches(LatchLifeCycle latches) {
      return latches.stopper();
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnMissingBean(SampoClient.class)
  static final class Client {
    @Bean
    SampoClient sampoClient(
        SampoProperties properties,
        ConfigurableEnvironment environment,
        ObjectProvider<SslBundles> bundles,
        ObjectProvider<SampoClientBuilderCustomizer> customizers) {
      return Clients.connect(
          properties, environment, bundles.getIfUnique(), customizers.orderedStream().toList());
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
    LockRegistry sampoLockRegistry(
        ObjectProvider<RenewingSession> session, SampoProperties properties) {
      return new SampoLockRegistry(session.getIfAvailable(), properties.lockPrefix());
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
    MeterBinder sampoSessionMetrics(ObjectProvider<RenewingSession> session) {
      return registry -> session.ifAvailable(own -> bind(own, registry));
    }

    private static void bind(RenewingSession session, MeterRegistry registry) {
      Gauge.builder("sampo.client.session.alive", session, own -> own.isAlive() ? 1 : 0)
          .description("1 while this process has a session, which its locks need")
          .register(registry);
      Gauge.builder("sampo.client.locks.held", session, own -> (double) own.heldLocks())
          .description("The locks and leaderships that this process has")
          .register(registry);
      FunctionCounter.builder("sampo.client.locks.lost", session, own -> (double) own.lostLocks())
          .description("The locks and leaderships that this process has lost")
          .register(registry);
    }
  }
}
