package sampo.client.recipes;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// The open leader latches of a session, and whether they are paused. Thread-safe.
public final class Latches {

  /// The time between two checks for a listener that can never return.
  public static final Duration CHECK_INTERVAL = Duration.ofMillis(250);

  /// A candidate that can leave its election, and come back.
  public interface Latch {

    /// Stands, unless the latch is closed.
    void resume();

    /// Leaves the election until [#resume], without blocking.
    void pause();

    /// Leaves the election for good, without blocking.
    ///
    /// @return completes when the listener has stopped
    CompletableFuture<Void> stop();

    /// Completes when a latch that is paused or closed has left the election.
    CompletableFuture<Void> left();

    /// Whether the current thread runs the listener.
    boolean isInListener();

    /// Whether the listener cannot return while the current thread waits for it: it has called
    /// `System.exit`, or waits for this thread, itself or through the listeners of other latches.
    boolean isListenerStuck();

    /// Whether the latch has gained the leadership, and its listener has not stopped yet.
    boolean hasGained();

    /// Blocks until a latch that is paused or closed has left the election.
    void awaitResignation();
  }

  private final Set<Latch> open = new HashSet<>();
  private boolean arePaused;

  /// Starts a latch, unless all are paused.
  public synchronized void add(Latch latch) {
    open.add(latch);
    if (!arePaused) {
      latch.resume();
    }
  }

  public synchronized void remove(Latch latch) {
    open.remove(latch);
  }

  /// All leave their elections at the same time, and the thread then waits for each.
  public void pause() {
    List<Latch> paused;
    synchronized (this) {
      arePaused = true;
      paused = List.copyOf(open);
      paused.forEach(Latch::pause);
    }
    paused.forEach(Latch::awaitResignation);
  }

  public synchronized void resume() {
    arePaused = false;
    List.copyOf(open).forEach(Latch::resume);
  }

  /// Whether the current thread runs the listener of any of them.
  public synchronized boolean isInListener() {
    return open.stream().anyMatch(Latch::isInListener);
  }

  /// Whether the listener of any of them has not stopped.
  public synchronized boolean hasLeader() {
    return open.stream().anyMatch(Latch::hasGained);
  }

  /// Whether there are such listeners, and a wait for any of them is in vain.
  public synchronized boolean areLeadersStuck() {
    return hasLeader() && open.stream().filter(Latch::hasGained).allMatch(Latch::isListenerStuck);
  }

  /// Completes when all, which must be paused or closed, have left their elections.
  public synchronized CompletableFuture<Void> left() {
    return CompletableFuture.allOf(
        open.stream().map(Latch::left).toArray(CompletableFuture<?>[]::new));
  }

  /// Closes all without blocking.
  ///
  /// @return completes when their listeners have stopped
  public CompletableFuture<Void> close() {
    List<Latch> closed;
    synchronized (this) {
      closed = List.copyOf(open);
    }
    return CompletableFuture.allOf(
        closed.stream().map(Latch::stop).toArray(CompletableFuture<?>[]::new));
  }
}
