package sampo.spring;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.ssl.SslBundles;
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
  private static final Pattern TIME = Pattern.compile(".*(timeout|pause)");
  private static final Pattern ISO_DURATION =
      Pattern.compile("(?i)PT(?=\\d)(\\d{1,6}H)?(\\d{1,6}M)?(\\d{1,6}(\\.\\d{1,9})?S)?");

  private Clients() {}

  /// @throws InvalidSettings with the name of the property that is missing or invalid
  static SampoClient connect(
      SampoProperties properties,
      ConfigurableEnvironment environment,
      @Nullable SslBundles bundles,
      List<SampoClientBuilderCustomizer> customizers) {
    if (customizers.isEmpty() && properties.endpoints().stream().allMatch(String::isBlank)) {
      throw new InvalidSettings(
          "sampo.endpoints is not set: set it to the client ports of members of Sampo or etcd,"
              + " such as 10.0.0.1:2379,10.0.0.2:2379");
    }
    var builder = SampoClient.builder();
    var binder = Binder.get(environment);
    for (var name : settings(properties, environment)) {
      binder
          .bind(ConfigurationPropertyName.adapt(name, '.'), Bindable.of(String.class))
          .ifBound(value -> builder.setting(name, typed(name, value)));
    }
    apply(properties, builder);
    ClientTls.apply(properties, bundles, builder);
    customizers.forEach(customizer -> customizer.customize(builder));
    doubts(environment).forEach(LoggerFactory.getLogger(Clients.class)::warn);
    try {
      return builder.connect();
    } catch (ClientException.WrongAddress wrong) {
      throw new InvalidSettings("sampo.endpoints: " + wrong.getMessage());
    } catch (InvalidTls invalid) {
      throw new InvalidSettings("sampo.tls: " + invalid.getMessage());
    }
  }

  /// Spring also writes durations as ISO 8601 does, which the client's settings cannot.
  private static Object typed(String name, String value) {
    return TIME.matcher(name).matches() && ISO_DURATION.matcher(value).matches()
        ? Duration.parse(value)
        : value;
  }

  /// A name as Spring compares it: `attemptTimeout` and `attempt_timeout` are `attempt-timeout`.
  private static String relaxed(String name) {
    return name.replaceAll("[-_]", "").toLowerCase(Locale.ROOT);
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
    var known = names.stream().map(Clients::relaxed).collect(Collectors.toSet());
    var variables =
        environment
            .getPropertySources()
            .get(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME);
    properties.client().keySet().stream()
        .map(name -> CLIENT + "." + name)
        .filter(name -> !known.contains(relaxed(name)))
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
  }
}
