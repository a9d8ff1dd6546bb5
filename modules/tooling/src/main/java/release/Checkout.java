package release;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// A working tree of Git, and the commands that run in it.
///
/// @param root an absolute path
record Checkout(Path root) {

  /// Returns the output of a Git command that must succeed.
  String git(String... arguments) throws IOException {
    return output(Stream.concat(Stream.of("git"), Stream.of(arguments)).toArray(String[]::new));
  }

  /// Returns the standard output of a command that must succeed. The user sees its errors.
  String output(String... words) throws IOException {
    Process process = command(words).redirectError(Redirect.INHERIT).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8).stripTrailing();
    if (!isSuccessful(process)) {
      throw new Failure("%s has failed in %s%n%s", String.join(" ", words), root, output);
    }
    return output;
  }

  /// Runs a command that must succeed, and appends all of its output to a log.
  void run(Path log, String... words) throws IOException {
    var logged = command(words).redirectErrorStream(true);
    if (!isSuccessful(logged.redirectOutput(Redirect.appendTo(log.toFile())).start())) {
      throw new Failure("%s has failed: see %s", String.join(" ", words), log);
    }
  }

  /// Runs a command whose output the user sees, and returns whether it has succeeded.
  boolean passes(String... words) throws IOException {
    return isSuccessful(command(words).inheritIO().start());
  }

  /// Runs a command for its exit code alone.
  boolean passesQuietly(String... words) throws IOException {
    var quiet = command(words).redirectErrorStream(true).redirectOutput(Redirect.DISCARD);
    return isSuccessful(quiet.start());
  }

  /// Commits the changes of all tracked files, and returns the commit.
  String commit(String subject, String body) throws IOException {
    git("commit", "--quiet", "--all", "--message=" + subject, "--message=" + body);
    return git("rev-parse", "HEAD");
  }

  /// Creates another working tree of this repository, which has only the files of a commit.
  Checkout addWorktree(Path directory, String commit) throws IOException {
    // Git may still list the directory for an earlier run, which only --force overrides.
    git("worktree", "add", "--quiet", "--force", "--detach", directory.toString(), commit);
    return new Checkout(directory);
  }

  private ProcessBuilder command(String... words) {
    return new ProcessBuilder(List.of(words)).directory(root.toFile());
  }

  private static boolean isSuccessful(Process process) {
    return process.onExit().join().exitValue() == 0;
  }
}
