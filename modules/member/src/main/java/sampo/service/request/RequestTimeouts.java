package sampo.service.request;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import sampo.util.threads.Worker;
import sampo.util.time.Time;

/// Fails requests that have timed out. One thread checks all requests several times a second, so
/// that no request needs a timer of its own. Other tasks that must run equally often run with it,
/// so that an idle member wakes up only once for all of them.
public final class RequestTimeouts implements AutoCloseable {

  /// The number of runs after which a member has usually become ready, which waits for some of the
  /// tasks.
  private static final int RUNS_OF_START = 200;

  /// How much longer the pauses are after that. A wake-up costs an idle member more than the tasks.
  private static final int LATER = 3;

  private final Worker worker;
  private final List<Runnable> tasks = new CopyOnWriteArrayList<>();

  private int runs;

  private RequestTimeouts(Time time) {
    worker = Worker.start("request-timeouts", time);
  }

  /// Starts the thread.
  ///
  /// @param pause the time between two checks while the member starts. Later it is three times as
  ///   long, and so is the most by which a timeout can be late
  public static RequestTimeouts start(
      RaftRequests raftRequests, LeaderHistory leaderHistory, Duration pause) {
    var timeouts =
        new RequestTimeouts(raftRequests.time())
            .with("the record of leaders", leaderHistory::observe)
            .with("the check for timeouts", raftRequests::sweep);
    Duration later = pause.multipliedBy(LATER);
    timeouts.worker.every(
        "periodic work",
        () -> timeouts.runs < RUNS_OF_START ? pause : later,
        () -> {
          timeouts.runs++;
          timeouts.tasks.forEach(Runnable::run);
        });
    return timeouts;
  }

  /// Adds another task that must run equally often. A task that fails does not keep the others from
  /// running.
  ///
  /// @param what names the task in the log
  public RequestTimeouts with(String what, Runnable task) {
    tasks.add(worker.guarded(what, task::run));
    return this;
  }

  /// Adds a short task that has an interval of its own.
  public RequestTimeouts every(String what, Duration interval, Runnable task) {
    var _ = worker.every(what, interval, task::run);
    return this;
  }

  @Override
  public void close() {
    worker.close();
  }
}
