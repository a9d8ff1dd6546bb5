package sampo.cli.diagnose;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// The columns that a text takes on a terminal, as `wcwidth` counts them. The JDK has no API for
/// that. The text must have no invisible characters ([sampo.util.text.Characters#visible]).
final class TerminalWidth {

  private static final String ELLIPSIS = "…";

  /// A letter with its combining marks, which a cut must not separate.
  private static final Pattern GRAPHEME = Pattern.compile("\\X");

  /// The first and last characters of the ranges that are wide besides emoji (Unicode Standard
  /// Annex 11): Hangul, kana, ideographs and full-width forms.
  private static final int[] WIDE = {
    0x1100, 0x115f, 0x2329, 0x232a, 0x2e80, 0xa4cf, 0xa960, 0xa97f, 0xac00, 0xd7a3, 0xf900, 0xfaff,
    0xfe10, 0xfe6f, 0xff01, 0xff60, 0xffe0, 0xffe6, 0x16fe0, 0x1b2ff, 0x1f200, 0x1f2ff, 0x20000,
    0x3ffff
  };

  private TerminalWidth() {}

  /// The columns of a text.
  static int of(String text) {
    return text.codePoints().map(TerminalWidth::of).sum();
  }

  private static int of(int character) {
    int type = Character.getType(character);
    boolean endsSyllable =
        (character >= 0x1160 && character <= 0x11ff)
            || (character >= 0xd7b0 && character <= 0xd7ff);
    if (type == Character.NON_SPACING_MARK || type == Character.ENCLOSING_MARK || endsSyllable) {
      return 0;
    }
    if (Character.isEmojiPresentation(character)) {
      return character >= 0x1f1e6 && character <= 0x1f1ff ? 1 : 2; // a flag is two such letters
    }
    for (int i = 0; i < WIDE.length && character >= WIDE[i]; i += 2) {
      if (character <= WIDE[i + 1]) {
        return 2;
      }
    }
    return 1;
  }

  /// The text, or as much of its beginning as fits, with an ellipsis.
  static String head(String text, int columns) {
    if (of(text) <= columns) {
      return text;
    }
    var kept = new StringBuilder();
    for (var next : graphemes(text)) {
      if (of(kept + next) >= columns) {
        break;
      }
      kept.append(next);
    }
    return kept + ELLIPSIS;
  }

  /// The text, or as much of its end as fits, with an ellipsis.
  static String tail(String text, int columns) {
    if (of(text) <= columns) {
      return text;
    }
    var all = graphemes(text);
    var kept = "";
    for (int i = all.size() - 1; i >= 0 && of(all.get(i) + kept) < columns; i--) {
      kept = all.get(i) + kept;
    }
    return ELLIPSIS + kept;
  }

  private static List<String> graphemes(String text) {
    return GRAPHEME.matcher(text).results().map(MatchResult::group).toList();
  }
}
