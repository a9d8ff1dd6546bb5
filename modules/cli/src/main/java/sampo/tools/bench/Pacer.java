package sampo.tools.bench;

import io.grpc.Status;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Paces the requests of one client: takes each request from the run, sends it when it is due, and
/// counts its result. All methods run on the event loop of the client's connection.
final class Pacer {

  /// A refused connection fails at once. Without a pause, its clients would use all CPU time of the
  /// machine.
  private static final long PAUSE_AFTER_FAILURE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final Run run;
  private final ScheduledExecutorService loop;
  private final Tally tally;
  private Run.Turn turn = Run.Turn.UNCOUNTED;
  private long dueNanos;

  Pacer(Run run, ScheduledExecutorService loop, Tally tally) {
    this.run = run;
    this.loop = loop;
    this.tally = tally;
  }

  /// Sends the next request when it is due.
  ///
  /// @return false if the run is over, so that there is no next request
  boolean next(Runnable send) {
    turn = run.take();
    if (turn == Run.Turn.OVER) {
      return false;
    }
    dueNanos = run.dueNanos();
    long early = dueNanos - System.nanoTime();
    if (early > 0) {
      var _ = loop.schedule(send, early, TimeUnit.NANOSECONDS);
    } else {
      send.run();
    }
    return true;
  }

  /// Counts the result of the last request, unless it belongs to the warm-up.
  void count(Status status) {
    if (turn == Run.Turn.COUNTED) {
      tally.add(System.nanoTime() - dueNanos, status);
    }
  }

  /// Counts a failure that may have occurred between two requests; then it counts as a request.
  ///
  /// @return false if the run is over
  boolean countFailure(Status status) {
    if (turn == Run.Turn.UNCOUNTED) {
      turn = run.take();
    }
    if (turn == Run.Turn.OVER) {
      return false;
    }
    count(status);
    turn = Run.Turn.UNCOUNTED;
    return true;
  }

  /// Tries again after a pause.
  void retry(Runnable attempt) {
    var _ = loop.schedule(attempt, PAUSE_AFTER_FAILURE_NANOS, TimeUnit.NANOSECONDS);
  }

  /// Tells the run that this client sends no more requests and expects no more responses.
  void end() {
    run.clientIsIdle();
  }
}
