package sampo.config.flags;

import com.google.common.collect.Sets;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/// The flags for protection or for data that a configuration file asks for anywhere, also where it
/// does not count: in a further document, or in a section that a repetition or a merge replaces.
final class AskedFlags {

  private final Map<String, Integer> lines = new TreeMap<>();

  /// Aliases may form cycles.
  private final Map<ConfigSection, Set<Node>> seen = new EnumMap<>(ConfigSection.class);

  private AskedFlags() {}

  /// The number of a line that asks for it, for each flag.
  static Map<String, Integer> in(List<Node> documents) {
    var asked = new AskedFlags();
    documents.stream()
        .filter(MappingNode.class::isInstance)
        .forEach(document -> asked.visit(document, ConfigSection.TOP));
    return asked.lines;
  }

  private void visit(Node node, ConfigSection section) {
    if (!seen.computeIfAbsent(section, _ -> Sets.newIdentityHashSet()).add(node)) {
      return;
    }
    if (node instanceof SequenceNode merged) {
      merged.getValue().forEach(map -> visit(map, section));
    } else if (node instanceof MappingNode map) {
      map.getValue().forEach(pair -> visit(pair, section));
    }
  }

  private void visit(NodeTuple pair, ConfigSection section) {
    if (!(pair.getKeyNode() instanceof ScalarNode key)) {
      return;
    }
    String name = key.getValue().toLowerCase(Locale.ROOT);
    ConfigSection inner = key.getTag().equals(Tag.MERGE) ? section : ConfigSection.ofKey(name);
    if (inner != null) {
      visit(pair.getValueNode(), inner);
    } else if (UnreadRequests.FLAGS.contains(section.flag(name)) && asks(pair.getValueNode())) {
      lines.put(section.flag(name), key.getStartMark().getLine() + 1);
    }
  }

  private static boolean asks(Node value) {
    List<Node> items = value instanceof SequenceNode list ? list.getValue() : List.of(value);
    return items.stream()
        .anyMatch(item ->
            item instanceof ScalarNode scalar
                && !item.getTag().equals(Tag.NULL)
                && !scalar.getValue().strip().matches("(?i)|\\*|0|n|no|off|f|false"));
  }
}
