package sampo.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.support.SpringFactoriesLoader;

final class SampoPropertiesTest {

  @RegisterExtension final SilentMember member = new SilentMember();

  /// The texts that Spring Boot can print instead of a stack trace.
  static Stream<String> reportsOf(Throwable failure) {
    return SpringFactoriesLoader.forDefaultResourceLocation()
        .load(FailureAnalyzer.class, (type, name, needsArguments) -> {})
        .stream()
        .flatMap(analyzer -> Stream.ofNullable(analyzer.analyze(failure)))
        .map(analysis -> analysis.getDescription() + "\n" + analysis.getAction());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          sampo.endpoints=                 | sampo.endpoints is not set
          sampo.endpoints=localhost        | sampo.endpoints: "localhost" is not an endpoint
          sampo.endpoint=127.0.0.1:1       | sampo.endpoint
          sampo.tls.ca=ca.pem              | sampo.tls.ca
          sampo.timeout=soon               | sampo.timeout
          sampo.timeout=5                  | sampo.timeout is only 5 ms
          sampo.timeout=0s                 | sampo.timeout must be positive
          sampo.session-ttl=-1s            | sampo.session-ttl must be positive
          sampo.health-timeout=0s          | sampo.health-timeout must be positive
          sampo.password=secret            | without sampo.user
          sampo.tls.key=key.pem            | both sampo.tls.cert and sampo.tls.key
          sampo.tls.cacert=absent.pem      | absent.pem
          sampo.tls.cacert=classpath:no.pem | no.pem
          sampo.ssl.bundle=absent          | sampo.ssl.bundle absent
          sampo.client.atemptTimeout=1s    | no setting "sampo.client.atemptTimeout"
          sampo.lock-prefix=               | sampo.lock-prefix is empty
          sampo.client.atempt-timeout=1s   | no setting "sampo.client.atempt-timeout"
          sampo.client.attempt-timeout=now | attempt-timeout
          sampo.client.maxInFlight=0       | max-in-flight must be positive
          sampo.client.max_in_flight=0     | max-in-flight must be positive
          sampo.client.attemptTimeout=PT0S | times and max-in-flight must be positive
          sampo.client.max-in-flight=0     | max-in-flight must be positive
          """)
  void theReportOfAWrongPropertyNamesIt(String property, String report) {
    member
        .application()
        .withPropertyValues(property)
        .run(context -> {
          assertThat(context).hasFailed();
          assertThat(reportsOf(context.getStartupFailure()))
              .anySatisfy(text -> assertThat(text).contains(report));
        });
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          sampo.password: 0123456        | put it in quotes
          sampo.client.password: yes     | put it in quotes
          sampo.password: ${NOT_SET_HERE} | nothing has expanded
          sampo.password: "0123456"      |
          sampo.user: shop               |
          """)
  void aPasswordThatMayNotBeTheWrittenOneIsReported(String line, @Nullable String doubt)
      throws IOException {
    var environment = new StandardEnvironment();
    var file = new ByteArrayResource(line.getBytes(StandardCharsets.UTF_8));
    new YamlPropertySourceLoader()
        .load("file", file)
        .forEach(environment.getPropertySources()::addFirst);
    assertThat(Clients.doubts(environment))
        .hasSize(doubt == null ? 0 : 1)
        .allMatch(each -> each.endsWith(doubt));
  }

  @Test
  void aTimeToLiveWithoutAUnitIsInSeconds() {
    member
        .application()
        .withPropertyValues("sampo.session-ttl=15")
        .run(context ->
            assertThat(context.getBean(SampoProperties.class).sessionTtl())
                .isEqualTo(Duration.ofSeconds(15)));
  }

  private ApplicationContextRunner withVariables(Map<String, Object> variables) {
    var name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
    return member
        .application()
        .withInitializer(context ->
            context
                .getEnvironment()
                .getPropertySources()
                .replace(name, new SystemEnvironmentPropertySource(name, variables)));
  }

  @Test
  void theVariablesOfAKubernetesServiceAreIgnored() {
    withVariables(Map.of("SAMPO_PORT", "2379", "SAMPO_CLIENT_SERVICE_PORT", "2379"))
        .run(context -> assertThat(context).hasNotFailed());
  }

  @Test
  void aVariableCanSetAnySettingOfTheClient() {
    withVariables(Map.of("SAMPO_CLIENT_MAX_IN_FLIGHT", "0"))
        .run(context ->
            assertThat(context).getFailure().hasMessageContaining("max-in-flight must be"));
  }

  @Test
  void theMetadataHasEachProperty() {
    var metadata = ConfigFactory.parseResources("META-INF/spring-configuration-metadata.json");
    assertThat(metadata.getConfigList("properties"))
        .map(property -> property.getString("name"))
        .containsExactlyInAnyOrderElementsOf(names("sampo", SampoProperties.class).toList());
  }

  private static Stream<String> names(String name, Class<?> type) {
    return type.isRecord()
        ? Stream.of(type.getRecordComponents())
            .flatMap(component ->
                names(
                    name + "." + DataObjectPropertyName.toDashedForm(component.getName()),
                    component.getType()))
        : Stream.of(name);
  }
}
