package manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;

/// The life of one cluster: its installation, and then some procedures. The seed chooses the waits
/// of the operator. They depend only on it and on the name of the procedure.
final class Life {

  private final long seed;
  private final Trace trace;

  Life(String name, long seed) throws IOException {
    this.seed = seed;
    Path directory = Path.of("target/manual", name).toAbsolutePath();
    try (var earlier = Files.newDirectoryStream(Files.createDirectories(directory))) {
      for (Path file : earlier) {
        Files.delete(file);
      }
    }
    trace = new Trace(directory);
  }

  void run(List<Procedure> procedures) throws IOException {
    trace.note(Trace.COMMANDS, "seed " + seed + ": " + procedures);
    var ledger = new Ledger();
    try (var machines = new Machines(trace);
        var writer = new Writer(machines, ledger)) {
      run(Installation.FIRST_DAY, machines, ledger, writer);
      procedures.forEach(procedure -> run(procedure, machines, ledger, writer));
    }
  }

  private void run(Procedure procedure, Machines machines, Ledger ledger, Writer writer) {
    trace.note(Trace.COMMANDS, "======== " + procedure);
    long began = System.nanoTime();
    var random = new Random(new Random(seed).nextLong() ^ procedure.name().hashCode());
    try (var operator = new Operator(machines, random)) {
      var site = new Site(machines, ledger, writer, operator);
      procedure.steps().accept(site);
      site.check();
      assertThat(operator.followed())
          .as("the blocks that it has run")
          .containsExactlyInAnyOrderElementsOf(Set.copyOf(procedure.blocks()));
    } catch (AssertionError | RuntimeException failure) {
      trace.note(Trace.COMMANDS, "======== failed: " + failure);
      throw new AssertionError(
          "%s fails with seed %d; the commands and the journals are in %s%n%s"
              .formatted(procedure, seed, trace.directory(), failure.getMessage()),
          failure);
    }
    long seconds = Duration.ofNanos(System.nanoTime() - began).toSeconds();
    trace.note(Trace.COMMANDS, "======== %s has passed in %d s".formatted(procedure, seconds));
  }
}
