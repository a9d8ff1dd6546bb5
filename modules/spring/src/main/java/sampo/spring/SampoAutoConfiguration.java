package sampo.spring;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Import;

/// The beans of the starter. Applications name this class in `spring.autoconfigure.exclude`.
///
/// The order of the imports matters: a condition sees only the beans of earlier classes. Spring
/// closes a bean before those that it was made from: so first the application's beans, then the
/// session, and then the client.
@AutoConfiguration
@EnableConfigurationProperties(SampoProperties.class)
@Import({
  Beans.WithoutPekko.class,
  Beans.Client.class,
  Beans.Session.class,
  Beans.Locks.class,
  Beans.Metrics.class,
  Boot3Health.class,
  Boot4Health.class
})
final class SampoAutoConfiguration {}
