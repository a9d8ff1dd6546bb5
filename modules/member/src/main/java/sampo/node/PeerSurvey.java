package sampo.node;

import actors.peers.JoinRequests;
import actors.peers.PeerAddresses;
import com.google.protobuf.ByteString;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.pattern.Patterns;
import org.jspecify.annotations.Nullable;
import sampo.api.ask.AskProtocol;
import sampo.api.ask.AskProtocol.Announcement;
import sampo.components.Certificates;
import sampo.components.NodeConfig;
import sampo.config.HttpUrl;
import sampo.config.InvalidSettings;
import sampo.config.Settings;
import sampo.etcd.EtcdError;
import sampo.health.WaitingMembers;
import sampo.monitoring.metrics.Metrics;
import sampo.peerport.JoiningRefProvider;
import sampo.remoting.SealedConfig;
import sampo.remoting.StalledConnections;
import sampo.startup.Standing;

/// Asks the other processes of a cluster for their [Standing], before this one starts its member.
///
/// 1. A temporary actor system starts at any free port. If no member responds there, because none
///    runs or a firewall admits connections to the peer port only, another one starts at that port.
///    While nobody responds, the two are tried in turn.
/// 2. It asks all others at once.
/// 3. Until it is closed, it tells the standing of this process to each peer that asks. A client is
///    told that there is no leader, so that it waits or asks another member.
final class PeerSurvey implements AutoCloseable {

  private static final Duration MIN_ANSWER_TIMEOUT = Duration.ofSeconds(2);

  /// The number of rounds without a response after which the other port is tried.
  private static final int ROUNDS = 10;

  /// The time in which an actor system usually ends. On a busy machine, remoting sometimes never
  /// ends if it has just connected to other members, and keeps its port.
  private static final Duration TERMINATION = Duration.ofSeconds(10);

  private final Settings settings;
  private @Nullable Certificates certificates;
  private @Nullable ActorSystem<Void> system;
  private boolean mayUsePeerPort = true;
  private boolean atPeerPort;
  private int roundsInVain;
  private ByteString note = ByteString.EMPTY;

  PeerSurvey(Settings settings) {
    this.settings = settings;
  }

  /// Tells the running members with each further question why this one waits.
  void explain(String reason) {
    note = WaitingMembers.note(settings.initialAdvertisePeerUrls().getFirst().address(), reason);
  }

  /// A survey for a member with data, which must not pass for a process without any at its peer
  /// port.
  static PeerSurvey atFreePort(Settings settings) {
    var survey = new PeerSurvey(settings);
    survey.mayUsePeerPort = false;
    return survey;
  }

  /// One round of questions.
  ///
  /// @param addresses as [HttpUrl#address]
  /// @param own the response to others; the same at each call
  /// @return a standing for each address
  Map<String, Standing> ask(Set<String> addresses, Supplier<Standing.Waiting> own) {
    if (addresses.isEmpty()) {
      return Map.of();
    }
    // Others reach this process only at its peer port.
    boolean movesOn =
        !atPeerPort && settings.initialClusterState() != Settings.ClusterState.EXISTING;
    if (mayUsePeerPort && roundsInVain == (movesOn ? 1 : ROUNDS)) {
      stop();
      atPeerPort = !atPeerPort;
      roundsInVain = 0;
    }
    if (system == null) {
      system = start(own);
    }
    var responses = askAll(system, addresses);
    boolean stays = responses.values().stream().anyMatch(each -> each.keepsAskerAt(atPeerPort));
    roundsInVain = stays ? 0 : roundsInVain + 1;
    return responses;
  }

  private ActorSystem<Void> start(Supplier<Standing.Waiting> own) {
    if (certificates == null) {
      certificates = Certificates.open(settings, new NodeConfig(settings), new Metrics());
    }
    var setup =
        certificates
            .setup(new NodeConfig(settings), new PeerAddresses(0, Map.of()))
            .withSetup(SealedConfig.bootstrap(config(settings, atPeerPort)));
    ActorSystem<Void> started = ActorSystem.create(Behaviors.empty(), NodeConfig.SYSTEM, setup);
    StalledConnections.abortAtEndOf(started);
    Behavior<AskProtocol.Ask> responder =
        Behaviors.receiveMessage(ask -> {
          ask.replyTo()
              .tell(
                  ask.kind() == AskProtocol.Kind.MEMBERSHIP
                      ? own.get().encode(Announcement.in(ask).capabilities())
                      : new AskProtocol.Refused(EtcdError.NO_LEADER));
          return Behaviors.same();
        });
    var _ = started.systemActorOf(responder, AskProtocol.NAME, Props.empty());
    return started;
  }

