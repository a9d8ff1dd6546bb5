package sampo.pekko.journal;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Cluster;
import process.fixture.EtcdCluster;

/// The journal on the real etcd, over gRPC.
@Tag("process")
final class EtcdJournalTest extends JournalRules {

  @RegisterExtension static final Cluster cluster = EtcdCluster.of(1).inMemory();

  @BeforeAll
  void start() {
    connect(Map.of("sampo.client.endpoints", List.of("http://" + cluster.member(0).endpoint())));
  }
}
