package sampo.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.util.Collections;
import java.util.Comparator;
import java.util.Enumeration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Finds `application.conf`. Each consumer reads its own keys from it, by their whole names or by
/// the section, as `JournalSettings` does. The file documents them.
public final class ApplicationConf {

  private static final ClassLoader OWN = ApplicationConf.class.getClassLoader();

  /// The configuration of a member, with the system properties and the class loader of the
  /// application from which it was made.
  private record Loaded(Config properties, WeakReference<ClassLoader> loader, Config member) {}

  private static final AtomicReference<@Nullable Loaded> LAST = new AtomicReference<>();

  /// Puts Sampo's own `application.conf` behind those of the application. Otherwise its defaults
  /// would hide their settings if its jar comes first on the class path.
  private static final class ApplicationFirst extends ClassLoader {

    ApplicationFirst(ClassLoader application) {
      super(application);
    }

    @Override
    public Enumeration<URL> getResources(String name) throws IOException {
      var all = Collections.list(super.getResources(name));
      String copy = String.valueOf(ApplicationConf.class.getResource("application.conf"));
      String own = copy.replaceFirst("sampo/config/(application.conf)$", "$1");
      all.sort(Comparator.comparing(found -> found.toString().equals(own)));
      return Collections.enumeration(all);
    }
  }

  private ApplicationConf() {}

  /// Replaces settings of the file for this process. System properties still come first.
  public static void override(Map<String, String> settings) {
    if (!settings.isEmpty()) {
      settings.forEach(System.getProperties()::putIfAbsent);
      ConfigFactory.invalidateCaches();
    }
  }

  /// In a process that is only a member, the system properties below `pekko` are meant for that
  /// member. This copies them to `sampo.actor-system`.
  public static void adoptPekkoProperties() {
    for (var setting : ConfigFactory.defaultOverrides(OWN).withOnlyPath("pekko").entrySet()) {
      var name = String.join(".", ConfigUtil.splitPath(setting.getKey()));
      System.setProperty(
          ActorSystemConf.SECTION + name.substring("pekko".length()),
          setting.getValue().unwrapped().toString());
      ConfigFactory.invalidateCaches();
    }
  }

  /// The configuration of the members in this process. Of the system properties and the files of an
  /// application it has the section `sampo`, over Sampo's defaults. Their section `pekko` belongs
  /// to the application; that of a member comes from [ActorSystemConf].
  public static Config load() {
    var loader = Objects.requireNonNullElse(Thread.currentThread().getContextClassLoader(), OWN);
    var properties = ConfigFactory.systemProperties();
    var last = LAST.get();
    if (last != null && last.properties == properties && last.loader.get() == loader) {
      return last.member;
    }
    var defaults = unresolvedDefaults();
    var sampo = MovedClasses.translate(sectionOf(loader, defaults));
    // The reference.conf of a library may refer to a system property.
    var libraries =
        properties.withoutPath("pekko").withFallback(ConfigFactory.defaultReferenceUnresolved(OWN));
    var member = ActorSystemConf.add(sampo, defaults.resolve(), libraries);
    LAST.set(new Loaded(properties, new WeakReference<>(loader), member));
    return member;
  }

  /// The settings as Sampo ships them, resolved.
  public static Config defaults() {
    return unresolvedDefaults().resolve(ConfigResolveOptions.noSystem());
  }

  /// The build copies `application.conf` into this package, because in a shaded jar the file at the
  /// root is the application's.
  private static Config unresolvedDefaults() {
    var required = ConfigParseOptions.defaults().setAllowMissing(false);
    return ConfigFactory.parseResources(ApplicationConf.class, "application.conf", required);
  }

  /// The section `sampo`, resolved. A substitution in a section that no member reads may lack its
  /// value, which the application can supply in its code.
  private static Config sectionOf(ClassLoader application, Config defaults) {
    var sampo =
        ConfigFactory.defaultOverrides(application)
            .withFallback(ConfigFactory.defaultApplication(new ApplicationFirst(application)))
            .withFallback(ConfigFactory.defaultReferenceUnresolved(application))
            .withFallback(defaults)
            .resolve(ConfigResolveOptions.defaults().setAllowUnresolved(true))
            .getObject("sampo");
    for (var section : sampo.entrySet()) {
      if (!defaults.getObject("sampo").containsKey(section.getKey())
          && section.getValue() instanceof ConfigObject other
          && !other.toConfig().isResolved()) {
        sampo = sampo.withoutKey(section.getKey());
      }
    }
    return sampo.atKey("sampo").resolve();
  }
}
