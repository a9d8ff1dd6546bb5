package sampo.config.flags;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import sampo.config.ApplicationConf;
import sampo.config.Settings;
import sampo.util.text.Verbatim;

/// Finds the settings below `sampo` that have no effect on a member, as [IdleFlags] does for flags.
final class IdleSettings {

  /// The sections of Pekko and of applications, whose keys the member's defaults do not list, and
  /// the system properties of the launcher.
  private static final Pattern OTHERS =
      Pattern.compile(
          "sampo\\.((actor-system|dispatchers|client|cluster|pekko)\\..*"
              + "|memory|member-heap|automatic-heap|heap-tuning|compiler-nice|concurrent-gc)");

  /// Earlier releases have used these.
  private static final List<String> OBSOLETE =
      List.of("sampo.limits.max-apply-lag", "sampo.limits.large-read-wait");

  private final Config config;
  private final Config defaults = ApplicationConf.defaults();
  private final List<String> notes = new ArrayList<>();

  private IdleSettings(Config config) {
    this.config = config;
  }

  /// One line for each such setting. It never has the value of an unknown one, which may be secret.
  static List<String> notes(Config config, Settings settings, Predicate<String> isFlag) {
    var idle = new IdleSettings(config);
    idle.checkNames(isFlag);
    if (!idle.hasSections()) {
      return idle.notes;
    }
    OBSOLETE.forEach(name -> idle.report(name, "any more: remove it"));
    if (config.getString("sampo.audit.file").isBlank()) {
      List.of("reads", "writes", "users", "prefixes", "max-file-size", "files")
          .forEach(name -> idle.report("sampo.audit." + name, "without sampo.audit.file"));
    }
    if (!settings.security().clients().clientCertAuth()) {
      idle.report("sampo.dashboard.certificate-opens-keys", "without --client-cert-auth");
    }
    if (!config.getString("sampo.auth.root-password-file").isEmpty()) {
      idle.report("sampo.auth.root-password", "beside sampo.auth.root-password-file");
    }
    for (String name : List.of("sampo.audit.file", "sampo.auth.root-password-file")) {
      String path = config.getString(name);
      Verbatim.unprocessed(path).ifPresent(why -> idle.notes.add(IdleFlags.note(name, path, why)));
    }
    idle.check("sampo.audit.prefixes", Literals::prefix);
    idle.check("sampo.audit.users", Literals::name);
    idle.check("sampo.dashboard.hosts", IdleSettings::hostAndPort);
    return idle.notes;
  }

  private static @Nullable String hostAndPort(String text) {
    return Literals.host(text.replaceFirst("^(?:\\[(.*)]|([^:]*))(:\\d+)?$", "$1$2")) == null
        ? null
        : "is no host name: list each name as an item of its own, without wildcards or scheme";
  }

  /// A value in place of a section hides its settings, and the startup then fails.
  private boolean hasSections() {
    return names(defaults).stream().allMatch(config::hasPath);
  }

  private void checkNames(Predicate<String> isFlag) {
    var known = names(defaults);
    for (String name : names(config)) {
      // A system property names an item of a list by its index.
      if (!known.contains(name.replaceFirst("\\.\"?\\d+\"?$", ""))
          && !OTHERS.matcher(name).matches()) {
        // With another separator than "=", the value is part of the name.
        String shown = name.replace("\"", "").replaceFirst("(?s)([^\\w.-]).+", "$1...");
        String flag = name.substring("sampo.".length());
        String instead = isFlag.test(flag) ? "--" + flag : meant(name, known);
        notes.add(
            "%s has no effect: there is no such setting%s"
                .formatted(shown, Typos.question(instead)));
      }
    }
  }

  /// The setting with a similar name, or else with the same one in another section.
  private static @Nullable String meant(String name, Set<String> known) {
    String similar = Typos.similar(name, known);
    String last = name.substring(name.lastIndexOf('.'));
    return similar != null
        ? similar
        : known.stream().filter(one -> one.endsWith(last)).findFirst().orElse(null);
  }

  private static Set<String> names(Config config) {
    return config.withOnlyPath("sampo").entrySet().stream()
        .map(Map.Entry::getKey)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Notes a setting if it differs from its default.
  private void report(String name, String condition) {
    if (!plain(config, name).equals(plain(defaults, name))) {
      notes.add(name + " has no effect " + condition);
    }
  }

  /// A system property is a text also where the file has another type.
  private static String plain(Config config, String name) {
    String text = config.getValue(name).unwrapped().toString();
    return switch (text) {
      case "on", "yes" -> "true";
      case "off", "no" -> "false";
      default -> text.replace(" ", "");
    };
  }

  private void check(String name, Function<String, @Nullable String> problem) {
    try {
      for (String item : config.getStringList(name)) {
        String why = problem.apply(item);
        if (why != null) {
          notes.add(IdleFlags.note(name, item, why));
        }
      }
    } catch (ConfigException.WrongType noList) {
      notes.add("%1$s is a list: write -D%1$s.0=FIRST -D%1$s.1=SECOND".formatted(name));
    }
  }
}
