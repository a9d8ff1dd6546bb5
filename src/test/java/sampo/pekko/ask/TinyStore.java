package sampo.pekko.ask;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.japi.function.Function;
import process.fixture.Member;
import sampo.api.ask.AskProtocol;
import sampo.client.ClientSettings;
import sampo.client.ClientTime;
import sampo.client.HeldRequest;
import sampo.client.SampoClient;
import sampo.client.TinyCluster;
import sampo.client.TinyMember;

/// A store actor on a member over remoting, in manual time.
final class TinyStore implements AutoCloseable {

  private final TinyCluster cluster = new TinyCluster();
  final TinyMember member = cluster.start();
  final ClientTime time = new ClientTime();
  final ActorSystem<Void> system = time.start("remote");
  final ClientSettings settings =
      ClientSettings.of(system.settings().config()).withContactPoints(member.address());
  final SampoClient client = SampoClient.create(system, settings);
  final ActorRef<Store.Command> ref =
      system.systemActorOf(
          StoreActor.create(client, () -> client.session(Duration.ofHours(2))),
          "store",
          Props.empty());

  <R> CompletableFuture<R> ask(Function<ActorRef<R>, Store.Command> command) {
    return AskPattern.ask(ref, command, Member.TIMEOUT, system.scheduler()).toCompletableFuture();
  }

  /// Sends a command, and holds its request at the member.
  HeldRequest hold(AskProtocol.Kind kind, Runnable send) {
    time.get(client.put("connected", ""));
    var held = new HeldRequest(member, kind);
    send.run();
    held.awaitArrival();
    return held;
  }

  @Override
  public void close() {
    system.terminate();
    cluster.close();
  }
}
