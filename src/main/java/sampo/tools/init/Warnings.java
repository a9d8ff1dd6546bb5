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
    texts.add(format.formatted(values));
  }

  List<String> all() {
    return List.copyOf(texts);
  }
}
