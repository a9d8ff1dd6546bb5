package sampo.spring;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Import;

/// The beans of the starter. Applications name this class in `spring.autoconfigure.exclude`.
///
/// The order of the imports matters: a condition sees only the beans of earlier classes.
@AutoConfiguration
@ConditionalOnBooleanProperty(name = "sampo.enabled", matchIfMissing = true)
@EnableConfigurationProperties(SampoProperties.class)
@Import({
  Beans.Closing.class,
  Beans.Latches.class,
  Beans.Client.class,
  Beans.Session.class,
  Beans.Locks.class,
  Beans.Metrics.class,
  Boot3Health.class,
  Boot4Health.class
})
final class SampoAutoConfiguration {}
