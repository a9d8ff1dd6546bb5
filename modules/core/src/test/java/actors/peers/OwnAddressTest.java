package actors.peers;

import com.typesafe.config.ConfigFactory;
import java.util.Map;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import sampo.raft.MemberId;

final class OwnAddressTest {

  private final ActorTestKit kit =
      ActorTestKit.create(
          ConfigFactory.parseString(
                  """
                  pekko.actor.provider = remote
                  pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
                  """)
              .withFallback(ConfigFactory.defaultReference()));

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  @Test
  void aMessageForAReplacedMemberAtThisAddressReachesNoLocalActor() {
    var local = kit.createTestProbe();
    var replaced = new MemberId(1);
    var addresses = new PeerAddresses(7, Map.of(replaced, kit.system().address().toString()));
    RemotePeers<Handshake.Rpc> peers =
        RemotePeers.of(kit.system(), addresses, local.ref().path().toStringWithoutAddress());
    var hello = new Handshake.Hello(new MemberId(2), Map.of());

    peers.tell(replaced, hello);
    peers.tell(replaced, hello, local.ref());
    local.ref().tell("the first message");

    local.expectMessage("the first message");
  }
}
