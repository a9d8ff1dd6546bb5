package sampo.client.recipes;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// The open leader latches of a session, and whether they are paused. Thread-safe.
public final class Latches {

  /// A candidate that can leave its election, and come back.
  public interface Latch {

    /// Stands, unless the latch is closed.
    void resume();

    /// Leaves the election until [#resume], without blocking.
    void pause();

    /// Leaves the election for good, without blocking.
    ///
    /// @return completes when the listener has stopped, or at once if it has called `System.exit`
    CompletableFuture<Void> stop();

    /// Whether the current thread runs the listener.
    boolean isInListener();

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
