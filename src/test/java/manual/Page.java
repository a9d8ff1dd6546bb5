package manual;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.regex.Pattern;

/// A page of `docs/guides`.
record Page(String name) {

  private static final Pattern FENCE = Pattern.compile("( *)```(\\w*)");
  private static final Pattern KUBERNETES = Pattern.compile("\\b(kubectl|helm) ");
  private static final Pattern SHARED_STEP =
      Pattern.compile("]\\(#([\\w-]+)\\) on " + Block.MACHINES);

  /// All blocks of a section, or those with some numbers.
  Recipe section(String title, Integer... numbers) {
    return new Recipe(this, title, List.of(numbers));
  }

  List<Block> blocks() {
    try {
      return blocksOf(Files.readAllLines(Path.of("docs/guides", name + ".md")));
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  /// The blocks for machines: neither those for Kubernetes, nor output, whose language is `text`.
  ///
  /// A step that several recipes share has a section of its own, above them. Its block counts only
  /// where a link to that section is followed by "on each machine" or the like.
  List<Block> blocksOf(List<String> lines) {
    var blocks = new ArrayList<Block>();
    var shared = new HashSet<Block>();
    String title = "";
    String paragraph = "";
    int number = 0;
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      var fence = FENCE.matcher(line);
      var link = SHARED_STEP.matcher(line);
      if (link.find()) {
        var step = firstBelow(link.group(1), blocks);
        shared.add(step);
        blocks.add(new Block(name, title, ++number, "On " + link.group(2) + ":", step.text()));
      } else if (fence.matches()) {
        var text = new StringBuilder();
        while (!lines.get(++i).strip().equals("```")) {
          text.append(lines.get(i).replaceFirst("^" + fence.group(1), "")).append('\n');
        }
        if (!fence.group(2).equals("text") && !KUBERNETES.matcher(text).find()) {
          blocks.add(new Block(name, title, ++number, paragraph.strip(), text.toString()));
        }
        paragraph = "";
      } else if (line.matches("#+ .*")) {
        title = line.replaceFirst("#+ ", "");
        paragraph = "";
        number = 0;
      } else if (!line.isBlank()) {
        paragraph = (i == 0 || lines.get(i - 1).isBlank() ? "" : paragraph + " ") + line.strip();
      }
    }
    blocks.removeAll(shared);
    return blocks;
  }

  private Block firstBelow(String anchor, List<Block> blocks) {
    return blocks.stream()
        .filter(block -> block.title().replace(' ', '-').equalsIgnoreCase(anchor))
        .findFirst()
        .orElseThrow(() -> new AssertionError(name + ".md has no block at #" + anchor));
  }
}
