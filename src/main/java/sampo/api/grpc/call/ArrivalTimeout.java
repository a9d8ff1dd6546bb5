package sampo.api.grpc.call;

import java.time.Duration;

/// Decides when a client has taken too long to send a request, from the moment at which it could.
///
/// - While other clients need its memory, it has the timeout for the whole request, and
///   [#MAX_IDLE_TICKS] without a byte.
/// - Otherwise a slow client hurts nobody, so it only must not pause for the timeout.
///
/// Time is counted in ticks of the connection's event loop and not by a clock, so that a pause of
/// the member does not count against the client.
final class ArrivalTimeout {

  static final Duration TICK = Duration.ofSeconds(1);

  private static final int MAX_IDLE_TICKS = 5;

  private final Duration timeout;
  private int missingAtTick;
  private int ticks;
  private int idleTicks;

  /// @param missing the bytes of the request that have not arrived
  ArrivalTimeout(Duration timeout, int missing) {
    this.timeout = timeout;
    this.missingAtTick = missing;
  }

  /// Counts a tick, and returns whether the request must be rejected.
  ///
  /// @param othersWait whether other clients need the memory that the request holds
  boolean expiresAtTick(int missing, boolean othersWait) {
    ticks++;
    idleTicks = missing == missingAtTick ? idleTicks + 1 : 0;
    missingAtTick = missing;
    return othersWait ? idleTicks >= MAX_IDLE_TICKS || isOver(ticks) : isOver(idleTicks);
  }

  private boolean isOver(int counted) {
    return TICK.multipliedBy(counted).compareTo(timeout) >= 0;
  }
}
