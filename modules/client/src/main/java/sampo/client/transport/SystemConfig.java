package sampo.client.transport;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.config.InvalidSettings;

/// The configuration of an actor system that a client runs in.
public final class SystemConfig {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.client");

  private static final String CLIENT = "sampo.client";

  /// The section with the Pekko settings of a separate actor system.
  private static final String SECTION = CLIENT + ".pekko";

  private static final String PROVIDER = "pekko.actor.provider";
  private static final String ARTERY = "pekko.remote.artery";
  private static final String FRAME_SIZE = ARTERY + ".advanced.maximum-frame-size";

  /// The settings that a separate actor system has in common with the application's.
  private static final List<String> INHERITED =
      List.of(
          CLIENT,
          ARTERY + ".canonical.hostname",
          ARTERY + ".bind.hostname",
          "pekko.loggers",
          "pekko.loglevel");

  private static final AtomicInteger CLIENTS = new AtomicInteger();

  private SystemConfig() {}

  /// A name for the threads of a client that has its own.
  static String nextName() {
    return "sampo-client-" + CLIENTS.incrementAndGet();
  }

  /// The class loader of the client. That of the current thread may not know the client.
  static ClassLoader loader() {
    return SystemConfig.class.getClassLoader();
  }

  /// The defaults of the client and of Pekko.
  private static Config defaults(ClassLoader loader) {
    return ConfigFactory.parseResources(loader, "sampo-client.conf")
        .withFallback(reference(loader));
  }

  private static Config ownDefaults() {
    if (!reference(loader()).root().containsKey("sampo")) {
      throw new InvalidSettings(
          "no reference.conf on the class path has the settings of Sampo. A shaded jar must append"
              + " all files of that name: add Maven's AppendingTransformer, or Gradle's append()");
    }
    return defaults(loader());
  }

  /// System properties override nothing here, but the `reference.conf` of a library may refer to
  /// one.
  private static Config reference(ClassLoader loader) {
    return ConfigFactory.defaultReferenceUnresolved(loader)
        .withFallback(ConfigFactory.systemProperties().withoutPath("pekko").withoutPath("sampo"));
  }

  private static ClassLoader applicationLoader() {
    var context = Thread.currentThread().getContextClassLoader();
    return context == null ? loader() : context;
  }

  /// For an actor system that the application shares with the client.
  public static Config shared(Config application) {
    return withTransport(application.withFallback(defaults(applicationLoader())).resolve());
  }

  /// For an actor system beside that of the application.
  public static Config separate(Config application) {
    var inherited =
        INHERITED.stream()
            .map(application::withOnlyPath)
            .reduce(ConfigFactory.empty(), Config::withFallback);
    var config = shared(inherited);
    if (config.getStringList(CLIENT + ".endpoints").isEmpty() && hasNoRemoting(application)) {
      if (application.hasPath(FRAME_SIZE)
          && application.getBytes(FRAME_SIZE) > config.getBytes(FRAME_SIZE)) {
        config = application.withOnlyPath(FRAME_SIZE).withFallback(config);
      }
      var ignored = unlike(application.withOnlyPath(ARTERY), withSection(config));
      if (!ignored.isEmpty()) {
        LOGGER.warn(
            "these settings have no effect on the client: {}. Write sampo.client. before each",
            ignored);
      }
    }
    return withSection(config);
  }

  /// For an actor system that only the client knows of. It depends on no file and no system
  /// property of the application.
  static Config own(Config settings) {
    return withSection(withTransport(settings.withFallback(ownDefaults()).resolve()));
  }

  /// Whether the client or Pekko has a setting, which is named as in `reference.conf`.
  public static boolean isKnown(String path) {
    var name = path.startsWith(SECTION + ".") ? path.substring(CLIENT.length() + 1) : path;
    return ownDefaults().resolve().hasPathOrNull(name);
  }

  /// Warns of settings for a separate actor system if the client runs in another one.
  static void warnIfSectionIsIgnored(Config system) {
    var ignored =
        unlike(system.withOnlyPath(SECTION), ConfigFactory.empty()).stream()
            .map(path -> path.substring(CLIENT.length() + 1))
            .filter(path -> !isEqual(system.getConfig(CLIENT), system, path))
            .toList();
    if (!ignored.isEmpty()) {
      LOGGER.warn(
          "these settings below sampo.client have no effect on a client in the application's actor"
              + " system: {}. Create a separate one with SampoClient.configOf(...)",
          ignored);
    }
  }

  /// An application without remoting can have meant its settings of remoting only for the client.
  private static boolean hasNoRemoting(Config application) {
    return application.isResolved()
        && (!application.hasPath(PROVIDER) || application.getString(PROVIDER).equals("local"));
  }

  /// The paths of the settings that have neither their default nor their value in `effective`.
  private static List<String> unlike(Config settings, Config effective) {
    var reference = reference(loader()).resolve();
    return settings.entrySet().stream()
        .map(Map.Entry::getKey)
        // Pekko copies this section from the settings of streams.
        .filter(path -> !path.startsWith(ARTERY + ".advanced.materializer."))
        .filter(path -> Stream.of(reference, effective).noneMatch(c -> isEqual(settings, c, path)))
        .sorted()
        .toList();
  }

  /// Compares texts, because system properties have no other type.
  private static boolean isEqual(Config settings, Config other, String path) {
    return other.hasPath(path)
        && other.getAnyRef(path).toString().equals(settings.getAnyRef(path).toString());
  }

  private static Config withSection(Config config) {
    return config.getConfig(SECTION).atKey("pekko").withFallback(config);
  }

  private static Config withTransport(Config config) {
    if (!config.getStringList(CLIENT + ".endpoints").isEmpty()) {
      return ConfigFactory.parseMap(Map.of(PROVIDER, "local")).withFallback(config);
    }
    return config.getString(PeerSecret.FILE).isEmpty()
        ? config
        : ConfigFactory.parseMap(
                Map.of(
                    ARTERY + ".transport",
                    "tls-tcp",
                    ARTERY + ".ssl.ssl-engine-provider",
                    PeerSecret.ENGINES))
            .withFallback(config);
  }
}
