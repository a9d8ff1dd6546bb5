package sampo.config.flags;

import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/// Finds the name that somebody probably meant.
final class Typos {

  /// More wrong letters than this, or than a third of all, make it another word.
  private static final int MAX_TYPOS = 3;

  private Typos() {}

  /// Returns null if no name is similar.
  static @Nullable String similar(String wrong, Collection<String> names) {
    int typos = Math.min(MAX_TYPOS, wrong.length() / 3);
    return names.stream()
        .min(Comparator.comparingInt(known -> distance(known, wrong)))
        .filter(known -> known.startsWith(wrong) || distance(known, wrong) <= typos)
        .orElse(null);
  }

  /// The end of a message that proposes a name; empty for null.
  static String question(@Nullable String name) {
    return name == null ? "" : "; did you mean \"%s\"?".formatted(name);
  }

  /// The number of letters to add, remove or replace (Levenshtein).
  private static int distance(String a, String b) {
    int[] row = new int[b.length() + 1];
    Arrays.setAll(row, i -> i);
    for (int i = 1; i <= a.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j <= b.length(); j++) {
        int changed = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(changed, 1 + Math.min(row[j], row[j - 1]));
      }
    }
    return row[b.length()];
  }
}
