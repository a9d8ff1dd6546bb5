package simulation;

import checkers.Property;
import checkers.Violation;
import com.google.protobuf.ByteString;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

/// The life of a cluster under one seed: its bootstrap, and some episodes. In each episode,
///
/// 1. up to three [LifeEvent]s happen, each before the cluster has recovered from the last one;
/// 2. pauses and partitions end, and [LifeOperator] follows the advice until all members serve.
///
/// A [LifeClient] writes, reads and watches all the time, and [LifeChecker] observes every response
/// and every decision.
///
/// The rules of the startup are the shipped code. Their surroundings are modelled, and a model must
/// change with its original:
///
/// - `LifeStartup` with `MemberStartup`, `PeerSurvey` and `LocalMachine`
/// - `LifeHost` with `SampoNode` and `DirectoryOwner`
/// - `LifeMember` with the wiring of the actors, `ForcedCluster`, and the transfer of a store
/// - `LifeShell` with the systemd unit, and `LifeDoctor` with the members' reports
/// - `LifeLocation` with the files in `--backup-dir`, and the choice among them
///
/// A printed command may give writes up, so a passing life does not show that the command was the
/// best way out. Lives have no leases, checkers of Raft, older releases, StatefulSets, changed
/// addresses, wrong clocks, corrupt files or restores to a time, and too few elections to fill a
/// `Lineage`.
final class Life implements Run {

  static final long SECOND = 1_000_000_000;

  /// The key of the MDC with which `logback-test.xml` drops the log of this thread.
  private static final String QUIET = "quiet";

  static {
    // The MDC has no effect while another thread initializes the logging.
    var _ = LoggerFactory.getILoggerFactory();
  }

  final EventQueue queue = new EventQueue();
  final Tally tally = new Tally();
  final BehaviorPool behaviors;
  final RandomGenerator random;
  private final Climate climate;
  private final long seed;
  private final boolean messages;
  private final Trace trace = new Trace(false);
  private final Map<ByteString, LifeWrite> writes = new HashMap<>();
  private @Nullable Violation violation;
  private long numbers;

  Life(BehaviorPool behaviors, Climate climate, long seed, boolean messages) {
    this.behaviors = behaviors;
    this.climate = climate;
    this.seed = seed;
    this.messages = messages;
    this.random = Chance.of(seed).faults();
  }

  @Override
  public Report run() {
    try (var _ = MDC.putCloseable(QUIET, "true")) {
      live();
      return report(null);
    } catch (Violation | RuntimeException thrown) {
      return report(Violation.of(thrown));
    }
  }

  private void live() {
    var cluster = Installation.first(this);
    var events = new LifeEvents(cluster);
    var operator = new LifeOperator(cluster);
    events.bootstrap();
    operator.settle();
    for (int episodes = random.nextInt(2, 5); episodes > 0; episodes--) {
      for (int left = pick(List.of(1, 1, 2, 3)); left > 0; left--) {
        events.run(pick(List.of(LifeEvent.values())));
        runFor(random.nextLong(4 * SECOND));
      }
      operator.settle();
    }
  }

  private Report report(@Nullable Violation found) {
    return new Report(
        Focus.LIVES,
        climate,
        seed,
        found,
        tally,
        queue.now(),
        () -> trace + "\n" + (found == null ? "" : found.getMessage() + "\n"));
  }

  void runFor(long nanos) {
    queue.runUntil(queue.now() + nanos);
    if (violation != null) {
      throw violation;
    }
  }

  /// @return whether the condition has become true in time
  boolean await(int seconds, BooleanSupplier condition) {
    for (int step = 0; step < 5 * seconds && !condition.getAsBoolean(); step++) {
      runFor(SECOND / 5);
    }
    return condition.getAsBoolean();
  }

  /// Ends the run soon. An exception could be caught by the shipped code.
  void fail(Property property, String what) {
    if (violation == null) {
      violation = property.violation(what);
      note(violation.getMessage());
    }
  }

  void note(String what) {
    trace.note(queue.now(), what);
  }

  /// Notes a line that only `--trace` shows.
  void detail(Supplier<String> what) {
    if (messages) {
      note("    " + what.get());
    }
  }

  void count(Object subject, String what) {
    tally.add(what);
    note(subject + ": " + what);
  }

  /// The wall clock of all machines.
  long millis() {
    return 1_000_000 + queue.now() / 1_000_000;
  }

  /// The write of a value. The first store that applies it gives it its place.
  LifeWrite applied(ByteString value, LifeWrite last) {
    return writes.computeIfAbsent(
        value, _ -> new LifeWrite(last, Long.parseLong(value.toStringUtf8())));
  }

  /// Forgets a write that is lost with its history, so that another history may apply its request.
  void forget(ByteString value) {
    writes.remove(value);
  }

  /// The write of a value that some store has applied.
  LifeWrite writeOf(ByteString value) {
    return Objects.requireNonNull(writes.get(value));
  }

  long nextNumber() {
    return ++numbers;
  }

  boolean oneIn(int times) {
    return random.nextInt(times) == 0;
  }

  <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
