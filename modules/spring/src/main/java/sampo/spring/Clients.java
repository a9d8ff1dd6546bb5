package sampo.spring;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.StandardEnvironment;
import sampo.client.ClientException;
import sampo.client.SampoClient;
import sampo.client.SampoClientBuilder;
import sampo.config.InvalidSettings;
import sampo.tls.InvalidTls;
import sampo.util.text.Verbatim;

/// Creates a client from the properties of an application.
final class Clients {

  private static final String CLIENT = "sampo.client";

  private Clients() {}

  /// @throws InvalidSettings with the name of the property that is missing or invalid
  static SampoClient connect(SampoProperties properties, ConfigurableEnvironment environment) {
    if (properties.endpoints().stream().allMatch(String::isBlank)) {
      throw new InvalidSettings(
          "sampo.endpoints is not set: set it to the client ports of members of Sampo or etcd,"
              + " such as 10.0.0.1:2379,10.0.0.2:2379");
    }
    var builder = SampoClient.builder();
    var binder = Binder.get(environment);
    for (var name : settings(properties, environment)) {
      binder
          .bind(ConfigurationPropertyName.adapt(name, '.'), Bindable.of(String.class))
          .ifBound(value -> builder.setting(name, value));
    }
    apply(properties, builder);
    doubts(environment).forEach(LoggerFactory.getLogger(Clients.class)::warn);
    try {
      return builder.connect();
    } catch (ClientException.WrongAddress wrong) {
      throw new InvalidSettings("sampo.endpoints: " + wrong.getMessage());
    } catch (InvalidTls invalid) {
      throw new InvalidSettings("sampo.tls: " + invalid.getMessage());
    }
  }

  /// One line for each password that may not be the one in the application's file. YAML reads
  /// 0123456 as 42798 and `yes` as `true`, and Spring keeps a placeholder that it cannot resolve.
  static List<String> doubts(ConfigurableEnvironment environment) {
    var doubts = new ArrayList<String>();
    for (String name : List.of("sampo.password", CLIENT + ".password")) {
      var binder = Binder.get(environment);
      Object value = binder.bind(name, Object.class).orElse("");
      var doubt =
          value instanceof CharSequence text
              ? Verbatim.doubtOfPassword(text.toString())
              : Optional.of("is no text in YAML, which may have changed it: put it in quotes");
      doubt.ifPresent(why -> doubts.add(name + " " + why));
    }
    return doubts;
  }

  /// The names of all settings of the client, and the other names below `sampo.client` that the
  /// application has, for the builder to reject. Environment variables are exempt from that:
  /// Kubernetes sets `SAMPO_CLIENT_PORT` for a service with the name `sampo-client`.
  private static Set<String> settings(
      SampoProperties properties, ConfigurableEnvironment environment) {
    var names = new TreeSet<String>();
    ConfigFactory.parseResources(SampoClient.class.getClassLoader(), "reference.conf")
        .withOnlyPath(CLIENT)
        .entrySet()
        .forEach(setting -> names.add(setting.getKey()));
    var variables =
        environment
            .getPropertySources()
            .get(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME);
    properties.client().keySet().stream()
        .map(name -> CLIENT + "." + name)
        .filter(name -> variables == null || !variables.containsProperty(name))
        .forEach(names::add);
    return names;
  }

  private static void apply(SampoProperties properties, SampoClientBuilder builder) {
    builder.endpoints(properties.endpoints());
    if (properties.timeout() != null) {
      builder.timeout(properties.timeout());
    }
    if (!properties.user().isEmpty()) {
      builder.user(properties.user(), properties.password());
    }
    var tls = properties.tls();
    if (!tls.cacert().isEmpty()) {
      builder.trustedCertificates(Path.of(tls.cacert()));
    }
    if (!tls.cert().isEmpty()) {
      builder.clientCertificate(Path.of(tls.cert()), Path.of(tls.key()));
    }
  }
}
