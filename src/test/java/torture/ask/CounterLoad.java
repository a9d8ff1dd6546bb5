package torture.ask;

import static torture.ask.Application.get;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import sampo.client.ClientException;

/// All applications increment one counter, each with two threads, whose calls may share a write.
final class CounterLoad implements Workload {

  private final String key;
  private final Queue<Long> numbers = new ConcurrentLinkedQueue<>();
  private final AtomicLong unknown = new AtomicLong();

  /// @param key nobody has written it before
  CounterLoad(String key) {
    this.key = key;
  }

  @Override
  public Map<String, Step> steps(Application application) {
    Step increment =
        _ -> {
          try {
            numbers.add(get(application.client().counter(key).increment()));
          } catch (ExecutionException failure) {
            unknown.addAndGet(failure.getCause() instanceof ClientException.OutcomeUnknown ? 1 : 0);
            throw failure;
          }
        };
    return Map.of("increments 0", increment, "increments 1", increment);
  }

  @Override
  public void check(Application reader, Consumer<String> violations)
      throws InterruptedException, ExecutionException {
    check(numbers, unknown.get(), get(reader.client().counter(key).get()), violations);
  }

  /// @param numbers the results of the successful increments
  /// @param unknown the number of increments with an unknown outcome; no other failure has an
  ///   effect
  static void check(
      Collection<Long> numbers, long unknown, long stored, Consumer<String> violations) {
    List<Long> distinct = numbers.stream().distinct().sorted().toList();
    if (distinct.size() < numbers.size() || (!distinct.isEmpty() && distinct.getLast() > stored)) {
      violations.accept("an increment is lost: callers got %s of %d".formatted(numbers, stored));
    } else if (stored > numbers.size() + unknown) {
      violations.accept(
          "an increment was applied twice: %d succeeded, %d may have, and the counter has %d"
              .formatted(numbers.size(), unknown, stored));
    }
  }
}
