package runner;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/// The results of the stages that have run to their end, from which `--continue` goes on.
///
/// Results count only for the commit and the options that they were found with. So none are kept if
/// the checkout differs from that commit when the run begins, or when the stage ends. They are
/// apart from the logs, so that a run of a single test, in search of a fault, does not delete them.
final class FinishedStages {

  private final Path checkout;
  private final Path directory;
  private final String variant;
  private final Optional<String> commit;

  /// @param variant the options that change what a stage does
  FinishedStages(Path checkout, Path directory, String variant) {
    this.checkout = checkout;
    this.directory = directory;
    this.variant = UUID.nameUUIDFromBytes(variant.getBytes(UTF_8)).toString();
    this.commit = cleanCommit();
  }

  /// Whether the files of the checkout are those of a commit.
  boolean hasCommit() {
    return commit.isPresent();
  }

  /// Empty if the stage has not finished with this commit and these options.
  Optional<List<Result>> resultsOf(Stage stage) throws IOException {
    return hasCommit() && Files.exists(file(stage))
        ? Optional.of(Result.read(file(stage)))
        : Optional.empty();
  }

  /// Replaces the results of a stage in one step, and deletes those of other commits.
  synchronized void keep(Stage stage, List<Result> results) throws IOException {
    if (!hasCommit() || !commit.equals(cleanCommit())) {
      return;
    }
    try (var files = Files.newDirectoryStream(Files.createDirectories(directory))) {
      for (Path file : files) {
        if (!file.getFileName().toString().startsWith(commit.orElseThrow())) {
          Files.delete(file);
        }
      }
    }
    Path next = Files.createFile(directory.resolve("next"));
    results.forEach(result -> result.appendTo(next));
    Files.move(next, file(stage), StandardCopyOption.ATOMIC_MOVE);
  }

  void forget(Stage stage) throws IOException {
    if (hasCommit()) {
      Files.deleteIfExists(file(stage));
    }
  }

  private Path file(Stage stage) {
    return directory.resolve("%s-%s-%s.tsv".formatted(commit.orElseThrow(), variant, stage));
  }

  private Optional<String> cleanCommit() {
    return git("status", "--porcelain", "--untracked-files=normal")
        .filter(String::isEmpty)
        .flatMap(_ -> git("rev-parse", "HEAD"));
  }

  /// Empty if the command fails, as it does without Git or a repository.
  private Optional<String> git(String... arguments) {
    var words = Stream.concat(Stream.of("git", "--no-optional-locks"), Stream.of(arguments));
    var command = new ProcessBuilder(words.toList()).directory(checkout.toFile());
    try {
      var process = Children.start(command.redirectError(Redirect.DISCARD));
      String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
      return Optional.of(output).filter(_ -> process.onExit().join().exitValue() == 0);
    } catch (IOException notInstalled) {
      return Optional.empty();
    }
  }
}