  private void stop() {
    boolean released = system == null || end(system);
    system = null;
    if (!released && atPeerPort) {
      throw new InvalidSettings("remoting does not release the peer port: start the member again");
    }
  }

  @Override
  public void close() {
    try (var _ = certificates) {
      stop();
    }
  }

  /// @return whether the actor system has ended in time
  private static boolean end(ActorSystem<?> system) {
    system.terminate();
    try {
      system
          .getWhenTerminated()
          .toCompletableFuture()
          .get(TERMINATION.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return true;
    } catch (ExecutionException failed) {
      return true;
    } catch (TimeoutException stuck) {
      return false;
    }
  }

  /// The configuration of a member, but without its own rules for messages of other processes.
  /// Pekko's untrusted mode lets other processes do no more than answer.
  private static Config config(Settings settings, boolean atPeerPort) {
    var member = new NodeConfig(settings).file();
    return ConfigFactory.parseMap(
            Map.of(
                "pekko.actor.provider",
                JoiningRefProvider.class.getName(),
                "pekko.remote.artery.untrusted-mode",
                true,
                "pekko.remote.warn-about-direct-use",
                false))
        .withFallback(
            atPeerPort
                ? member
                : ConfigFactory.parseMap(
                        Map.of(
                            "pekko.remote.artery.canonical.port", 0,
                            "pekko.remote.artery.bind.port", 0))
                    .withFallback(member));
  }

  /// The first response needs a connection in each direction, which takes several round trips.
  private Duration answerTimeout() {
    return Collections.max(List.of(MIN_ANSWER_TIMEOUT, settings.electionTimeout()));
  }

  /// Asks a member that has responded to add this one.
  void requestJoin(String address) {
    var urls = settings.initialAdvertisePeerUrls().stream().map(HttpUrl::text).toList();
    ActorRefResolver.get(Objects.requireNonNull(system))
        .<JoinRequests.Join>resolveActorRef(inPekko(address) + JoinRequests.PATH)
        .tell(new JoinRequests.Join(urls));
  }

  private static String inPekko(String address) {
    return NodeConfig.address(HttpUrl.ofAddress(address));
  }

  private Map<String, Standing> askAll(ActorSystem<?> system, Set<String> addresses) {
    var asked = new LinkedHashMap<String, CompletableFuture<AskProtocol.Answer>>();
    addresses.forEach(address -> asked.put(address, askOne(system, inPekko(address))));
    var responses = new LinkedHashMap<String, Standing>();
    asked.forEach((address, response) ->
        responses.put(address, response.handle((each, _) -> Standing.decode(each)).join()));
    responses.forEach((address, standing) -> {
      if (standing instanceof Standing.Silent) {
        reconnect(system, inPekko(address));
      }
    });
    return responses;
  }

  /// Pekko quarantines the address of an actor system that has ended, such as that of another
  /// survey. Only a message for an `ActorSelection` then reaches its successor.
  private void reconnect(ActorSystem<?> system, String address) {
    var selection = Adapter.toClassic(system).actorSelection(address + AskProtocol.PATH);
    var _ = Patterns.ask(selection, new Identify(address), answerTimeout());
  }

  private CompletableFuture<AskProtocol.Answer> askOne(ActorSystem<?> system, String address) {
    var member =
        ActorRefResolver.get(system).<AskProtocol.Ask>resolveActorRef(address + AskProtocol.PATH);
    return AskPattern.<AskProtocol.Ask, AskProtocol.Answer>ask(
            member,
            replyTo ->
                new AskProtocol.Ask(
                    AskProtocol.Kind.MEMBERSHIP,
                    Announcement.OWN.toByteString().concat(note),
                    replyTo),
            answerTimeout(),
            system.scheduler())
        .toCompletableFuture();
  }
}
