package diskfaults;

import static java.util.Objects.requireNonNull;
import static java.util.function.Function.identity;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import actors.ChildJvm;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import process.fixture.Folders;
import process.fixture.Member;

/// Runs a [Sample] of trials in a [TrialProcess], and in another one if that crashes. The scenes of
/// a test share the process, because its first member costs as much as many trials.
final class Enumeration implements AutoCloseable {

  /// A trial awaits several steps, each with its own timeout.
  private static final Duration MAX_COMMAND_TIME = Member.TIMEOUT.multipliedBy(5);

  private final Sample sample =
      new Sample(
          Long.getLong("faults.seed", 1),
          Sample.Size.valueOf(
              System.getProperty("faults.sample", "small").toUpperCase(Locale.ROOT)));

  private final Path directory = Folders.createInMemory("diskfaults-").toRealPath();

  /// The lines that the child has printed since the last command.
  private final List<String> log = Collections.synchronizedList(new ArrayList<>());

  private @Nullable Process child;

  private Enumeration() throws IOException {}

  /// Runs trials, and requires that none has a fourth outcome.
  ///
  /// @param scenes either all or none of them fail calls
  /// @return the outcomes of each scene
  static Map<Scene, List<Outcome>> run(Scene... scenes) throws IOException, InterruptedException {
    var outcomes = new EnumMap<Scene, List<Outcome>>(Scene.class);
    try (var enumeration = new Enumeration()) {
      for (Scene scene : scenes) {
        for (boolean isNative : scene.levelDbs()) {
          outcomes
              .computeIfAbsent(scene, _ -> new ArrayList<>())
              .addAll(enumeration.run(scene, isNative));
        }
      }
    }
    return outcomes;
  }

  private List<Outcome> run(Scene scene, boolean isNative)
      throws IOException, InterruptedException {
    String name = scene + (isNative ? " native" : " Java");
    open(scene, isNative);
    var all = Stream.of(require("list").split(",")).map(Fault::parse).toList();
    var responses = new LinkedHashMap<Fault, String>();
    sample.run(
        scene,
        isNative,
        all,
        fault -> {
          String response = ask("run " + fault);
          if (response == null) {
            open(scene, isNative);
            response = require("recover " + fault);
          }
          if (!response.isEmpty()) {
            responses.put(fault, response);
          }
          return !response.isEmpty();
        });
    var outcomes = responses.values().stream().map(Enumeration::outcome).toList();
    var counts = outcomes.stream().collect(groupingBy(identity(), TreeMap::new, counting()));
    IO.println("%s: %d of %d faults, %s".formatted(name, outcomes.size(), all.size(), counts));
    assertThat(responses.entrySet())
        .as("%s with %s", name, sample)
        .isNotEmpty()
        .filteredOn(trial -> outcome(trial.getValue()) == Outcome.FOURTH)
        .isEmpty();
    return outcomes;
  }

  private static Outcome outcome(String response) {
    return Outcome.valueOf(response.split(" ", 2)[0]);
  }

  private void open(Scene scene, boolean isNative) throws IOException, InterruptedException {
    if (child == null) {
      var builder = ChildJvm.of(TrialProcess.class, directory.toString());
      if (scene.failsCalls()) {
        builder.environment().putAll(FailingCalls.compile(directory));
      }
      child = builder.redirectErrorStream(true).start();
    }
    var _ = require("open " + scene + " " + isNative);
  }

  private String require(String command) throws IOException, InterruptedException {
    String response = ask(command);
    return requireNonNull(response, () -> "%s with %s: %s".formatted(command, sample, log));
  }

  /// @return null if the child has crashed
  private @Nullable String ask(String command) throws IOException, InterruptedException {
    var asked = requireNonNull(child);
    asked.outputWriter().append(command).append('\n').flush();
    log.clear();
    // Only the end of the child interrupts a read from it.
    var response = new FutureTask<@Nullable String>(() -> readResponse(asked, command));
    Thread.startVirtualThread(response);
    try {
      String line = response.get(MAX_COMMAND_TIME.toSeconds(), TimeUnit.SECONDS);
      if (line == null) {
        asked.waitFor();
        child = null;
      }
      return line;
    } catch (ExecutionException | TimeoutException failed) {
      throw new IOException(
          "no response to %s with %s: %s".formatted(command, sample, log), failed);
    }
  }

  /// @return null at the end of the output
  private @Nullable String readResponse(Process asked, String command) throws IOException {
    var lines = asked.inputReader();
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      log.add(line);
      if (Boolean.getBoolean("faults.verbose")) {
        IO.println(command + ": " + line);
      }
      if (line.startsWith(TrialProcess.RESPONSE)) {
        return line.substring(TrialProcess.RESPONSE.length());
      }
    }
    return null;
  }

  @Override
  public void close() {
    if (child != null) {
      child.destroyForcibly().onExit().join();
    }
    Folders.delete(directory);
  }
}
