package sampo.client.transport;

import com.google.protobuf.ByteString;
import com.typesafe.config.Config;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.api.ask.AskProtocol;
import sampo.raft.WriteId;
import sampo.remoting.Capability;

/// A member of Sampo, over Pekko remoting.
///
/// The client finds it by sending Pekko's `Identify` to the path of the member's
/// `sampo.api.pekko.AskServer`, which is the same after every restart. The answer contains a
/// reference to the current incarnation of that actor. Requests go to this reference only.
/// Otherwise remoting could keep a write while the member is down and deliver it after the restart,
/// long after the client has reported an unknown outcome.
public final class RemotingMember implements MemberConnection.Transport {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.client");

  /// @param actor the current incarnation of the member's server
  /// @param takesReceiver whether it has announced [Capability#RECEIVER_IN_REQUEST]
  private record Server(Asker asker, ActorRef actor, boolean takesReceiver)
      implements MemberConnection.Server {

    @Override
    public CompletionStage<AskProtocol.Answer> ask(
        AskProtocol.Kind kind,
        ByteString request,
        @Nullable String token,
        @Nullable WriteId write,
        Duration timeout) {
      return asker
          .ask(
              actor,
              takesReceiver,
              (replyTo, receiver) ->
                  new AskProtocol.Ask(
                      kind, request, Adapter.toTyped(replyTo), token, write, receiver),
              timeout)
          .thenApply(AskProtocol.Answer.class::cast);
    }
  }

  private final Asker asker;
  private final Address address;
  private final ClientThreads threads;
  private final Config config;
  private final String ownAddress;

  /// The address that the member answers to, which may have another name of the same host.
  private volatile Address advertised;

  /// Whether remoting may connect to the port.
  private volatile boolean isChecked;

  public RemotingMember(ActorSystem<?> system, Address address) {
    this.asker = new Asker(system);
    this.address = address;
    this.advertised = address;
    this.threads = SystemThreads.of(system).threads();
    this.config = system.settings().config();
    this.ownAddress = system.address().hostPort().replaceFirst(".*@", "");
    this.isChecked = !PeerPortCheck.isNeeded(config);
  }

  @Override
  public CompletionStage<MemberConnection.State> find(Duration timeout) {
    if (isChecked) {
      return identify(timeout);
    }
    return CompletableFuture.supplyAsync(
            new PeerPortCheck(address, timeout, config)::runFirst, threads.callbacks())
        .thenCompose(reason -> {
          isChecked = reason.isEmpty();
          return isChecked ? identify(timeout) : CompletableFuture.completedStage(reason.get());
        });
  }

  private CompletionStage<MemberConnection.State> identify(Duration timeout) {
    return asker.identify(advertised + AskProtocol.PATH, timeout).thenApply(this::stateOf);
  }

  /// Remoting does not say why there is no answer. If the port is that of a member, the member may
  /// know itself by another name of the host, such as 127.0.0.1 for localhost.
  @Override
  public CompletionStage<Optional<MemberConnection.Unreachable>> explain(Duration timeout) {
    return CompletableFuture.supplyAsync(
            new PeerPortCheck(address, timeout, config)::run, threads.callbacks())
        .thenApply(reason -> {
          if (reason.isPresent()) {
            return reason;
          }
          if (config.getBoolean("sampo.client.try-other-host-names")) {
            tryOtherNames(timeout);
          }
          return Optional.of(new MemberConnection.Unreachable(noWayBack(timeout)));
        })
        .exceptionally(unclear -> Optional.empty());
  }

  private String noWayBack(Duration timeout) {
    return ("did not answer within %d ms, although it accepts connections. Members respond over a"
            + " connection of their own to this application at %s. If they cannot connect to"
            + " that (NAT, a container, a firewall), use their client ports"
            + " (sampo.client.endpoints), or set hostname and port of remote.artery.canonical"
            + " and .bind below sampo.client.pekko. Otherwise one side is overloaded, or the"
            + " member has another host in --initial-advertise-peer-urls, or it has"
            + " reached sampo.limits.max-remoting-clients")
        .formatted(timeout.toMillis(), ownAddress);
  }

  /// A member that only needs its time answers to the second question.
  private void tryOtherNames(Duration timeout) {
    identify(timeout)
        .whenCompleteAsync(
            (found, silent) -> {
              if (silent != null) {
                PeerPortCheck.otherNames(address.getHost().orElseThrow())
                    .forEach(name -> tryName(name, timeout));
              }
            },
            threads.callbacks());
  }

  private void tryName(String host, Duration timeout) {
    LOGGER.info(
        "{} has not responded yet, and may advertise its host as {}. If it does not, remoting warns"
            + " of a handshake with that address, which is harmless",
        address,
        host);
    var other =
        new Address(address.protocol(), address.system(), host, address.getPort().orElseThrow());
    asker
        .identify(other + AskProtocol.PATH, timeout)
        .thenAccept(identity -> {
          if (identity.getActorRef().isPresent()) {
            advertised = other;
          }
        });
  }

  private MemberConnection.State stateOf(ActorIdentity identity) {
    Optional<ActorRef> server = identity.getActorRef();
    boolean takesReceiver =
        identity.correlationId() instanceof AskProtocol.Announcement announced
            && announced.capabilities().contains(Capability.RECEIVER_IN_REQUEST);
    return server
        .<MemberConnection.State>map(actor ->
            new MemberConnection.Reachable(
                new Server(asker, actor, takesReceiver), threads.time().nanoTime()))
        .orElseGet(() ->
            new MemberConnection.Unreachable(
                "is not that of a Sampo member, or of one whose secret or TLS this application"
                    + " lacks (sampo.client.peer-secret-file). A contact point needs the peer"
                    + " port, which is 2380 by default. A member that is still starting"
                    + " responds like this too"));
  }

  @Override
  public String toString() {
    return address.toString();
  }
}
