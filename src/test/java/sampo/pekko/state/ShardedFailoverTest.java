package sampo.pekko.state;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Cluster;

/// Three nodes, and three members whose leader is killed.
@Tag("process")
@Tag("slow")
@Tag("long")
final class ShardedFailoverTest extends ShardedStateRules {

  @RegisterExtension static final Cluster members = Cluster.of(3).withElections();

  ShardedFailoverTest() {
    super(members, 3);
  }
}
