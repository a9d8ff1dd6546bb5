package simulation;

import checkers.Property;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// A bug for [MutationTest], as changes of the shipped sources.
///
/// @param fault a description of the bug
/// @param violates the property whose checker must notice the bug
/// @param focus the runs that find the bug
/// @param climate the weather in which few seeds are enough to find the bug
/// @param edits the changes
record Mutation(String fault, Property violates, Focus focus, Climate climate, List<Edit> edits) {

  /// A replacement in a source file.
  ///
  /// @param type the name of the top-level class in the file
  /// @param text the replaced text, which must stand exactly once in the file; white space is
  ///   ignored
  record Edit(String type, String text, String replacement) {

    /// Makes the replacement in the source of the class.
    ///
    /// @throws IllegalStateException if the source does not contain the text exactly once
    String in(String source) {
      var pattern =
          Pattern.compile(
              text.strip()
                  .codePoints()
                  .filter(c -> !Character.isWhitespace(c))
                  .mapToObj(c -> Pattern.quote(Character.toString(c)))
                  .collect(Collectors.joining("\\s*")));
      var found = pattern.matcher(source).results().toList();
      if (found.size() != 1) {
        throw new IllegalStateException(
            "found " + found.size() + " times in " + type + ", not once: " + text);
      }
      var place = found.getFirst();
      return source.substring(0, place.start()) + replacement + source.substring(place.end());
    }
  }

  static Mutation of(
      String fault, Property violates, String type, String text, String replacement) {
    return of(fault, violates, new Edit(type, text, replacement));
  }

  /// A bug that needs several edits.
  static Mutation of(String fault, Property violates, Edit... edits) {
    return new Mutation(fault, violates, Focus.KEYS, Climate.MIXED, List.of(edits));
  }

  /// A member that takes the store of another one does not get a table.
  static Mutation ofSnapshotWithout(String fault, Property violates, String table) {
    return of(
        fault,
        violates,
        "sampo.state.mvcc.BackupStream",
        "reader.read(rows::row)",
        """
        reader.read(
            (key, value) -> {
              byte[] left = RowKey.table("%s");
              int end = java.util.Arrays.mismatch(left, key);
              if (end >= 0 && end < left.length) {
                rows.row(key, value);
              }
            })\
        """
            .formatted(table));
  }

  /// The same bug, searched for in another climate.
  Mutation in(Climate weather) {
    return new Mutation(fault, violates, focus, weather, edits);
  }

  /// The same bug, searched for in other runs.
  Mutation in(Focus runs) {
    return new Mutation(fault, violates, runs, climate, edits);
  }

  @Override
  public String toString() {
    return fault;
  }
}
