package architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import sampo.util.time.Time;

/// Members and clients read clocks, sleep and set timers only through the [Time] that they receive.
/// The timers of an actor are no exception to list: tests and the simulator already control them.
///
/// The rule does not see the timeouts of blocking calls, such as `Future.get`.
final class TimeRulesTest {

  private static final Path EXCEPTIONS = Path.of("src/test/resources/time-exceptions.txt");

  /// The classes that implement the real time, and the one from which commands receive it.
  private static final Set<String> SOURCES =
      Set.of(
          "sampo.util.time.Time",
          "sampo.util.time.SystemTime",
          "sampo.remoting.SchedulerTime",
          "sampo.cli.process.Invocation");

  private static final Pattern REAL_TIME =
      Pattern.compile(
          """
          java.lang.System.(nanoTime|currentTimeMillis)
          | java.time.\\w+.(now|system|tick)
          | java.util.(Timer\\.|Date.<init>\\(\\))
          | (java|com.google)[\\w.]*\\.(sleep|parkNanos|parkUntil)
          | com.google.common.base.(Stopwatch|Ticker)
          | java.util.concurrent.CompletableFuture.(delayedExecutor|orTimeout|completeOnTimeout)
          | (java.util.concurrent|io.netty|org.apache.pekko)[\\w.]*\\.schedule([A-Z]|\\()
          | sampo[\\w.]*(Time|WallClock).SYSTEM
          """,
          Pattern.COMMENTS);

  /// The number of direct uses in each outermost class that has some.
  private static Map<String, Integer> uses(JavaClasses classes) {
    var uses = new TreeMap<String, Integer>();
    for (var type : classes) {
      for (var access : type.getAccessesFromSelf()) {
        if (REAL_TIME.matcher(access.getTarget().getFullName()).lookingAt()) {
          uses.merge(type.getName().replaceFirst("\\$.*", ""), 1, Integer::sum);
        }
      }
    }
    return uses;
  }

  /// The numbers are exact, so a use that was removed leaves no room for a new one.
  @Test
  void onlyTheListedExceptionsUseTheRealTime() throws IOException {
    var uses = uses(ImportRulesTest.OURS);
    assertThat(uses.keySet()).containsAll(SOURCES);
    uses.keySet().removeAll(SOURCES);
    var found = uses.entrySet().stream().map(use -> use.getKey() + " " + use.getValue()).toList();
    var listed = Files.readAllLines(EXCEPTIONS).stream().filter(l -> !l.startsWith("#")).toList();
    assertThat(found.stream().filter(use -> !listed.contains(use)))
        .as("for a new use, take a Time instead; for fewer, lower the number in %s", EXCEPTIONS)
        .isEmpty();
    assertThat(listed.stream().filter(use -> !found.contains(use)))
        .as("remove these lines from %s", EXCEPTIONS)
        .isEmpty();
  }

  @Test
  void theRuleFindsClocksAndTimers() {
    assertThat(uses(new ClassFileImporter().importClasses(Planted.class)).values())
        .containsExactly(7);
  }

  private static final class Planted {
    static List<Object> direct(EventLoop loop, CompletableFuture<String> future) {
      LongSupplier reference = System::nanoTime;
      LongSupplier lambda = () -> System.currentTimeMillis() + 1;
      return List.of(
          reference,
          lambda,
          Instant.now(),
          InstantSource.system(),
          Time.SYSTEM,
          loop.schedule(() -> {}, 1, TimeUnit.SECONDS),
          future.orTimeout(1, TimeUnit.SECONDS));
    }

    static List<Object> allowed(Time time, EventLoop loop) {
      return List.of(time.nanoTime(), time.instant(), time.schedule(Duration.ZERO, loop, () -> {}));
    }
  }
}
