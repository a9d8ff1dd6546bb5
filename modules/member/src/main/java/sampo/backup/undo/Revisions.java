package sampo.backup.undo;

import java.util.regex.Pattern;

/// The revisions of one line of `sampo history`, both included, that an undo takes back.
public record Revisions(long first, long last) {

  private static final Pattern FORM = Pattern.compile("([1-9]\\d{0,17})(?:-([1-9]\\d{0,17}))?");

  /// How a key was written from the first of the revisions on.
  public enum Writes {
    /// The revisions have not written the key.
    NOT_BY_THEM,
    ONLY_BY_THEM,
    /// They have written the key, and so has a later revision.
    ALSO_LATER
  }

  /// Parses `424` or `402-423`.
  ///
  /// @throws IllegalArgumentException with a message for the user
  public static Revisions parse(String text) {
    var form = FORM.matcher(text.strip());
    if (form.matches()) {
      long first = Long.parseLong(form.group(1));
      long last = form.group(2) == null ? first : Long.parseLong(form.group(2));
      if (1 < first && first <= last) {
        return new Revisions(first, last);
      }
    }
    throw new IllegalArgumentException(
        "\"%s\" is not a revision (424) or revisions (402-423) that \"sampo history\" lists"
            .formatted(text));
  }

  /// The revision whose state the keys get back.
  public long before() {
    return first - 1;
  }

  @Override
  public String toString() {
    return first == last ? Long.toString(first) : first + "-" + last;
  }
}
