package simulation;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// A bug for [MutationTest], as changes of the shipped sources.
///
/// @param fault a description of the bug
/// @param focus the runs that find the bug
/// @param climate the weather in which few seeds are enough to find the bug
/// @param edits the changes
record Mutation(String fault, Focus focus, Climate climate, List<Edit> edits) {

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

  static Mutation of(String fault, String type, String text, String replacement) {
    return of(fault, new Edit(type, text, replacement));
  }

  /// A bug that needs several edits.
  static Mutation of(String fault, Edit... edits) {
    return new Mutation(fault, Focus.KEYS, Climate.MIXED, List.of(edits));
  }

  /// A member that takes the store of another one does not get a table.
  static Mutation ofSnapshotWithout(String fault, String table) {
    return of(
        fault,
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
    return new Mutation(fault, focus, weather, edits);
  }

  /// The same bug, searched for in runs with leases.
  Mutation ofLeases() {
    return new Mutation(fault, Focus.LEASES, climate, edits);
  }

  /// The same bug, searched for in runs with watches.
  Mutation ofWatches() {
    return new Mutation(fault, Focus.WATCHES, climate, edits);
  }

  /// The same bug, searched for in runs whose clients send their writes again.
  Mutation ofWriters() {
    return new Mutation(fault, Focus.WRITERS, climate, edits);
  }

  /// The same bug, searched for in runs with a heavy client.
  Mutation ofHeavyClients() {
    return new Mutation(fault, Focus.HEAVY, climate, edits);
  }

  /// The same bug, searched for in runs with slow links.
  Mutation ofSites() {
    return new Mutation(fault, Focus.SITES, climate, edits);
  }

  /// The same bug, searched for in runs with lasting faults of links.
  Mutation ofLinks() {
    return new Mutation(fault, Focus.LINKS, climate, edits);
  }

  /// The same bug, searched for in runs with locks.
  Mutation ofLocks() {
    return new Mutation(fault, Focus.LOCKS, climate, edits);
  }

  /// The same bug, searched for in runs that change the members.
  Mutation ofMembers() {
    return new Mutation(fault, Focus.MEMBERS, climate, edits);
  }

  @Override
  public String toString() {
    return fault;
  }
}
