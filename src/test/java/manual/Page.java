package manual;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// A page of `docs/guides`.
record Page(String name) {

  private static final Pattern FENCE = Pattern.compile("( *)```(\\w*)");
  private static final Pattern KUBERNETES = Pattern.compile("\\b(kubectl|helm) ");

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
  List<Block> blocksOf(List<String> lines) {
    var blocks = new ArrayList<Block>();
    String title = "";
    String paragraph = "";
    int number = 0;
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      var fence = FENCE.matcher(line);
      if (fence.matches()) {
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
    return blocks;
  }
}
