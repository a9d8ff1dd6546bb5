package differential;

import differential.script.MemberScript;
import differential.step.ComparedSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Cluster;
import process.fixture.EtcdCluster;

/// Sends the same valid and invalid changes of members to three members of Sampo and of etcd. This
/// class finds a response about members that differs from etcd's.
///
/// `-Ddifferential.seed` repeats the script, and `-Ddifferential.member-changes` sets its length.
@Tag("process")
@Tag("slow")
final class MembersTest {

  private static final int CHANGES = Integer.getInteger("differential.member-changes", 20);

  @RegisterExtension static final Cluster etcd = EtcdCluster.newest(3).inMemory();
  @RegisterExtension static final Cluster sampo = Cluster.of(3).withElections().inMemory();

  @Test
  void aClusterChangesItsMembersAsEtcdDoes() {
    etcd.prepare(MemberScript.LATER);
    sampo.prepare(MemberScript.LATER);
    try (ComparedSystem real = ComparisonRun.party(etcd);
        ComparedSystem candidate = ComparisonRun.party(sampo)) {
      Comparison comparison = Comparison.of(real, candidate);
      ComparisonRun.run(
          "members of three", comparison, new MemberScript(ComparisonRun.SEED), CHANGES);
    }
  }
}
