package sampo.destination;

import java.nio.file.Path;

/// Where backups are, as an operator names it. `toString` returns that name.
public sealed interface Location {

  /// A directory of this machine.
  record Directory(Path path) implements Location {
    @Override
    public String toString() {
      return path.toString();
    }
  }

  /// @throws IllegalArgumentException if the text is no location; the message says why
  static Location parse(String text) {
    return new Directory(Path.of(text));
  }

  /// Opens the location, without accessing it yet.
  default Destination open() {
    return switch (this) {
      case Directory(var path) -> new DirectoryDestination(path);
    };
  }
}
