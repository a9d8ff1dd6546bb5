package sampo.junit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/// The blocks of code in a page of the manual.
final class Examples {

  private Examples() {}

  /// The blocks of one language, in their order.
  static List<String> of(Path page, String language) throws IOException {
    return Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
        .matcher(Files.readString(page))
        .results()
        .map(example -> example.group(1))
        .toList();
  }
}
