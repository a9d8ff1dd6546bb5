package sampo.coordination;

import java.time.Duration;
import java.util.Optional;

/// A candidate of an election among processes. It stands again whenever it loses the leadership,
/// until it, its session or its client is closed. Thread-safe.
///
/// The leadership is lost when the session ends or the key of the leader is deleted. An outage that
/// the session survives changes nothing. If the members reject the candidate, that is logged, and
/// it tries again every second.
public interface LeaderLatch extends AutoCloseable {

  /// Learns of each leadership. Its methods are called in turns, one at a time, beginning with
  /// [#gained]. They wait for no other callback of the client.
  interface Listener {

    /// This candidate has become the leader. Start the work on another thread: [#lost] waits for
    /// the return of this method. If it throws, that is logged, `lost` is called, and the candidate
    /// resigns and stands again a second later.
    ///
    /// A thread that this method creates is a daemon by default.
    void gained(Fence fence);

    /// This candidate is no longer the leader, and must stop its work. It may block until that has
    /// stopped; the candidate stands again after its return.
    ///
    /// Stop the work before anything that can fail, such as locking in a closed session. A listener
    /// may call `System.exit`; the next leader then begins when the session has expired.
    void lost();
  }

  /// Whether this candidate is the leader. It sends no request, and is false as soon as the session
  /// may have ended, also before the listener is called.
  default boolean isLeader() {
    return fence().isPresent();
  }

  /// The key and the fencing token of the present leadership; empty unless [#isLeader].
  Optional<Fence> fence();

  /// Blocks until this candidate is the leader.
  ///
  /// @return false if the time is over, or the latch is closed
  boolean await(Duration atMost) throws InterruptedException;

  /// Leaves the election. A leader resigns when its [Listener#lost] has returned, so that the next
  /// one begins after that. This method blocks until that return or an interrupt, and then for the
  /// resignation. In an outage, all latches and sessions of a client share one timeout for that.
  /// Within the listener it does not block. It throws nothing, and a second call is harmless.
  @Override
  void close();
}
