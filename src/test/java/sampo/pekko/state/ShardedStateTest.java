package sampo.pekko.state;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Cluster;

/// Two nodes, and one member that is killed and restarted.
@Tag("process")
@Tag("slow")
final class ShardedStateTest extends ShardedStateRules {

  @RegisterExtension static final Cluster members = Cluster.of(1);

  ShardedStateTest() {
    super(members, 2);
  }
}
