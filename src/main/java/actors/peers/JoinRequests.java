package actors.peers;

import java.util.List;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/// Takes the requests of processes that want to become members of this cluster
/// (`--initial-cluster-state=auto`).
///
/// Such a process has no id yet, so its request has no [PeerMessage] around it. With TLS or a peer
/// secret, only a process with the credentials of a member can send one; those of an application do
/// not suffice.
public final class JoinRequests {

  private static final String NAME = "join-requests";

  /// The path of this actor in the actor system of every member.
  public static final String PATH = "/system/" + NAME;

  private JoinRequests() {}

  /// Asks for the sender to be added to the cluster. It has no reply: the sender looks at the list
  /// of members, and repeats the request until it is there.
  ///
  /// @param peerUrls the URLs at which the others will reach the new member
  public record Join(List<String> peerUrls) {

    public Join {
      peerUrls = List.copyOf(peerUrls);
    }
  }

  /// Starts the actor of a member. Call this once for each actor system.
  ///
  /// @param add adds a member with these peer URLs; must not block
  public static void start(ActorSystem<?> system, Consumer<List<String>> add) {
    Behavior<Join> requests =
        Behaviors.receive(Join.class)
            .onMessage(
                Join.class,
                join -> {
                  add.accept(join.peerUrls());
                  return Behaviors.same();
                })
            .build();
    system.systemActorOf(
        Behaviors.supervise(requests).onFailure(SupervisorStrategy.restart()), NAME, Props.empty());
  }
}
