package sampo.tools.init;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The warnings of one run, in their order. One that applies to several machines is said once.
final class Warnings {

  private final Set<String> texts = new LinkedHashSet<>();

  @SuppressWarnings("AnnotateFormatMethod")
  void add(String format, @Nullable Object... values) {
    texts.add("Warning: " + format.formatted(values));
  }

  /// Tells of a choice that works for most users, and for which a release has printed no warning.
  void note(String text) {
    texts.add("Note: " + text);
  }

  /// Each line with its label.
  List<String> all() {
    return List.copyOf(texts);
  }
}
