package sampo.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes the section `pekko` of a member from `sampo.actor-system` and Pekko's defaults. No setting
/// and no library of an application decides where and how the log is stored, or adds its own code
/// to the member.
final class ActorSystemConf {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  static final String SECTION = "sampo.actor-system";

  /// The sections on which durability depends. They keep Sampo's values, except for [#TUNING].
  private static final List<String> FIXED =
      List.of(
          "persistence",
          "actor.serializers",
          "actor.serialization-bindings",
          "actor.serialization-identifiers");

  /// The settings in these sections that change only sizes, threads, timeouts and the library.
  private static final Pattern TUNING =
      Pattern.compile(
          "persistence\\.(journal\\.leveldb|journal-plugin-fallback|snapshot-store\\.local"
              + "|snapshot-store-plugin-fallback|typed)"
              + "\\.(volume-bytes|stash-capacity|[a-z]+-dispatcher"
              + "|recovery-event-timeout|circuit-breaker\\.[a-z-]+|native)");

  /// The classes of Sampo, and those of the modules of Pekko that a member uses.
  private static final Pattern OWN_CLASS =
      Pattern.compile(
          "(sampo|org\\.apache\\.pekko\\.(actor|cluster|persistence|remote|stream))\\..*"
              + "|org\\.apache\\.pekko\\.serialization\\.[^.]+");

  private static final String EXTENSIONS = "pekko.library-extensions";
  private static final String SERIALIZERS = "pekko.actor.serializers";
  private static final String BINDINGS = "pekko.actor.serialization-bindings";

  private ActorSystemConf() {}

  /// Returns the whole configuration of a member, resolved.
  ///
  /// @param sampo the section `sampo`, with the changes of the application
  /// @param defaults the same without them
  /// @param libraries all files `reference.conf`, which a shaded jar has merged into one
  static Config add(Config sampo, Config defaults, Config libraries) {
    var pekko = permitted(sampo.getConfig(SECTION), defaults.getConfig(SECTION)).atKey("pekko");
    var member = sampo.withFallback(pekko).withFallback(libraries).resolve();
    if (!pekko.hasPath(EXTENSIONS)) {
      var own =
          member.getStringList(EXTENSIONS).stream()
              .filter(OWN_CLASS.asMatchPredicate())
              // An extension of Sampo is for an application, and may start another member.
              .filter(name -> !name.startsWith("sampo."));
      member = member.withValue(EXTENSIONS, ConfigValueFactory.fromIterable(own.toList()));
    }
    return withoutEventAdapters(withOwnSerializers(member));
  }

  private static Config permitted(Config given, Config defaults) {
    var permitted = given;
    for (String section : FIXED) {
      permitted = permitted.withoutPath(section);
    }
    for (var setting : given.entrySet()) {
      String name = setting.getKey();
      if (TUNING.matcher(name).matches()) {
        permitted = permitted.withValue(name, setting.getValue());
      } else if (!permitted.hasPath(name)
          && !(defaults.hasPath(name) && isSame(setting.getValue(), defaults.getValue(name)))) {
        LOGGER.warn(
            "the setting {}.{} ({}) is ignored, because the durability of writes depends on it:"
                + " remove it",
            SECTION,
            name,
            setting.getValue().origin().description());
      }
    }
    return permitted.withFallback(defaults);
  }

  /// A system property is a string also where the file has a number.
  private static boolean isSame(ConfigValue one, ConfigValue other) {
    return one.unwrapped().toString().equals(other.unwrapped().toString());
  }

  /// A library could bind its serializer to a type such as `Record`, and so to those of the log.
  private static Config withOwnSerializers(Config member) {
    var serializers = member.getObject(SERIALIZERS);
    for (var serializer : serializers.unwrapped().entrySet()) {
      if (!OWN_CLASS.matcher(String.valueOf(serializer.getValue())).matches()) {
        serializers = serializers.withoutKey(serializer.getKey());
      }
    }
    var bindings = member.getObject(BINDINGS);
    for (var binding : bindings.unwrapped().entrySet()) {
      if (!serializers.containsKey(String.valueOf(binding.getValue()))) {
        bindings = bindings.withoutKey(binding.getKey());
      }
    }
    return member.withValue(SERIALIZERS, serializers).withValue(BINDINGS, bindings);
  }

  /// An adapter could change or drop the events of the log.
  private static Config withoutEventAdapters(Config member) {
    var none = ConfigValueFactory.fromMap(Map.of());
    var result = member;
    for (String plugin : List.of("journal.leveldb", "journal-plugin-fallback")) {
      for (String setting : List.of("event-adapters", "event-adapter-bindings")) {
        result = result.withValue("pekko.persistence." + plugin + "." + setting, none);
      }
    }
    return result;
  }
}
