package diskfaults;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import sampo.storage.NativeLibrary;

/// The child JVM of an [Enumeration]. It reads commands, one a line, and responds to each:
///
/// - `open SCENE NATIVE` prepares the [Trials] of a scene, with one of the LevelDBs.
/// - `list` responds with their faults.
/// - `run FAULT` responds with the outcome and its detail, or with nothing if the fault has not
///   occurred. `recover FAULT` does so for a trial during which the previous process has crashed.
final class TrialProcess {

  /// The beginning of the line with a response. Other lines are logs.
  static final String RESPONSE = "response: ";

  /// Small files, so that a few writes fill volumes and compact the log.
  private static final Map<String, String> SETTINGS =
      Map.of(
          "sampo.actor-system.persistence.journal.leveldb.volume-bytes", "8KiB",
          "sampo.journal.index-interval", "4KiB",
          "sampo.journal.keep-bytes", "16KiB",
          "sampo.journal.tail-bytes", "4KiB",
          "sampo.journal.snapshot-bytes", "16KiB",
          "sampo.raft.store-sync-bytes", "16KiB",
          "sampo.raft.log-memory", "4KiB",
          "sampo.store.checkpoint-revisions", "10",
          "sampo.journal.disk-reserve", "32MiB");

  private static final String FILE_CHECKS = "sampo.integrity.file-check-interval";

  private final Path directory;
  private @Nullable Trials trials;

  private TrialProcess(Path directory) {
    this.directory = directory;
  }

  /// @param arguments the directory
  public static void main(String[] arguments) {
    try {
      var process = new TrialProcess(Path.of(arguments[0]));
      SETTINGS.forEach(System::setProperty);
      assertThat(NativeLibrary.load(process.directory.resolve("native"))).isTrue();
      for (String line = IO.readln(); line != null; line = IO.readln()) {
        String[] words = line.split(" ", 2);
        IO.println(RESPONSE + process.respond(words).replaceAll("\\s+", " "));
      }
    } catch (Exception | Error failure) {
      failure.printStackTrace();
    }
    Runtime.getRuntime().halt(1);
  }

  private String respond(String[] words) throws Exception {
    return switch (words[0]) {
      case "open" -> open(words[1].split(" ", 2));
      case "list" ->
          String.join(",", requireNonNull(trials).faults().stream().map(Fault::toString).toList());
      default -> run(requireNonNull(trials), Fault.parse(words[1]), words[0].equals("recover"));
    };
  }

  private String open(String[] words) throws Exception {
    if (trials != null) {
      trials.close();
    }
    var scene = Scene.valueOf(words[0]);
    System.setProperty("sampo.store.native", words[1]);
    System.clearProperty(FILE_CHECKS);
    if (scene.damagesRunningMembers()) {
      System.setProperty(FILE_CHECKS, "20ms");
    }
    ConfigFactory.invalidateCaches();
    Path own = Files.createDirectories(directory.resolve(String.join("-", words)));
    trials = scene.in(own, Boolean.parseBoolean(words[1]));
    return "";
  }

  private static String run(Trials trials, Fault fault, boolean hasCrashed) {
    try {
      var result = hasCrashed ? trials.afterCrash(fault) : trials.run(fault);
      return result == null ? "" : result.outcome() + " " + result.detail();
    } catch (Exception | AssertionError fourth) {
      fourth.printStackTrace(System.out);
      return Outcome.FOURTH + " " + fourth;
    }
  }
}
