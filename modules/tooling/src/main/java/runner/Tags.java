package runner;

import java.util.Collections;
import java.util.List;
import java.util.Set;

/// Selects JUnit's tests by their tags.
///
/// @param anyOf a test needs one of these tags, unless the list is empty. `a&b` stands for both
/// @param noneOf a test must have none of these
record Tags(List<String> anyOf, List<String> noneOf) {

  /// Both arguments are tags between spaces.
  static Tags of(String anyOf, String noneOf) {
    return new Tags(words(anyOf), words(noneOf));
  }

  private static List<String> words(String tags) {
    return tags.isEmpty() ? List.of() : List.of(tags.split(" "));
  }

  /// Whether a class may have a selected test.
  ///
  /// @param certain tags that all of its tests have
  /// @param possible tags that some of its tests may have
  boolean maySelect(Set<String> certain, Set<String> possible) {
    return Collections.disjoint(noneOf, certain)
        && (anyOf.isEmpty()
            || anyOf.stream().anyMatch(all -> possible.containsAll(List.of(all.split("&")))));
  }

  /// The tag expression of JUnit.
  String expression() {
    String wanted = anyOf.isEmpty() ? "(any()|none())" : "(" + String.join("|", anyOf) + ")";
    return noneOf.isEmpty() ? wanted : wanted + "&!(" + String.join("|", noneOf) + ")";
  }
}
