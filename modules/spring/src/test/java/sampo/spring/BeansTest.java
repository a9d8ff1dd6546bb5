package sampo.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.integration.support.locks.DefaultLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;
import sampo.client.RenewingSession;
import sampo.client.SampoClient;

final class BeansTest {

  @RegisterExtension final SilentMember member = new SilentMember();

  @Test
  void theApplicationStartsWhileTheClusterIsDownAndSaysSo() {
    member
        .application()
        .withPropertyValues("sampo.timeout=1h", "sampo.health-timeout=100ms")
        .run(context -> {
          var health = context.getBean(HealthIndicator.class).health();
          assertThat(health.getStatus()).isEqualTo(Status.DOWN);
          assertThat(health.getDetails().get("error")).asString().contains(member.endpoint());
        });
  }

  @Test
  void requestsAreTimedByOperationAndOutcome() {
    member
        .application()
        .withPropertyValues("sampo.timeout=100ms")
        .run(context -> {
          var meters = new SimpleMeterRegistry();
          context.getBeansOfType(MeterBinder.class).values().forEach(b -> b.bindTo(meters));
          var client = context.getBean(SampoClient.class);
          for (var key : new String[] {"a", "b"}) {
            client.get(key).exceptionally(_ -> null).toCompletableFuture().join();
          }
          var timers = meters.get("sampo.client.requests").tag("operation", "RANGE");
          assertThat(timers.tag("outcome", "NoMemberReachable").timer().count()).isEqualTo(2);
          assertThat(meters.get("sampo.client.session.alive").gauge().value()).isZero();
        });
  }

  @Test
  void theClientNeedsNoneOfTheOtherLibraries() {
    member
        .application()
        .withClassLoader(
            new FilteredClassLoader(HealthIndicator.class, MeterBinder.class, LockRegistry.class))
        .run(context ->
            assertThat(context)
                .hasSingleBean(RenewingSession.class)
                .doesNotHaveBean(HealthIndicator.class)
                .doesNotHaveBean(MeterBinder.class)
                .doesNotHaveBean(LockRegistry.class));
  }

  @Test
  void theHealthIndicatorCanBeSwitchedOff() {
    member
        .application()
        .withPropertyValues("management.health.sampo.enabled=false")
        .run(context -> assertThat(context).doesNotHaveBean(HealthIndicator.class));
  }

  @Test
  void theBeansOfTheApplicationReplaceThoseOfTheStarter() {
    var client = SampoClient.connect(member.endpoint());
    member
        .application()
        .withPropertyValues("sampo.endpoints=")
        .withInitializer(context ->
            ((BeanDefinitionRegistry) context)
                .registerBeanDefinition(
                    "ownClient", new RootBeanDefinition(SampoClient.class, () -> client)))
        .withBean("ownSession", RenewingSession.class, () -> client.session(Duration.ofHours(1)))
        .withBean("ownLocks", LockRegistry.class, DefaultLockRegistry::new)
        .run(context ->
            assertThat(context)
                .hasSingleBean(SampoClient.class)
                .hasSingleBean(RenewingSession.class)
                .hasSingleBean(LockRegistry.class)
                .hasSingleBean(HealthIndicator.class));
  }

  @Test
  void aPropertySwitchesTheStarterOff() {
    member
        .application()
        .withPropertyValues("sampo.enabled=false", "sampo.endpoints=")
        .run(context -> assertThat(context).doesNotHaveBean(SampoClient.class));
  }

  @Test
  void aCustomizerOverridesTheProperties() {
    SampoClientBuilderCustomizer customizer =
        builder -> builder.endpoints(member.endpoint()).timeout(Duration.ofMillis(100));
    member
        .application()
        .withPropertyValues("sampo.endpoints=", "sampo.timeout=1h")
        .withBean(SampoClientBuilderCustomizer.class, () -> customizer)
        .run(context ->
            assertThat(context.getBean(SampoClient.class).get("a"))
                .failsWithin(Duration.ofMinutes(1))
                .withThrowableThat()
                .withMessageContaining(member.endpoint()));
  }

  @Test
  void aKeyWhoseTextMayDifferBetweenProcessesIsRejected() {
    member
        .application()
        .run(context ->
            assertThatIllegalArgumentException()
                .isThrownBy(() -> context.getBean(LockRegistry.class).obtain(new Object()))
                .withMessageContaining("java.lang.Object"));
  }
}
