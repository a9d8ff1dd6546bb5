package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Cluster;
import process.fixture.EtcdCluster;
import process.fixture.Etcdctl;

/// The recipes on the real etcd, and beside `etcdctl lock`.
@Tag("process")
final class EtcdRecipesTest extends RecipeRules {

  @RegisterExtension static final Cluster cluster = EtcdCluster.of(1);

  @Override
  String endpoint() {
    return "http://" + cluster.member(0).endpoint();
  }

  @Override
  SampoClient other() {
    return connect();
  }

  @Test
  void eachRecipeWaitsForEtcdctl() {
    Etcdctl.assumeInstalled();
    try (var session = client.session(TTL)) {
      var etcdctl = new Etcdctl(cluster.endpoints()).start("lock", "--ttl=600", name);
      try {
        await(() -> !keysOf(client, name).isEmpty());
        String key = keysOf(client, name).getFirst();
        for (Recipes one : List.of(session, get(session.current()))) {
          assertThat(failureOf(one.lock(name, Duration.ZERO))).hasMessageContaining(key);
          assertThat(failureOf(one.readLock(name, Duration.ZERO))).hasMessageContaining(key);
          assertThat(failureOf(one.writeLock(name, Duration.ZERO))).hasMessageContaining(key);
          assertThat(failureOf(one.semaphore(name, 3, Duration.ZERO))).hasMessageContaining(key);
        }
      } finally {
        etcdctl.destroyForcibly();
      }
    }
  }
}
