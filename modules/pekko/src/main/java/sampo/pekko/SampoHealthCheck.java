package sampo.pekko;

import com.google.protobuf.ByteString;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSystem;
import sampo.client.SampoClient;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.pekko.node.NodeHealth;

/// A health check for Pekko Management: whether the client reaches a cluster that serves, and this
/// node's own member serves too, if it has one. An application that cannot work without the cluster
/// adds it to its readiness checks:
///
/// ```hocon
/// pekko.management.health-checks.readiness-checks.sampo = "sampo.pekko.SampoHealthCheck"
/// ```
public final class SampoHealthCheck implements Supplier<CompletionStage<Boolean>> {

  /// The key that `etcdctl endpoint health` reads.
  private static final ByteString KEY = ByteString.copyFromUtf8("health");

  private final SampoClient client;
  private final NodeHealth node;

  /// Called by Pekko through reflection.
  public SampoHealthCheck(ActorSystem application) {
    this.client = ClientSystem.get(application).client();
    this.node = NodeHealth.get(application);
  }

  /// Reads a key linearizably, which needs a majority of the members. A cluster that refuses the
  /// user serves too, as for `etcdctl`.
  @Override
  public CompletionStage<Boolean> get() {
    return client
        .get(KEY)
        .handle((answer, failure) -> failure == null || isForbidden(failure))
        .thenCombine(node.isHealthy(), Boolean::logicalAnd);
  }

  private static boolean isForbidden(Throwable failure) {
    return failure instanceof EtcdException refused
        && refused.error() == EtcdError.PERMISSION_DENIED;
  }
}
