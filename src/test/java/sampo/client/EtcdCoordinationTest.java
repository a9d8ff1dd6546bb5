package sampo.client;

import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Cluster;
import process.fixture.EtcdCluster;

/// The lock, the latch and the cache on the real etcd.
@Tag("process")
final class EtcdCoordinationTest {

  @Nested
  final class Locks extends FencedLockRules {
    @RegisterExtension static final Cluster cluster = EtcdCluster.of(1);

    Locks() {
      super(cluster.member(0).endpoint());
    }
  }

  @Nested
  final class Latches extends LeaderLatchRules {
    @RegisterExtension static final Cluster cluster = EtcdCluster.of(1);

    Latches() {
      super(cluster.member(0).endpoint());
    }
  }

  @Nested
  final class Threads extends ApplicationThreadRules {
    @RegisterExtension static final Cluster cluster = EtcdCluster.of(1);

    Threads() {
      super(cluster.member(0).endpoint());
    }
  }

  @Nested
  final class Caches extends PrefixCacheRules {
    @RegisterExtension static final Cluster cluster = EtcdCluster.of(1);

    Caches() {
      super(cluster.member(0).endpoint());
    }
  }
}
