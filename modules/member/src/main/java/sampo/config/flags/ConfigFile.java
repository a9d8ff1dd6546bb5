package sampo.config.flags;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.reader.ReaderException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import sampo.config.InvalidSettings;
import sampo.config.flags.FlagNames.Flag;
import sampo.util.text.Characters;
import sampo.util.text.TextDecoder;

/// A configuration file in etcd's format, which is YAML or JSON (etcd: `etcd.conf.yml.sample`).
///
/// Most keys are the names of flags. Durations are numbers of nanoseconds. The flags of TLS are in
/// two maps, one for clients and one for peers; those of sockets and of discovery are in one map
/// each. Of two equal keys the last one counts.
///
/// Unknown keys are rejected. etcd ignores them, so a typo in a TLS setting leaves a port open.
///
/// @param command defines the flags
record ConfigFile(Path file, CommandSpec command) {

  /// A larger file is certainly not a configuration file.
  private static final int LARGEST_BYTES = 1 << 20;

  /// The content of a file.
  ///
  /// @param flags in the order of the file
  /// @param sources the place of each flag in the file
  /// @param notes one line for each key that has no effect
  /// @param unmet as [Configuration#unmet]
  record Content(
      List<Flag> flags, Map<String, FlagSource> sources, List<String> notes, List<String> unmet) {

    String[] arguments() {
      return flags.stream().map(Flag::asArgument).toArray(String[]::new);
    }
  }

  /// @throws InvalidSettings if the file cannot be read, does not have this format, or has a key
  ///   that is no setting
  Content read() {
    return read(null);
  }

  /// @param text the content in place of that on the disk, unless it is null
  Content read(@Nullable String text) {
    var content =
        new Content(new ArrayList<>(), new LinkedHashMap<>(), new ArrayList<>(), new ArrayList<>());
    List<Node> documents = load(text, content);
    var top = entries(documents.isEmpty() ? null : documents.getFirst(), content.notes);
    var counting = new HashMap<String, Entry>();
    for (Entry entry : top) {
      ConfigSection section = ConfigSection.ofKey(entry.name());
      if (section == null) {
        counting.put(entry.name(), entry);
        add(content, ConfigSection.TOP, entry);
      } else if (!isNull(entry.value)) {
        for (Entry inner : entries(map(entry.value, entry.key), content.notes)) {
          counting.put(section.flag(inner.name()), inner);
          add(content, section, inner);
        }
      }
    }
    AskedFlags.in(documents).forEach((flag, line) -> reportIfUnmet(content, counting, flag, line));
    if (!content.sources.containsKey("data-dir")) {
      top.stream().filter(e -> e.name().equals("name")).forEach(e -> findFolder(content, e.value));
    }
    if (content.flags.isEmpty()) {
      content.notes.add(file + " sets nothing, so every setting has its default");
    }
    return content;
  }

  /// Reports a line that asks for a flag, unless a line that counts decides it. An empty one does
  /// so only if it comes later: before, it is a placeholder, as in etcd's sample.
  private void reportIfUnmet(Content content, Map<String, Entry> counting, String flag, int line) {
    Entry own = counting.get(flag);
    boolean isDecided =
        (own != null && own.line >= line)
            || UnreadRequests.meeting(flag)
                .map(content.sources::get)
                .anyMatch(source -> source != null && !source.value().isEmpty());
    if (!isDecided) {
      String note =
          "%s: line %d does not set %s: write its section once, in the first document"
              .formatted(file, line, flag);
      content.notes.add(note);
      content.unmet.add(note);
    }
  }

  /// Gives a flag the value of a variable, in place of the one that the file may have.
  void override(Content content, String flag, FlagSource variable) {
    String value = GoSyntax.translate(command.findOption("--" + flag), variable.value());
    content.flags.removeIf(each -> each.name().equals(flag));
    content.flags.add(new Flag(flag, value));
    FlagSource line = content.sources.put(flag, variable);
    if (line != null && !line.value().equals(variable.value())) {
      content.notes.add(
          "%s: %s has no effect, because %s is set"
              .formatted(file, line.place(), variable.place()));
    }
  }

