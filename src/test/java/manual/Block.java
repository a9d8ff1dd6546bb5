package manual;

import java.util.List;
import java.util.regex.Pattern;

/// A fenced block of a page.
///
/// @param number counts the blocks for machines in its section, from 1
/// @param introduction the paragraph before it
record Block(String page, String title, int number, String introduction, String text) {

  /// The words that name machines, as a regular expression with one group.
  static final String MACHINES = "(each machine|machines? \\d(?:(?:, | and )\\d)*)";

  private static final Pattern PLACE = Pattern.compile("[Oo]n " + MACHINES + ":$");

  /// The machines that the introduction names; none for the administrator's shell.
  List<Integer> machines() {
    var place = PLACE.matcher(introduction);
    if (!place.find()) {
      return List.of();
    }
    return place.group(1).equals("each machine")
        ? Site.FIRST_MACHINES
        : place.group(1).chars().filter(Character::isDigit).mapToObj(c -> c - '0').toList();
  }

  @Override
  public String toString() {
    return "%s.md, \"%s\", block %d".formatted(page, title, number);
  }
}
