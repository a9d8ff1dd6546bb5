package sampo.spring;

import java.time.Duration;
import java.util.Optional;
import sampo.client.SampoClient;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.util.threads.Failures;
import sampo.util.threads.Waits;

/// Finds out whether a client reaches a cluster that has a quorum, by a linearizable read as that
/// of `etcdctl endpoint health`. The user needs no permission for the key: members of Sampo and of
/// etcd check that only after a quorum has confirmed the read.
final class QuorumCheck {

  private final SampoClient client;

  QuorumCheck(SampoClient client, Duration timeout) {
    this.client = client.withTimeout(timeout);
  }

  /// False for a mock of the client.
  boolean isPossible() {
    return client != null;
  }

  /// Blocks for the read, and returns the reason if it does not prove a quorum.
  Optional<Throwable> failure() {
    var outcome =
        client
            .get("health")
            .handle((read, failure) -> Optional.ofNullable(failure).map(Failures::cause))
            .toCompletableFuture();
    Waits.uninterruptibly(outcome);
    return outcome.join().filter(failure -> !isDenied(failure));
  }

  private static boolean isDenied(Throwable failure) {
    return failure instanceof EtcdException rejected
        && rejected.error() == EtcdError.PERMISSION_DENIED;
  }
}
