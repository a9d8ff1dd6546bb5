package sampo.pekko.state;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Cluster;

/// Two nodes, and one member that is killed and restarted. [EtcdStateStoreTest] has the store
/// without Cluster Sharding.
@Tag("process")
@Tag("long")
final class ShardedStateTest extends ShardedStateRules {

  @RegisterExtension static final Cluster members = Cluster.of(1);

  ShardedStateTest() {
    super(members, 2);
  }
}
