package sampo.peerport;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import org.junit.jupiter.api.Test;
import sampo.config.ApplicationConf;

/// Remoting and its sockets leave the thread of Raft together, and only with many CPUs.
final class PeerDispatcherTest {

  private static Config with(String dispatcher) {
    return ApplicationConf.load()
        .withValue(PeerDispatcher.SETTING, ConfigValueFactory.fromAnyRef(dispatcher));
  }

  @Test
  void theCpusDecide() {
    String few = PeerDispatcher.choose(ApplicationConf.load(), 5);
    String many = PeerDispatcher.choose(ApplicationConf.load(), 6);

    assertThat(few).isEqualTo("sampo.dispatchers.raft");
    assertThat(many).isEqualTo("sampo.dispatchers.remoting");
    assertThat(PeerDispatcher.ofSockets(with(few))).isEqualTo(few);
    assertThat(PeerDispatcher.ofSockets(with(many))).isEqualTo(many);
  }

  @Test
  void theChoiceOfAnOperatorStays() {
    assertThat(PeerDispatcher.choose(with("pekko.actor.default-dispatcher"), 16))
        .isEqualTo("pekko.actor.default-dispatcher");
  }
}
