package actors.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import actors.PeerSystems;
import actors.peers.RemotePeers;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/// The [SnapshotTransfer] actors of two members with real remoting and the settings of a release.
final class SnapshotRemotingTest {

  private static ActorRef<SnapshotTransfer.Message> start(
      PeerSystems systems, SnapshotMember member) {
    var system = systems.start(member.id.value(), Behaviors.empty());
    return SnapshotTransfer.start(
        system, member.context(RemotePeers.of(system, systems.cluster(), SnapshotTransfer.PATH)));
  }

  @Test
  void aStoreArrivesWhole() {
    try (var receiver = new SnapshotMember(1);
        var sender = new SnapshotMember(2);
        var systems = PeerSystems.of(7, 2)) {
      sender.write(5000);
      start(systems, sender);
      start(systems, receiver).tell(new SnapshotTransfer.Fetch(sender.id));
      Awaitility.await().until(() -> receiver.received.get() == 1);
      assertThat(receiver.installedBackup()).isEqualTo(sender.backup());
    }
  }
}
