package sampo.remoting;

import java.util.EnumSet;
import java.util.Set;

/// An extension of a protocol over remoting. A process uses it only towards another one that has
/// announced it, and does for all others what [OlderReleases] says.
///
/// The announcement is a set of bits in a greeting that releases up to 0.3.0 have too, at a place
/// that they skip. They announce nothing.
///
/// | from | to | in |
/// |---|---|---|
/// | a member | its peers, each second | the metadata of `Handshake.Hello` |
/// | a member | an application that looks for it | the response to `Identify` |
/// | a process that has not started its member | all that it asks | its request `MEMBERSHIP` |
public enum Capability {
  /// The member takes `PeerMessage.Bulk` messages on a connection of their own.
  BULK_CONNECTION(0),
  /// The member responds to `SnapshotTransfer.Probe`.
  FILE_PROBE(1),
  /// The member takes the [Receiver] of a response as a part of the request.
  RECEIVER_IN_REQUEST(2),
  /// The process understands the response `AskProtocol.NotStarted`.
  NOT_STARTED(3),
  /// The process understands a `NotStarted` with a report.
  STARTUP_REPORT(4),
  /// The member understands `Raft.ProposalsRejected`.
  PROPOSALS_REJECTED(5);

  /// The bit on the wire. Never to be used for another capability.
  private final long bit;

  Capability(int position) {
    this.bit = 1L << position;
  }

  /// The capabilities of this release, as a set that may be changed.
  public static Set<Capability> all() {
    return EnumSet.allOf(Capability.class);
  }

  public static long toBits(Set<Capability> capabilities) {
    return capabilities.stream().mapToLong(capability -> capability.bit).sum();
  }

  /// Ignores the capabilities of later releases.
  public static Set<Capability> ofBits(long bits) {
    var known = all();
    known.removeIf(capability -> (bits & capability.bit) == 0);
    return known;
  }
}