  /// Finds the data of a member whose folder has the name that YAML makes of a number, a date or a
  /// word such as `yes`: `8.etcd` for the name 010.
  private static void findFolder(Content content, Node name) {
    if (name instanceof ScalarNode scalar && scalar.isPlain() && !isNull(name)) {
      Object typed = new Yaml(new SafeConstructor(new LoaderOptions())).load(scalar.getValue());
      Path folder = Path.of(typed + ".etcd");
      if (Files.isDirectory(folder) && !Files.exists(Path.of(scalar.getValue() + ".etcd"))) {
        content.flags.add(new Flag("data-dir", folder.toString()));
        content.notes.add("the data of this member are in " + folder + ": set data-dir to it");
      }
    }
  }

  /// A key with its value.
  private record Entry(String key, int line, Node value) {

    /// Go finds the keys of a file in any case.
    String name() {
      return key.toLowerCase(Locale.ROOT);
    }
  }

  private List<Node> load(@Nullable String given, Content content) {
    String text = "";
    try {
      if (given == null && Files.size(file) > LARGEST_BYTES) {
        throw new InvalidSettings(file + " is too large for a file of settings");
      }
      text =
          YamlText.withoutTabs(
              given != null ? given : TextDecoder.decode(Files.readAllBytes(file)));
      if (text.isBlank()) {
        content.unmet.add(
            file + " is empty: bring its settings back, or write {} for the defaults");
      }
      return documents(text, content.notes);
    } catch (NoSuchFileException missing) {
      throw new InvalidSettings(file + " does not exist");
    } catch (MarkedYAMLException malformed) {
      throw new InvalidSettings(explain(malformed, text));
    } catch (ReaderException unprintable) {
      int at = Math.max(0, text.indexOf(unprintable.getCodePoint()));
      throw new InvalidSettings(
          "%s: line %d has the character %s, which YAML does not allow: remove it"
              .formatted(
                  file,
                  1
                      + text.substring(0, at)
                          .replace("\r\n", "\n")
                          .replace('\r', '\n')
                          .chars()
                          .filter(c -> c == '\n')
                          .count(),
                  Characters.visible(Character.toString(unprintable.getCodePoint()))));
    } catch (IOException | YAMLException unreadable) {
      String why = String.valueOf(unreadable.getMessage()).strip().replaceAll("\\s+", " ");
      throw new InvalidSettings("%s: %s".formatted(file, why));
    }
  }

  /// The documents up to a malformed one. As in etcd, only the first counts, and must be YAML.
  private List<Node> documents(String text, List<String> notes) {
    var documents = new ArrayList<Node>();
    var next = new Yaml().composeAll(new StringReader(text)).iterator();
    if (next.hasNext()) {
      documents.add(next.next());
    }
    boolean hasMore = true;
    try {
      next.forEachRemaining(documents::add);
      hasMore = !documents.stream().skip(1).allMatch(ConfigFile::isEmpty);
    } catch (RuntimeException _) {
      // SnakeYAML also has other exceptions than its own for a malformed text.
    }
    if (hasMore) {
      notes.add(file + ": only the first document counts, and the text after it has no effect");
    }
    return documents;
  }

  private String explain(MarkedYAMLException malformed, String text) {
    var mark = malformed.getProblemMark();
    String why = YamlProblems.explain(malformed);
    if (mark == null) {
      return "%s: %s".formatted(file, why);
    }
    String near =
        text.lines()
            .skip(Math.max(0, mark.getLine() - 1))
            .limit(2)
            .collect(Collectors.joining(" "));
    return "%s: line %d: %s%s".formatted(file, mark.getLine() + 1, why, overlooked(near));
  }

  /// The characters that make a line another one than it seems, as the end of a message.
  private static String overlooked(String text) {
    var found = Characters.overlooked(text.replace('\t', ' ').strip());
    return found.isEmpty() ? "" : "; there is " + String.join(" and ", found);
  }

