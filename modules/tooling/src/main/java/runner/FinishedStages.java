package runner;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// The results of the stages that have run to their end, from which `--continue` goes on.
///
/// A result counts only for the [Inputs] of its stage, the options, the user and the JDK that it
/// was found with. In a release, all files are inputs of every stage. No result is kept if one of
/// its inputs has changed during the run. Results are apart from the logs, so that a run of a
/// single test, in search of a fault, does not delete them.
///
/// Installed programs are not compared: after you upgrade one, run its stage without `--continue`.
final class FinishedStages {

  private final Path checkout;
  private final Path directory;
  private final Options options;
  private final Optional<Digests> atStart;

  FinishedStages(Path checkout, Path directory, Options options) {
    this.checkout = checkout;
    this.directory = directory;
    this.options = options;
    this.atStart = Snapshot.of(checkout).map(Digests::new);
  }

  /// @throws IllegalArgumentException with a message for the user
  void requireContinuable() {
    if (atStart.isEmpty()) {
      throw new IllegalArgumentException(
          "--continue compares the files of a Git repository. Git or the repository is missing, or"
              + " git status lists an unreadable file or another repository: leave it out");
    }
    if (options.isRelease() && !Snapshot.isCommitted(checkout)) {
      throw new IllegalArgumentException(
          "a release is of one commit: commit or remove the changes that git status lists");
    }
  }

  /// Empty if the stage has not finished with today's inputs.
  synchronized Optional<List<Result>> resultsOf(Stage stage) throws IOException {
    var file = atStart.map(digests -> digests.file(stage)).filter(Files::exists);
    return file.isPresent() ? Optional.of(Result.read(file.orElseThrow())) : Optional.empty();
  }

  /// Replaces the results of a stage in one step, and deletes those of other inputs.
  synchronized void keep(Stage stage, List<Result> results) throws IOException {
    var file = atStart.filter(digests -> digests.stillHold(stage)).map(one -> one.file(stage));
    if (file.isEmpty()) {
      return;
    }
    Path next = Files.writeString(Files.createDirectories(directory).resolve("next"), "");
    results.forEach(result -> result.appendTo(next));
    Files.move(next, file.orElseThrow(), StandardCopyOption.ATOMIC_MOVE);
    try (var all = Files.newDirectoryStream(directory, stage + "-*")) {
      for (Path other : all) {
        if (!other.equals(file.orElseThrow())) {
          Files.delete(other);
        }
      }
    }
  }

  /// Deletes the results of a stage unless it has failed, so that a pass does not outlast a later
  /// run that is interrupted or leaves something behind.
  synchronized void forgetPass(Stage stage) throws IOException {
    try (var all = Files.newDirectoryStream(Files.createDirectories(directory), stage + "-*")) {
      for (Path file : all) {
        if (Result.read(file).stream().noneMatch(Result::isFailure)) {
          Files.delete(file);
        }
      }
    }
  }

  /// Names the file of each stage by a digest of all that its results count for.
  private final class Digests {

    private final Snapshot snapshot;
    private final Inputs inputs;
    private final Map<Stage, Path> files = new EnumMap<>(Stage.class);

    Digests(Snapshot snapshot) {
      this.snapshot = snapshot;
      this.inputs = new Inputs(snapshot);
    }

    /// Whether no input of a stage has been written, added or removed since.
    boolean stillHold(Stage stage) {
      return Snapshot.of(checkout)
          .filter(now -> now.equals(snapshot) || new Digests(now).of(stage).equals(of(stage)))
          .isPresent();
    }

    private SortedMap<String, Snapshot.File> of(Stage stage) {
      var read = new TreeMap<>(snapshot.files());
      if (!options.isRelease()) {
        read.keySet().retainAll(Set.copyOf(inputs.of(stage)));
      }
      return read;
    }

    Path file(Stage stage) {
      return files.computeIfAbsent(
          stage, _ -> directory.resolve(stage + "-" + digestOf(of(stage)) + ".tsv"));
    }

    private String digestOf(SortedMap<String, Snapshot.File> read) {
      try {
        var digest = MessageDigest.getInstance("SHA-256");
        digest.update((options.variant() + Environment.variant(System.getenv())).getBytes(UTF_8));
        for (var entry : read.entrySet()) {
          var file = entry.getValue();
          var heading = "\0" + entry.getKey() + "\0" + file.type() + file.content().length() + "\0";
          digest.update(heading.getBytes(UTF_8));
          digest.update(file.content().getBytes(ISO_8859_1));
        }
        return HexFormat.of().formatHex(digest.digest());
      } catch (NoSuchAlgorithmException inEveryJdk) {
        throw new IllegalStateException(inEveryJdk);
      }
    }
  }
}
