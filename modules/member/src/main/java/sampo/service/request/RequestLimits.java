package sampo.service.request;

import com.typesafe.config.Config;
import java.time.Duration;

/// The limits for client requests.
///
/// @param maxRequestBytes the largest encoded request (etcd's `--max-request-bytes`)
/// @param maxTxnOps the most operations, and the most compares, of a transaction (`--max-txn-ops`)
/// @param maxPending the most proposals, and the most linearizable reads, that are in flight
/// @param maxQueuedBytes the most bytes of encoded proposals that wait for the Raft actor
/// @param minProposalWindow the cost of proposals that may always be in flight, in bytes
/// @param inlineReadKeys the largest limit of a range that is read on the thread of the connection
/// @param requestTimeout the timeout of writes and linearizable reads
/// @param electionTimeout the minimum election timeout of the cluster
public record RequestLimits(
    int maxRequestBytes,
    int maxTxnOps,
    int maxPending,
    long maxQueuedBytes,
    long minProposalWindow,
    int inlineReadKeys,
    Duration requestTimeout,
    Duration electionTimeout) {

  /// @param config the configuration of the whole application, of which this reads `sampo.limits`
  /// @param leaderTimeout the time until a silent leader is replaced, which a request must outlast
  public static RequestLimits of(
      Config config,
      int maxRequestBytes,
      int maxTxnOps,
      Duration electionTimeout,
      Duration leaderTimeout) {
    Config limits = config.getConfig("sampo.limits");
    return new RequestLimits(
        maxRequestBytes,
        maxTxnOps,
        limits.getInt("max-pending"),
        Math.max(limits.getBytes("max-queued-bytes"), maxRequestBytes),
        limits.getBytes("min-proposal-window"),
        limits.getInt("inline-read-keys"),
        requestTimeout(leaderTimeout),
        electionTimeout);
  }

  public RequestLimits {
    if (maxRequestBytes < 1
        || maxTxnOps < 1
        || maxPending < 1
        || maxQueuedBytes < maxRequestBytes
        || minProposalWindow < 1
        || inlineReadKeys < 0
        || !requestTimeout.isPositive()
        || !electionTimeout.isPositive()) {
      throw new IllegalArgumentException("limits out of bounds");
    }
  }

  /// Returns etcd's request timeout: five seconds for the disk and two election timeouts.
  public static Duration requestTimeout(Duration electionTimeout) {
    return Duration.ofSeconds(5).plus(electionTimeout).plus(electionTimeout);
  }

  /// The largest gRPC message that a connection accepts, in bytes: a request and its envelope.
  public int maxMessageBytes() {
    return Math.addExact(maxRequestBytes, 512 << 10);
  }
}
