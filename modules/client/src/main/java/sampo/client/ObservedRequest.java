package sampo.client;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.client.transport.MemberConnection;
import sampo.util.time.Time;

/// The observation of one request by the observers of a client. An observer that fails does not
/// affect the request.
final class ObservedRequest {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.client");

  private final String operation;
  private final CompletableFuture<List<Consumer<RequestObserver.Ended>>> observers;
  private final Time time;
  private final long begun;
  private final AtomicInteger attempts = new AtomicInteger();
  private volatile @Nullable MemberConnection member;

  private ObservedRequest(
      String operation,
      CompletableFuture<List<Consumer<RequestObserver.Ended>>> observers,
      Time time) {
    this.time = time;
    this.begun = time.nanoTime();
    this.operation = operation;
    this.observers = observers;
  }

  /// A request of the application, on its thread.
  static ObservedRequest ofApplication(
      String operation, List<RequestObserver> observers, Time time) {
    return new ObservedRequest(
        operation, CompletableFuture.completedFuture(started(operation, observers)), time);
  }

  /// A request of the client itself, which does not wait for its observers.
  ///
  /// @param callbacks runs the observers
  static ObservedRequest ofClient(
      String operation, List<RequestObserver> observers, Time time, Executor callbacks) {
    return new ObservedRequest(
        operation,
        observers.isEmpty()
            ? CompletableFuture.completedFuture(List.of())
            : CompletableFuture.supplyAsync(() -> started(operation, observers), callbacks),
        time);
  }

  private static List<Consumer<RequestObserver.Ended>> started(
      String operation, List<RequestObserver> observers) {
    return observers.stream()
        .<Consumer<RequestObserver.Ended>>mapMulti(
            (observer, started) -> start(operation, observer, started))
        .toList();
  }

  private static void start(
      String operation,
      RequestObserver observer,
      Consumer<Consumer<RequestObserver.Ended>> started) {
    try {
      started.accept(observer.started(operation));
    } catch (RuntimeException failed) {
      warn(failed);
    }
  }

  private static void warn(RuntimeException failed) {
    LOGGER.warn("an observer of requests has failed", failed);
  }

  void sent() {
    attempts.incrementAndGet();
  }

  void answeredBy(MemberConnection connection) {
    member = connection;
  }

  /// Tells the observers on their threads.
  ///
  /// @param failure null after a success
  void endSoon(@Nullable Throwable failure, Executor callbacks) {
    if (!isUnobserved()) {
      var unused = observers.thenAcceptAsync(started -> end(started, failure), callbacks);
    }
  }

  private boolean isUnobserved() {
    return observers.isDone() && observers.join().isEmpty();
  }

  /// Tells the observers on this thread.
  ///
  /// @param failure null after a success
  void end(@Nullable Throwable failure) {
    if (!isUnobserved()) {
      end(observers.join(), failure);
    }
  }

  private void end(List<Consumer<RequestObserver.Ended>> started, @Nullable Throwable failure) {
    var last = member;
    var ended =
        new RequestObserver.Ended(
            operation,
            Duration.ofNanos(time.nanoTime() - begun),
            attempts.get(),
            last == null ? null : last.toString(),
            failure);
    for (var observer : started) {
      try {
        observer.accept(ended);
      } catch (RuntimeException failed) {
        warn(failed);
      }
    }
  }
}
