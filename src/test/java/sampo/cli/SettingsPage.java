package sampo.cli;

import build.Modules;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The reference of settings, from the shipped configuration files and their comments.
final class SettingsPage {

  /// Sections with Pekko's own settings, which Pekko documents.
  private static final Set<String> OF_PEKKO =
      Set.of(
          "sampo.dispatchers",
          "sampo.actor-system",
          "sampo.client.dispatcher",
          "sampo.client.pekko");

  private final Markdown page =
      new Markdown(
          """
          # Settings

          Settings are what no [flag](flags.md) sets. Few clusters need to change one. A system
          property does, such as `SAMPO_JAVA_OPTS=-Dsampo.audit.file=/var/log/sampo/audit.log`, and
          so does the `application.conf` of an application that embeds a member or uses the client.

          Sizes are in B, KiB, MiB or GiB, and times in ms, s, m or h. A percentage refers to the
          heap; without `SAMPO_HEAP`, those of caches and queues refer to at most 512 MiB.

          Pekko's own settings are below `sampo.actor-system` and `sampo.dispatchers` for a member,
          and below `sampo.client.pekko` and `sampo.client.dispatcher` for the client.
          """);

  String text() {
    page.block("## A member");
    section("", file("application.conf").root());
    page.block("## The client");
    section("", file("reference.conf").withOnlyPath("sampo.client").root());
    page.block("## Pekko applications");
    section("", file("sampo-pekko.conf").root());
    return page.toString();
  }

  private static Config file(String name) {
    return ConfigFactory.parseFile(Modules.find("src/main/resources/" + name).toFile())
        .resolve(ConfigResolveOptions.noSystem());
  }

  private void section(String path, ConfigObject section) {
    var rows = new ArrayList<List<String>>();
    var sections = new ArrayList<Runnable>();
    for (var entry : inOrder(section)) {
      var name = path.isEmpty() ? entry.getKey() : path + "." + entry.getKey();
      if (!(entry.getValue() instanceof ConfigObject inner) || inner.isEmpty()) {
        add(row(entry.getKey(), entry.getValue()), rows);
      } else if (!OF_PEKKO.contains(name)) {
        sections.add(() -> section(name, inner));
      }
    }
    if (!rows.isEmpty()) {
      page.block("### " + path);
      page.block(comment(section));
      page.table(List.of("setting", "default", "meaning"), rows);
    }
    sections.forEach(Runnable::run);
  }

  private static List<Map.Entry<String, ConfigValue>> inOrder(ConfigObject section) {
    return section.entrySet().stream()
        .sorted(
            Comparator.<Map.Entry<String, ConfigValue>>comparingInt(
                    entry -> entry.getValue().origin().lineNumber())
                .thenComparing(Map.Entry::getKey))
        .toList();
  }

  /// A setting without a comment shares the comment, and so the row, of the setting before it.
  private static void add(List<String> row, List<List<String>> rows) {
    if (row.getLast().isEmpty() && !rows.isEmpty()) {
      var last = rows.removeLast();
      rows.add(
          List.of(last.get(0) + ", " + row.get(0), last.get(1) + ", " + row.get(1), last.get(2)));
    } else {
      rows.add(row);
    }
  }

  private static List<String> row(String name, ConfigValue value) {
    var shown = String.valueOf(value.unwrapped());
    return List.of(
        Markdown.code(name), Markdown.code(shown.isEmpty() ? "\"\"" : shown), comment(value));
  }

  private static String comment(ConfigValue value) {
    return Markdown.prose(value.origin().comments());
  }
}
