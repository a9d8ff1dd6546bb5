package sampo.tools.probe;

import io.grpc.netty.NettyChannelBuilder;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/// The parameters of a workload.
///
/// @param endpoints one endpoint for each member
/// @param dial starts to build the connection to an endpoint
/// @param prefix the prefix of all keys; other clients use at most [#prefixOfOthers]
/// @param clients the number of clients of the shared keys, each with one request in flight; every
///   fourth one changes members, the others keep theirs
/// @param keys the number of shared keys
/// @param callsPerSecond the highest rate of each client
/// @param deadline the deadline of one call
/// @param seed the seed of all random decisions
/// @param revisions whether other clients write to the store
/// @param mayBeEtcd whether the workload avoids the known bugs of etcd: a transaction that only
///   compares reads stale data, a new watcher can get the pending events of a canceled one with the
///   same id, these events lack their previous pairs, and versions before 3.6 send progress
///   notifications to watchers that are behind, or before their start revision
/// @param sideCounts the number of clients beside those of the shared keys
public record Plan(
    List<String> endpoints,
    Function<String, NettyChannelBuilder> dial,
    String prefix,
    int clients,
    int keys,
    int callsPerSecond,
    Duration deadline,
    long seed,
    Revisions revisions,
    boolean mayBeEtcd,
    SideCounts sideCounts) {

  /// The number of side clients of each kind.
  ///
  /// @param watchers clients that watch all keys
  /// @param leaseClients clients that use one lease after another
  public record SideCounts(int watchers, int leaseClients) {

    /// No side clients.
    public static final SideCounts NONE = new SideCounts(0, 0);

    /// @throws IllegalArgumentException if a number is negative, or if there are side clients but
    ///   no watchers
    public SideCounts {
      if (watchers < 0 || leaseClients < 0) {
        throw new IllegalArgumentException("the number of clients must not be negative");
      }
      if (watchers == 0 && leaseClients > 0) {
        throw new IllegalArgumentException(
            "leases and compactions are judged by the events that watchers receive");
      }
    }
  }

  /// The clients that create revisions during the workload.
  public enum Revisions {
    /// The clients of the workload, and others that write below [#prefixOfOthers] only. Any other
    /// revision is a violation.
    OURS,
    /// Other clients, too.
    SHARED
  }

  /// @throws IllegalArgumentException if a parameter is not usable
  public Plan {
    endpoints = List.copyOf(endpoints);
    if (endpoints.isEmpty() || clients < 1 || keys < 1 || callsPerSecond < 1) {
      throw new IllegalArgumentException("endpoints, clients, keys and rate must be positive");
    }
    if (prefix.isEmpty()) {
      throw new IllegalArgumentException(
          "the prefix must not be empty: all keys under it are deleted at the end");
    }
  }

  /// The prefix for clients that do not belong to the workload. The workload watches and compacts
  /// their keys, but does not write them.
  public String prefixOfOthers() {
    return prefix + "others/";
  }
}
