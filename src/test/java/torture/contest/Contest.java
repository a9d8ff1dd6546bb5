package torture.contest;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;

/// The loads that both libraries get. It prints the microseconds until its first response, and then
/// one number for each line of its input:
///
/// | line | load | number |
/// |---|---|---|
/// | `warm CALLERS PUTS` | this many puts | the puts |
/// | `put CALLERS MILLIS` | puts for this time | the puts |
/// | `lock CONTENDERS MILLIS` | one lock, which each holder releases at once | handovers a second |
final class Contest {

  static final Duration TTL = Duration.ofSeconds(30);

  /// One client of a library. All methods block.
  interface Library {
    void put(String key, byte[] value) throws Exception;

    /// Runs an action while it holds the lock, with the lease of this client.
    void locked(String name, Runnable action) throws Exception;
  }

  interface Connector {
    Library connect() throws Exception;
  }

  private interface Step {
    void run(int worker) throws Exception;
  }

  private final byte[] value = new byte[256];
  private final Connector connector;
  private final List<Library> clients = new ArrayList<>();
  private final ExecutorService workers = Executors.newCachedThreadPool();

  private Contest(Connector connector) {
    this.connector = connector;
  }

  /// Ends the process at the end of the input, and after any failure.
  static void run(long mainBeganNanos, Connector connector) {
    try {
      new Contest(connector).serve(mainBeganNanos);
    } catch (Throwable failure) {
      failure.printStackTrace();
      System.exit(1);
    }
    System.exit(0);
  }

  private void serve(long mainBeganNanos) throws Exception {
    clients.add(connector.connect());
    clients.get(0).put("first", value);
    System.out.println((System.nanoTime() - mainBeganNanos) / 1000);
    var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      String[] words = line.split(" ", -1);
      int count = Integer.parseInt(words[1]);
      long size = Long.parseLong(words[2]);
      var left = new AtomicLong(size);
      System.out.println(
          switch (words[0]) {
            case "warm" -> puts(count, () -> left.getAndDecrement() > 0);
            case "put" -> puts(count, during(size));
            case "lock" -> handovers(count, size);
            default -> throw new IllegalArgumentException(line);
          });
    }
  }

  private double puts(int callers, BooleanSupplier goesOn) throws Exception {
    return repeat(callers, goesOn, worker -> clients.get(0).put("key/" + worker, value));
  }

  /// Each contender has its own client. A turn that follows one of the same contender is no
  /// handover.
  private double handovers(int contenders, long millis) throws Exception {
    while (clients.size() < contenders) {
      clients.add(connector.connect());
      clients.get(clients.size() - 1).locked("lock", () -> {});
    }
    var holder = new AtomicInteger(-1);
    var handovers = new AtomicLong();
    long began = System.nanoTime();
    IntConsumer turn = worker -> handovers.addAndGet(holder.getAndSet(worker) == worker ? 0 : 1);
    repeat(
        contenders,
        during(millis),
        worker -> clients.get(worker).locked("lock", () -> turn.accept(worker)));
    return handovers.get() * 1e9 / (System.nanoTime() - began);
  }

  private static BooleanSupplier during(long millis) {
    long end = System.nanoTime() + millis * 1_000_000;
    return () -> System.nanoTime() - end < 0;
  }

  /// @return the number of steps
  private long repeat(int threads, BooleanSupplier goesOn, Step step) throws Exception {
    var loops = new ArrayList<Callable<Long>>();
    for (int i = 0; i < threads; i++) {
      int worker = i;
      loops.add(() -> {
        long steps = 0;
        for (; goesOn.getAsBoolean(); steps++) {
          step.run(worker);
        }
        return steps;
      });
    }
    long steps = 0;
    for (Future<Long> loop : workers.invokeAll(loops)) {
      steps += loop.get();
    }
    return steps;
  }
}
