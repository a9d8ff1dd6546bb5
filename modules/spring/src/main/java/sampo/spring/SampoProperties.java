package sampo.spring;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.convert.DurationUnit;
import sampo.config.InvalidSettings;

/// The properties below `sampo`, which `spring-configuration-metadata.json` describes. An empty
/// text counts as absent. Spring Boot rejects an unknown name, unless it is that of an environment
/// variable or a system property.
@ConfigurationProperties(prefix = "sampo", ignoreUnknownFields = false)
record SampoProperties(
    @DefaultValue("true") boolean enabled,
    @DefaultValue List<String> endpoints,
    @Nullable Duration timeout,
    @DefaultValue("30s") @DurationUnit(ChronoUnit.SECONDS) Duration sessionTtl,
    @DefaultValue("2s") Duration healthTimeout,
    @DefaultValue("") String user,
    @DefaultValue("") String password,
    @DefaultValue Tls tls,
    @DefaultValue Ssl ssl,
    boolean latchesWaitForStartup,
    @DefaultValue("locks/") String lockPrefix,
    @DefaultValue Map<String, String> client) {

  private static final Duration SHORTEST = Duration.ofMillis(100);

  record Tls(
      @DefaultValue("") String cacert,
      @DefaultValue("") String cert,
      @DefaultValue("") String key) {

    Stream<String> locations() {
      return Stream.of(cacert, cert, key).filter(location -> !location.isEmpty());
    }
  }

  record Ssl(@DefaultValue("") String bundle) {}

  SampoProperties {
    requirePositive("sampo.timeout", timeout);
    requirePositive("sampo.session-ttl", sessionTtl);
    requirePositive("sampo.health-timeout", healthTimeout);
    if (user.isEmpty() && !password.isEmpty()) {
      throw new InvalidSettings("sampo.password has no effect without sampo.user");
    }
    if (tls.cert().isEmpty() != tls.key().isEmpty()) {
      throw new InvalidSettings("set both sampo.tls.cert and sampo.tls.key, or neither");
    }
    if (!ssl.bundle().isEmpty() && tls.locations().findAny().isPresent()) {
      throw new InvalidSettings("set either sampo.ssl.bundle or sampo.tls, and not both");
    }
    if (lockPrefix.isEmpty()) {
      throw new InvalidSettings(
          "sampo.lock-prefix is empty, so locks would wait for other keys: set it to a prefix"
              + " that only locks use, such as locks/");
    }
  }

  private static void requirePositive(String name, @Nullable Duration time) {
    if (time != null && time.compareTo(Duration.ZERO) <= 0) {
      throw new InvalidSettings("%s must be positive, and is %s".formatted(name, time));
    }
    // Spring takes a bare number for milliseconds.
    if (time != null && time.compareTo(SHORTEST) < 0) {
      throw new InvalidSettings(
          "%s is only %d ms: write it with a unit, such as 5s".formatted(name, time.toMillis()));
    }
  }

  /// Omits the password.
  @Override
  public String toString() {
    return "SampoProperties" + endpoints;
  }
}
