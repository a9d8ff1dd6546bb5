package sampo.node;

import actors.peers.JoinRequests;
import actors.peers.PeerAddresses;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.pattern.Patterns;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.api.ask.AskProtocol;
import sampo.api.ask.AskProtocol.Announcement;
import sampo.config.HttpUrl;
import sampo.config.InvalidSettings;
import sampo.config.Settings;
import sampo.monitoring.metrics.Metrics;
import sampo.node.components.Certificates;
import sampo.node.components.NodeConfig;
import sampo.remoting.StalledConnections;
import sampo.remoting.peerport.JoiningRefProvider;

/// Asks the other processes of a cluster for their [Standing], before this one starts its member.
///
/// 1. A temporary actor system starts at any free port. If no member responds there, because a
///    firewall admits connections to the peer port only, another one starts at that port, and so on
///    in turn.
/// 2. It asks all others at once, every second, until the caller has decided.
/// 3. Meanwhile it tells its own standing to everybody who asks.
///
/// @param others lists the URLs to ask, again each round
record PeerSurvey(Settings settings, Standing.Waiting own, Supplier<List<HttpUrl>> others) {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");
  private static final Duration MIN_ANSWER_TIMEOUT = Duration.ofSeconds(2);

  /// The number of rounds after which the log says again what this member waits for, and after
  /// which the other port is tried if nobody has answered.
  private static final int ROUNDS = 10;

  /// The time in which an actor system usually ends. On a busy machine, remoting sometimes never
  /// ends if it has just connected to other members, and keeps its port.
  private static final Duration TERMINATION = Duration.ofSeconds(10);

  /// The responses to one question.
  ///
  /// @param others by address; all that were asked
  /// @param isLogged whether it is time to log what this member waits for
  /// @param join asks the member at an address to add this one
  record Round(Map<String, Standing> others, boolean isLogged, Consumer<String> join) {

    /// The running members, by address.
    Map<String, Standing.Serving> serving() {
      var serving = new LinkedHashMap<String, Standing.Serving>();
      others.forEach(
          (address, standing) -> {
            if (standing instanceof Standing.Serving member) {
              serving.put(address, member);
            }
          });
      return serving;
    }

    /// The addresses whose standing is not as wanted.
    List<String> except(Predicate<Standing> wanted) {
      return others.keySet().stream().filter(each -> !wanted.test(others.get(each))).toList();
    }
  }

  /// The peer URLs of the others in `--initial-cluster`, and with `--leave-on-scale-in` of all
  /// other pods of the StatefulSet.
  ///
  /// @param needsAll whether to wait for the API server, because none may be missing
  static List<HttpUrl> othersOf(Settings settings, boolean needsAll) {
    var own = settings.initialAdvertisePeerUrls();
    var urls = new ArrayList<HttpUrl>();
    settings.initialCluster().members().values().forEach(urls::addAll);
    for (int round = 0; settings.service().membership().leaveOnScaleIn(); round++) {
      try {
        urls.addAll(StatefulSet.ofThisPod().peerUrls(settings.name(), own.getFirst()));
        break;
      } catch (IOException | RuntimeException failed) {
        if (!needsAll) {
          break;
        }
        if (round % ROUNDS == 0) {
          LOGGER.warn(
              "waits until the API server of Kubernetes lists the pods that may have a cluster;"
                  + " the service account must be allowed to get the StatefulSet: {}",
              failed.toString());
        }
        pause();
      } catch (InterruptedException ended) {
        throw stopped();
      }
    }
    return urls.stream().filter(url -> !own.contains(url)).distinct().toList();
  }

  /// Asks until a round leads to a decision.
  ///
  /// @throws InvalidSettings if the thread is interrupted, because the process shall end
  <T> T until(Function<Round, Optional<T>> decide) {
    try (var certificates = Certificates.open(settings, new NodeConfig(settings), new Metrics())) {
      for (boolean atPeerPort = false; ; atPeerPort = !atPeerPort) {
        var decision = fromPort(certificates, atPeerPort, decide);
        if (decision.isPresent()) {
          return decision.get();
        }
      }
    }
  }

