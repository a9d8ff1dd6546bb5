package sampo.pekko.plugin;

import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import sampo.util.threads.Failures;

/// Runs the calls for one persistence id one after the other.
///
/// An entity does not wait for its deletions, and may restart during a write. Without this order,
/// its next write or its next recovery could overtake them.
public final class CallOrder {

  /// The end of the last call for each id that has calls in progress. These futures never fail.
  private final Map<String, CompletableFuture<Void>> last = new ConcurrentHashMap<>();

  private final Executor executor;

  /// @param executor starts the calls that have waited, so that a long queue needs no deep stack
  public CallOrder(Executor executor) {
    this.executor = executor;
  }

  /// Starts a call when all earlier ones for this id have ended.
  ///
  /// @return fails with the call's own exception, without a `CompletionException` around it
  public <T> CompletionStage<T> submit(String persistenceId, Supplier<CompletionStage<T>> call) {
    var ended = new CompletableFuture<Void>();
    var earlier = last.put(persistenceId, ended);
    var started =
        earlier == null
            ? attempt(call::get)
            : earlier.thenComposeAsync(none -> call.get(), executor);
    var result = new CompletableFuture<T>();
    started.whenComplete((value, failure) -> {
      last.remove(persistenceId, ended);
      ended.complete(null);
      if (failure == null) {
        result.complete(value);
      } else {
        result.completeExceptionally(Failures.cause(failure));
      }
    });
    return result;
  }

  /// The stage of a call, or a failed one if the call throws. Serializers throw checked exceptions.
  public static <T> CompletionStage<T> attempt(Callable<CompletionStage<T>> call) {
    try {
      return call.call();
    } catch (Exception failure) {
      return CompletableFuture.failedFuture(failure);
    }
  }

  /// Completes when all calls that have been submitted so far have ended.
  public CompletionStage<Void> whenIdle() {
    return CompletableFuture.allOf(last.values().toArray(CompletableFuture<?>[]::new));
  }
}
