package sampo.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Finds `application.conf`. Each consumer reads its own keys from it, by their whole names or by
/// the section, as `JournalSettings` does. The file documents them.
public final class ApplicationConf {

  /// The configuration of a member, and that of the application from which it was made.
  private record Loaded(Config application, Config member) {}

  private static final AtomicReference<@Nullable Loaded> LAST = new AtomicReference<>();

  private ApplicationConf() {}

  /// Replaces settings of the file for this process. System properties still come first.
  public static void override(Map<String, String> settings) {
    if (!settings.isEmpty()) {
      settings.forEach(System.getProperties()::putIfAbsent);
      ConfigFactory.invalidateCaches();
    }
  }

  /// The configuration of the members in this process: the system properties, then the section
  /// `sampo` of an application that embeds them, then `application.conf` of Sampo.
  ///
  /// Pekko merges all files of this name on the class path. The Pekko settings of a member are
  /// therefore below `sampo.actor-system`, where they do not change the actor system of the
  /// application, and this method moves them to the place where Pekko looks for them.
  public static Config load() {
    var application = ConfigFactory.load();
    var last = LAST.get();
    if (last != null && last.application == application) {
      return last.member;
    }
    var sampo =
        MovedClasses.translate(
            application
                .withOnlyPath("sampo")
                .withFallback(
                    ConfigFactory.parseResources(
                            ApplicationConf.class.getClassLoader(), "application.conf")
                        .withOnlyPath("sampo"))
                .resolve());
    var pekko = sampo.getConfig("sampo.actor-system").atPath("pekko");
    var member = ConfigFactory.load(sampo.withFallback(pekko));
    LAST.set(new Loaded(application, member));
    return member;
  }
}