  private <T> Optional<T> fromPort(
      Certificates certificates, boolean atPeerPort, Function<Round, Optional<T>> decide) {
    var setup =
        certificates
            .setup(new NodeConfig(settings), new PeerAddresses(0, Map.of()))
            .withSetup(BootstrapSetup.create(config(settings, atPeerPort)));
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), NodeConfig.SYSTEM, setup);
    StalledConnections.abortAtEndOf(system);
    boolean released;
    Optional<T> decision;
    try {
      Behavior<AskProtocol.Ask> responder =
          Behaviors.receiveMessage(
              ask -> {
                ask.replyTo().tell(own.encode(Announcement.in(ask).capabilities()));
                return Behaviors.same();
              });
      var _ = system.systemActorOf(responder, AskProtocol.NAME, Props.empty());
      decision = rounds(system, atPeerPort, decide);
    } finally {
      released = end(system);
    }
    if (!released && atPeerPort) {
      throw new InvalidSettings("remoting does not release the peer port: start the member again");
    }
    return decision;
  }

  /// @return empty if the other port is to be tried
  private <T> Optional<T> rounds(
      ActorSystem<?> system, boolean atPeerPort, Function<Round, Optional<T>> decide) {
    // Others reach this process only at its peer port.
    boolean movesOn = !atPeerPort && settings.initialClusterState().joinsByItself();
    for (int number = 0, silent = 0; ; number++) {
      var responses = ask(system);
      silent =
          responses.values().stream().anyMatch(Standing.Serving.class::isInstance) ? 0 : silent + 1;
      boolean isLast = silent == (movesOn ? 1 : ROUNDS);
      var round = new Round(responses, number % ROUNDS == 0 && !isLast, to -> join(system, to));
      var decision = decide.apply(round);
      if (decision.isPresent() || isLast) {
        return decision;
      }
      pause();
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

  private static void pause() {
    try {
      TimeUnit.SECONDS.sleep(1);
    } catch (InterruptedException ended) {
      throw stopped();
    }
  }

  private static InvalidSettings stopped() {
    Thread.currentThread().interrupt();
    return new InvalidSettings("stopped before the member has joined the cluster");
  }

  /// The first response needs a connection in each direction, which takes several round trips.
  private Duration answerTimeout() {
    return Collections.max(List.of(MIN_ANSWER_TIMEOUT, settings.electionTimeout()));
  }

  private void join(ActorSystem<?> system, String address) {
    var urls = settings.initialAdvertisePeerUrls().stream().map(HttpUrl::text).toList();
    ActorRefResolver.get(system)
        .<JoinRequests.Join>resolveActorRef(address + JoinRequests.PATH)
        .tell(new JoinRequests.Join(urls));
  }

  private Map<String, Standing> ask(ActorSystem<?> system) {
    var asked = new LinkedHashMap<String, CompletableFuture<AskProtocol.Answer>>();
    for (HttpUrl url : others.get()) {
      asked.computeIfAbsent(NodeConfig.address(url), address -> ask(system, address));
    }
    var responses = new LinkedHashMap<String, Standing>();
    asked.forEach(
        (address, response) ->
            responses.put(address, response.handle((each, _) -> Standing.decode(each)).join()));
    responses.forEach(
        (address, standing) -> {
          if (standing instanceof Standing.Silent) {
            reconnect(system, address);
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

  private CompletableFuture<AskProtocol.Answer> ask(ActorSystem<?> system, String address) {
    var member =
        ActorRefResolver.get(system).<AskProtocol.Ask>resolveActorRef(address + AskProtocol.PATH);
    return AskPattern.<AskProtocol.Ask, AskProtocol.Answer>ask(
            member,
            replyTo ->
                new AskProtocol.Ask(
                    AskProtocol.Kind.MEMBERSHIP, Announcement.OWN.toByteString(), replyTo),
            answerTimeout(),
            system.scheduler())
        .toCompletableFuture();
  }
}
