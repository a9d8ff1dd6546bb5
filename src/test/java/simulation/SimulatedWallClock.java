package simulation;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import sampo.history.WallClock;
import sampo.raft.proposal.ProposalGate;

/// The wall clock of a member. Until it is first set, it shows the monotonic clock, and a leader
/// puts no time into its entries, so that they have the sizes on which the known seeds depend.
final class SimulatedWallClock {

  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

  private final LongSupplier monotonic;
  private Instant origin = Instant.EPOCH;

  /// @param monotonic in nanoseconds
  SimulatedWallClock(LongSupplier monotonic) {
    this.monotonic = monotonic;
  }

  /// @param millis by which the clock is ahead from now on; negative if it is behind
  void setError(long millis) {
    origin = START.plusMillis(millis);
  }

  Instant instant() {
    return origin.plusNanos(monotonic.getAsLong());
  }

  /// Adds the time to the proposals that one process appends.
  ///
  /// @param process not 0, and different for each process of each member
  UnaryOperator<ByteString> stamps(int process) {
    var clock =
        new WallClock(
            process, () -> instant().toEpochMilli(), () -> monotonic.getAsLong() / 1_000_000);
    return data -> origin.equals(Instant.EPOCH) ? data : ProposalGate.stamp(data, clock.read());
  }
}
