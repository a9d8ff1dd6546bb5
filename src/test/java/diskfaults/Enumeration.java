package diskfaults;

import static org.assertj.core.api.Assertions.assertThat;

import actors.ChildJvm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import process.fixture.Folders;
import sampo.storage.NativeLibrary;

/// Runs [Trials] in a child JVM, and in another one if that crashes. The child prints the number of
/// a trial before it, and its outcome after it.
final class Enumeration {

  private static final String BEGIN = "trial ";
  private static final String END = "outcome ";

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

  /// The kinds of trials.
  enum Kind {
    DATABASES_ONCE,
    DATABASES_FOR_GOOD,
    MEMBER_ONCE,
    MEMBER_FOR_GOOD,
    INSTALLATION_ONCE,
    INSTALLATION_FOR_GOOD,
    STOPPED_QUIET,
    STOPPED_BUSY,
    RUNNING_QUIET,
    RUNNING_BUSY,
    STOPPED_PEER,
    RUNNING_PEER,
    RESTORED,
    RESTORED_AND_USED;

    Trials in(Path directory, boolean isNative) throws Exception {
      return switch (this) {
        case DATABASES_ONCE, DATABASES_FOR_GOOD ->
            new DatabaseCalls(directory, isNative, this == DATABASES_FOR_GOOD);
        case MEMBER_ONCE, MEMBER_FOR_GOOD -> new MemberCalls(directory, this == MEMBER_FOR_GOOD);
        case INSTALLATION_ONCE, INSTALLATION_FOR_GOOD ->
            new InstallationCalls(directory, this == INSTALLATION_FOR_GOOD);
        case STOPPED_QUIET, STOPPED_BUSY, RESTORED, RESTORED_AND_USED ->
            new StoppedFiles(directory, this);
        case RUNNING_QUIET, RUNNING_BUSY -> new RunningFiles(directory, this == RUNNING_BUSY);
        case STOPPED_PEER, RUNNING_PEER -> new PeerFiles(directory, this == RUNNING_PEER);
      };
    }

    boolean failsCalls() {
      return compareTo(INSTALLATION_FOR_GOOD) <= 0;
    }
  }

  private final Map<Outcome, List<String>> outcomes = new EnumMap<>(Outcome.class);

  /// The trial that has begun and not ended; -1 for none.
  private int running = -1;

  private Enumeration() {}

  /// Runs trials, and requires that none has a fourth outcome.
  ///
  /// @param step the distance of two trials, unless `-Dfaults.step` names another
  /// @return the faults that had each outcome
  static Map<Outcome, List<String>> run(Kind kind, boolean isNative, int step)
      throws IOException, InterruptedException {
    var all = new Enumeration();
    Path directory = Folders.createInMemory("diskfaults-").toRealPath();
    try {
      var variables =
          kind.failsCalls() ? FailingCalls.compile(directory) : Map.<String, String>of();
      String distance = System.getProperty("faults.step", "" + step);
      for (int from = Integer.getInteger("faults.from", 0); ; from = all.running) {
        String[] words = {
          kind.name(), "" + isNative, "" + directory, "" + from, distance, "" + (all.running >= 0)
        };
        var child = ChildJvm.of(Enumeration.class, words).redirectErrorStream(true);
        child.environment().putAll(variables);
        if (all.follow(child.start())) {
          break;
        }
      }
    } finally {
      Folders.delete(directory);
    }
    all.outcomes.forEach(
        (outcome, faults) ->
            IO.println(
                "%s %s: %d %s"
                    .formatted(kind, isNative ? "native" : "Java", faults.size(), outcome)));
    assertThat(all.outcomes.getOrDefault(Outcome.FOURTH, List.of())).isEmpty();
    return all.outcomes;
  }

  /// @return false if the child has crashed during a trial
  private boolean follow(Process child) throws IOException, InterruptedException {
    var other = new ArrayList<String>();
    int resumed = running;
    try (var lines = child.inputReader()) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (Boolean.getBoolean("faults.verbose")) {
          IO.println(line);
        }
        if (line.startsWith(BEGIN)) {
          running = Integer.parseInt(line.substring(BEGIN.length()));
          other.clear();
        } else if (line.startsWith(END)) {
          String[] words = line.split(" ", 3);
          outcomes.computeIfAbsent(Outcome.valueOf(words[1]), _ -> new ArrayList<>()).add(words[2]);
          running = -1;
        } else {
          other.add(line);
        }
      }
      boolean hasEnded = child.waitFor() == 0;
      assertThat(hasEnded || (running >= 0 && running != resumed)).as("%s", other).isTrue();
      return hasEnded;
    } finally {
      child.destroyForcibly();
    }
  }

  /// @param arguments the kind, whether LevelDB is native, the directory, the first trial, the
  ///   step, and whether the first trial has crashed before
  public static void main(String[] arguments) throws Exception {
    boolean isNative = Boolean.parseBoolean(arguments[1]);
    Path directory = Path.of(arguments[2]);
    SETTINGS.forEach(System::setProperty);
    System.setProperty("sampo.store.native", arguments[1]);
    assertThat(NativeLibrary.load(directory.resolve("native"))).isTrue();
    try {
      Trials trials = Kind.valueOf(arguments[0]).in(directory, isNative);
      int number = Integer.parseInt(arguments[3]);
      for (boolean hasCrashed = Boolean.parseBoolean(arguments[5]);
          run(trials, number, hasCrashed);
          hasCrashed = false) {
        number += Integer.parseInt(arguments[4]);
      }
      Runtime.getRuntime().halt(0);
    } catch (Exception | Error failure) {
      failure.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
  }

  /// @return whether to go on
  private static boolean run(Trials trials, int number, boolean hasCrashed) {
    IO.println(BEGIN + number);
    Trials.Result result;
    try {
      result = hasCrashed ? trials.afterCrash() : trials.run(number);
    } catch (Exception | AssertionError fourth) {
      fourth.printStackTrace(System.out);
      result = new Trials.Result(Outcome.FOURTH, fourth.toString());
    }
    if (result != null) {
      String text = "#%d %s: %s".formatted(number, trials.fault(), result.detail());
      IO.println(END + result.outcome() + " " + text.replaceAll("\\s+", " "));
    }
    // Without a fault, each later trial would fail alike.
    return result != null && !trials.fault().isEmpty();
  }
}
