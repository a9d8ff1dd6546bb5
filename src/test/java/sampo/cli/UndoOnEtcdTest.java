package sampo.cli;

import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Cluster;
import process.fixture.EtcdCluster;

/// `undo` and `history` against the real etcd.
@Tag("process")
final class UndoOnEtcdTest extends UndoScenarios {

  @RegisterExtension static final Cluster etcd = EtcdCluster.newest(2).separate().inMemory();

  private final UndoCluster cluster = new UndoCluster(etcd.member(0).endpoint());
  private final UndoCluster other = new UndoCluster(etcd.member(1).endpoint());

  UndoOnEtcdTest() throws IOException {}

  @Override
  UndoCluster cluster() {
    return cluster;
  }

  @Override
  UndoCluster other() {
    return other;
  }

  @AfterEach
  void deleteFiles() {
    cluster.close();
    other.close();
  }

  @Test
  void timeIsRejectedBecauseEtcdHasNone() throws Exception {
    assertRejected("undo g/ --to 1s", "Give a revision");
  }
}
