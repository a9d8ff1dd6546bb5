package sampo.components;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.apache.pekko.cluster.ClusterSettings;
import org.apache.pekko.cluster.JoinConfigCompatChecker;
import org.apache.pekko.cluster.Valid;
import org.junit.jupiter.api.Test;
import sampo.config.InvalidSettings;
import sampo.config.flags.Flags;
import scala.jdk.javaapi.CollectionConverters;

final class NodeConfigTest {

  /// The tests have Cluster Sharding on their class path, as an application may have that embeds a
  /// member. Pekko shuts a joining node down if one of its checks fails.
  @Test
  void aMemberBesideClusterShardingAcceptsMembersWithoutIt() throws ReflectiveOperationException {
    var embedded = new NodeConfig(Flags.parse()).file();
    var standalone = embedded.withoutPath("pekko.cluster.sharding");
    assertThat(standalone).isNotEqualTo(embedded);
    var names = new ClusterSettings(embedded, NodeConfig.SYSTEM).ConfigCompatCheckers();
    for (var name : CollectionConverters.asJava(names)) {
      var checker = (JoinConfigCompatChecker) Class.forName(name).getConstructor().newInstance();
      assertThat(checker.check(standalone, embedded)).isEqualTo(Valid.getInstance());
    }
  }

  @Test
  void aWrongSizeOfMemoryIsAnInvalidSetting() {
    var wrong = Map.<String, Object>of("sampo.store.index-memory", "many%");
    assertThatThrownBy(() -> new NodeConfig(Flags.parse(), wrong))
        .isInstanceOf(InvalidSettings.class)
        .hasMessageContaining("sampo.store.index-memory must be a size");
  }
}
