package runner;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The files of a checkout that no `.gitignore` names, committed or not, at one moment.
///
/// @param files by their paths from the root of the checkout
record Snapshot(SortedMap<String, File> files) {

  /// A larger file, such as a heap dump, is known only by its size and the time of its last change.
  private static final long MAX_READ_BYTES = 16 << 20;

  /// @param content a character for each byte; of a link, its target
  /// @param modified shows a change that has been undone
  record File(Type type, String content, FileTime modified) {}

  enum Type {
    PLAIN,
    EXECUTABLE,
    LINK
  }

  /// Empty without Git or a repository, and if a file cannot be read.
  static Optional<Snapshot> of(Path checkout) {
    return git(
            checkout,
            "ls-files",
            "-z",
            "--cached",
            "--others",
            "--exclude-per-directory=.gitignore")
        .flatMap(paths -> read(checkout, paths.split("\0")));
  }

  private static Optional<Snapshot> read(Path checkout, String[] paths) {
    var files = new TreeMap<String, File>();
    try {
      for (String path : paths) {
        Path file = checkout.resolve(path);
        if (!Files.notExists(file, LinkOption.NOFOLLOW_LINKS)) {
          files.put(path, read(file));
        }
      }
    } catch (IOException unreadable) {
      return Optional.empty();
    }
    return Optional.of(new Snapshot(files));
  }

  private static File read(Path file) throws IOException {
    var modified = Files.getLastModifiedTime(file, LinkOption.NOFOLLOW_LINKS);
    if (Files.isSymbolicLink(file)) {
      return new File(Type.LINK, Files.readSymbolicLink(file).toString(), modified);
    }
    var type = Files.isExecutable(file) ? Type.EXECUTABLE : Type.PLAIN;
    long size = Files.size(file);
    return new File(
        type,
        size > MAX_READ_BYTES ? size + " " + modified : Files.readString(file, ISO_8859_1),
        modified);
  }

  /// Whether the files of a checkout are those of a commit.
  static boolean isCommitted(Path checkout) {
    return git(checkout, "status", "--porcelain", "--untracked-files=normal")
        .filter(String::isEmpty)
        .isPresent();
  }

  /// Empty if the command fails.
  private static Optional<String> git(Path checkout, String... arguments) {
    var words = Stream.concat(Stream.of("git", "--no-optional-locks"), Stream.of(arguments));
    var command = new ProcessBuilder(words.toList()).directory(checkout.toFile());
    try {
      var process = Children.start(command.redirectError(Redirect.DISCARD));
      String output = new String(process.getInputStream().readAllBytes(), UTF_8);
      return Optional.of(output).filter(_ -> process.onExit().join().exitValue() == 0);
    } catch (IOException notInstalled) {
      return Optional.empty();
    }
  }
}
