package differential;

import differential.script.KvScript;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Cluster;
import process.fixture.EtcdCluster;

/// Three Sampo members that get requests in turn give the same answers as one etcd. Each member
/// must have all writes that any member has acknowledged. This class finds a follower whose
/// response differs from the leader's. [DifferentialTest] has one member.
///
/// `-Ddifferential.cluster.requests` sets the number of requests.
@Tag("process")
@Tag("long")
final class DifferentialClusterTest {

  private static final int REQUESTS = Integer.getInteger("differential.cluster.requests", 1_500);

  @RegisterExtension static final Cluster etcd = EtcdCluster.newest(1).inMemory();
  @RegisterExtension static final Cluster sampo = Cluster.of(3).inMemory();

  @Test
  void threeMembersInTurnAnswerAsOneEtcd() {
    Comparison comparison = Comparison.of(ComparisonRun.party(etcd), ComparisonRun.party(sampo));
    ComparisonRun.run("three members", comparison, new KvScript(ComparisonRun.SEED), REQUESTS);
  }
}