  private List<Entry> entries(@Nullable Node node, List<String> notes) {
    if (node == null || isNull(node)) {
      return List.of();
    }
    Map<String, Entry> entries = new LinkedHashMap<>();
    for (NodeTuple pair : map(node, "its content").getValue()) {
      int line = pair.getKeyNode().getStartMark().getLine() + 1;
      if (pair.getKeyNode().getTag().equals(Tag.MERGE)) {
        for (Entry entry : merged(pair.getValueNode(), notes)) {
          // In etcd, a merge replaces the lines before it.
          Entry kept = entries.putIfAbsent(entry.name(), entry);
          if (kept != null && kept.line != entry.line) {
            notes.add(overridden(entry, kept));
          }
        }
        continue;
      }
      var entry = new Entry(scalar(pair.getKeyNode(), "a key"), line, pair.getValueNode());
      Entry before = entries.put(entry.name(), entry);
      if (before != null) {
        notes.add(overridden(before, entry));
      }
    }
    return List.copyOf(entries.values());
  }

  private String overridden(Entry lost, Entry kept) {
    return "%s: line %d has no effect, because line %d sets %s again"
        .formatted(file, lost.line, kept.line, kept.key);
  }

  /// The entries that `<<` takes from other maps.
  private List<Entry> merged(Node node, List<String> notes) {
    return node instanceof SequenceNode maps
        ? maps.getValue().stream().flatMap(map -> entries(map, notes).stream()).toList()
        : entries(node, notes);
  }

  private void add(Content content, ConfigSection section, Entry entry) {
    if (isEmpty(entry.value) && !FlagNames.takesEmpty(entry.name())) {
      return;
    }
    String name = section.flag(entry.name());
    OptionSpec option = command.findOption("--" + FlagNames.today(new Flag(name, null)).name());
    if (option == null) {
      if (entry.value.getAnchor() != null) {
        return; // It only names a value that other lines take: "x: &url http://a:1" for "*url".
      }
      throw new InvalidSettings(
          "%s: line %d: there is no setting \"%s\"%s%s"
              .formatted(
                  file,
                  entry.line,
                  entry.key,
                  section.where(),
                  section.suggestion(entry.name(), command)));
    }
    String value = isEmpty(entry.value) ? "" : value(entry);
    Flag flag = FlagNames.today(new Flag(name, value));
    boolean isQuoted = entry.value instanceof ScalarNode scalar && !scalar.isPlain();
    var place = "\"%s\" in line %d".formatted(entry.key, entry.line);
    content.flags.add(new Flag(flag.name(), YamlValues.translate(option, flag.value(), isQuoted)));
    var source = new FlagSource(place, value);
    FlagSource before = content.sources.put(flag.name(), source);
    if (before != null && !before.value().equals(value)) {
      content.notes.add("%s: %s has no effect beside %s".formatted(file, before.place(), place));
    }
    String note = FlagSource.note(option, source);
    if (note != null) {
      content.notes.add(file + ": " + note);
    }
  }

  private String value(Entry entry) {
    return switch (entry.value) {
      case SequenceNode list ->
          list.getValue().stream()
              .filter(item -> !isNull(item))
              .map(item -> scalar(item, entry.key))
              .collect(Collectors.joining(","));
      case Node node -> scalar(node, entry.key);
    };
  }

  private static boolean isEmpty(Node node) {
    return switch (node) {
      case SequenceNode list -> list.getValue().stream().allMatch(ConfigFile::isNull);
      case MappingNode map -> map.getValue().isEmpty();
      case ScalarNode scalar -> isNull(scalar) || scalar.getValue().isEmpty();
      default -> isNull(node);
    };
  }

  private static boolean isNull(Node node) {
    return node.getTag().equals(Tag.NULL);
  }

  private MappingNode map(Node node, String key) {
    if (node instanceof MappingNode map) {
      return map;
    }
    throw new InvalidSettings(
        "%s: line %d: %s is not a map, that is, lines of \"key: value\"%s"
            .formatted(
                file,
                node.getStartMark().getLine() + 1,
                key,
                node instanceof ScalarNode scalar ? overlooked(scalar.getValue()) : ""));
  }

  private String scalar(Node node, String key) {
    if (node instanceof ScalarNode scalar) {
      return scalar.getValue();
    }
    throw new InvalidSettings(
        "%s: line %d: %s is not a single value"
            .formatted(file, node.getStartMark().getLine() + 1, key));
  }
}
