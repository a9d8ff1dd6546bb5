package sampo.client.recipes;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import sampo.client.requests.Route;
import sampo.client.transport.ClientThreads;

/// The one deadline of a thread's call for a lock: for the session, all requests, and the
/// withdrawal of its key. Only that thread uses it.
///
/// The call is over a twentieth after the caller's time. But a free lock must be granted however
/// short that time is, and a member that hangs looks like a slow one at first. So the call has at
/// least `knock-timeout`, unless a check finds that no member is reachable.
///
/// The first requests of a JVM can take seconds. So until its first session has opened, a call has
/// at least the timeout of a request, unless all members refuse connections.
public final class TimeLimit implements AutoCloseable {

  private static final int MARGIN = 20;

  /// The evidence for the end of a call whose time is short.
  ///
  /// @param least the time of a call while a member may be reachable
  /// @param isStarting whether the first session has not opened yet
  /// @param interval the time between two checks of the members
  public record Floor(Duration least, boolean isStarting, Route route, Duration interval) {}

  private final ClientThreads threads;
  private final Duration atMost;
  private final long begunNanos;
  private final @Nullable Supplier<Floor> floor;
  private @Nullable CompletableFuture<Void> over;

  /// @param floor null for a call without a deadline
  public TimeLimit(ClientThreads threads, Duration atMost, @Nullable Supplier<Floor> floor) {
    this.threads = threads;
    this.atMost = atMost.isNegative() ? Duration.ZERO : atMost;
    this.begunNanos = threads.time().nanoTime();
    this.floor = floor;
  }

  public boolean hasDeadline() {
    return floor != null;
  }

  /// The caller's time to wait for other owners.
  public Duration atMost() {
    return atMost;
  }

  /// The rest of that time; may be negative.
  public Duration left() {
    return leftOf(atMost);
  }

  private Duration leftOf(Duration time) {
    return time.minusNanos(threads.time().nanoTime() - begunNanos);
  }

  /// Completes at the deadline. The first call starts the timers, so a reentrant call needs none.
  public CompletableFuture<Void> over() {
    if (over == null) {
      over = floor == null ? new CompletableFuture<>() : start(floor.get());
    }
    return over;
  }

  private CompletableFuture<Void> start(Floor floor) {
    var wanted = atMost.plus(atMost.dividedBy(MARGIN));
    var deadline = threads.countDown(leftOf(Collections.max(List.of(wanted, floor.least))));
    if (wanted.compareTo(floor.least) < 0) {
      checkAfter(leftOf(wanted), deadline, floor);
    }
    return deadline;
  }

  private void checkAfter(Duration delay, CompletableFuture<Void> deadline, Floor floor) {
    var due = threads.countDown(delay);
    deadline.whenComplete((passed, cancelled) -> due.cancel(false));
    due.thenRun(() -> check(deadline, floor));
  }

  /// The known state of the members may be old, so a search must confirm it.
  private void check(CompletableFuture<Void> deadline, Floor floor) {
    var route = floor.route;
    var search =
        route.next(Set.of()) == null ? route.search() : CompletableFuture.completedFuture(true);
    search.thenAccept(isReachable -> {
      if (!isReachable && (!floor.isStarting || route.isHopeless(true))) {
        deadline.complete(null);
      } else {
        checkAfter(floor.interval, deadline, floor);
      }
    });
  }

  @Override
  public void close() {
    if (over != null) {
      over.cancel(false);
    }
  }
}
