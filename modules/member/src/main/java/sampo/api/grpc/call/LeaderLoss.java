package sampo.api.grpc.call;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.util.time.Time;

/// Ends the streams of clients that require a leader after three election timeouts without one, so
/// that they try another member (etcd: `monitorLeader`). Thread-safe.
public final class LeaderLoss {

  private static final Logger LOGGER = LoggerFactory.getLogger(LeaderLoss.class);
  private static final int MAX_TICKS = 3;

  private final BooleanSupplier hasLeader;
  private final Set<Runnable> streams = ConcurrentHashMap.newKeySet();
  private int ticksWithoutLeader;

  public LeaderLoss(BooleanSupplier hasLeader) {
    this.hasLeader = hasLeader;
  }

  /// Starts to check for a leader, once in each election timeout.
  public void start(Time time, Executor thread, Duration electionTimeout) {
    var _ =
        time.schedule(
            electionTimeout,
            thread,
            () -> {
              start(time, thread, electionTimeout);
              tick();
            });
  }

  /// Registers a stream.
  ///
  /// @param end ends the stream when the leader is lost; may be called on any thread
  void add(Runnable end) {
    streams.add(end);
  }

  /// Removes a stream that has ended.
  void remove(Runnable end) {
    streams.remove(end);
  }

  /// Checks for a leader. Not thread-safe; called by one thread, once in each election timeout.
  private void tick() {
    ticksWithoutLeader = hasLeader.getAsBoolean() ? 0 : ticksWithoutLeader + 1;
    if (ticksWithoutLeader >= MAX_TICKS) {
      ticksWithoutLeader = 0;
      streams.forEach(LeaderLoss::end);
    }
  }

  @SuppressWarnings("CatchingUnchecked") // a failure must neither spare other streams nor end this
  private static void end(Runnable stream) {
    try {
      stream.run();
    } catch (RuntimeException | Error failure) {
      LOGGER.warn("a stream could not be ended after the loss of the leader", failure);
    }
  }
}
