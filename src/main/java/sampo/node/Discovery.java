package sampo.node;

import actors.peers.JoinRequests;
import actors.peers.PeerAddresses;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.api.ask.AskProtocol;
import sampo.config.HttpUrl;
import sampo.config.Identity;
import sampo.config.InvalidSettings;
import sampo.config.Settings;
import sampo.etcd.etcdserverpb.Member;
import sampo.etcd.etcdserverpb.MemberListResponse;
import sampo.metrics.Metrics;
import sampo.node.components.Certificates;
import sampo.node.components.NodeConfig;
import sampo.node.datadir.DataDirectory;
import sampo.raft.MemberId;
import sampo.raft.Membership;
import sampo.remoting.StalledConnections;
import sampo.remoting.peerport.JoiningRefProvider;

/// Asks the members of an existing cluster who they are, for a member that joins it without data
/// (`--initial-cluster-state=existing` or `auto`).
///
/// 1. A temporary actor system starts at any free port. If nobody answers there, because a firewall
///    admits connections to the peer port only, another one starts at that port, and so on in turn.
/// 2. It asks the members that `--initial-cluster` names, and with `--leave-on-scale-in` all pods
///    of its StatefulSet, until one of them lists the peer URL of this member. The list in
///    `--initial-cluster` may have another order, and members that were removed.
/// 3. As long as none does, this member has not been added yet, or the names of the others are not
///    in the DNS yet. It repeats the question every second, and says what it waits for. A member
///    that joins by itself (`auto`) asks the ones that answer to add it.
/// 4. Meanwhile it tells everybody who asks that it has no data. An initial member (`auto`)
///    bootstraps the cluster only if **all** others have told it so in one round, and none of them
///    would bootstrap another cluster. Silence proves nothing: the silent one may have the data.
public final class Discovery implements DataDirectory.Joining {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(2);

  /// The number of rounds after which the log says again what this member waits for, and after
  /// which the other port is tried if nobody has answered.
  private static final int ROUNDS = 10;

  /// The time in which an actor system usually ends. On a busy machine, remoting sometimes never
  /// ends if it has just connected to other members, and keeps its port.
  private static final Duration TERMINATION = Duration.ofSeconds(10);

  /// The response of a member that has no data and would not bootstrap a cluster.
  private static final String NO_DATA = "this member has no data";

  /// The result of asking from one port.
  private sealed interface Outcome {}

  private record Listed(Identity identity) implements Outcome {}

  private enum NotListed implements Outcome {
    NOBODY_HAS_DATA,
    NO_MEMBER_RESPONDS
  }

  /// @return null if no cluster exists, and this member bootstraps it
  /// @throws InvalidSettings if the thread is interrupted, because the process shall end
  @Override
  public @Nullable Identity find(Settings settings) {
    if (settings.initialClusterState() == Settings.ClusterState.AUTO
        && others(settings).isEmpty()) {
      return null;
    }
    try (var certificates = Certificates.open(settings, new NodeConfig(settings), new Metrics())) {
      for (boolean atPeerPort = false; ; atPeerPort = !atPeerPort) {
        switch (find(settings, certificates, atPeerPort)) {
          case Listed(var identity) -> {
            return identity;
          }
          case NotListed.NOBODY_HAS_DATA -> {
            return null;
          }
          case NotListed.NO_MEMBER_RESPONDS -> {}
        }
      }
    }
  }

  /// The addresses to ask. An initial member waits for the API server, because it must know all.
  private static List<String> others(Settings settings) {
    var own = settings.initialAdvertisePeerUrls();
    var urls = new ArrayList<HttpUrl>();
    settings.initialCluster().members().values().forEach(urls::addAll);
    for (int round = 0; settings.service().membership().leaveOnScaleIn(); round++) {
      try {
        urls.addAll(StatefulSet.ofThisPod().peerUrls(settings.name(), own.getFirst()));
        break;
      } catch (IOException | RuntimeException failed) {
        if (settings.initialClusterState() != Settings.ClusterState.AUTO) {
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
    return urls.stream()
        .filter(url -> !own.contains(url))
        .map(NodeConfig::address)
        .distinct()
        .toList();
  }

  private static Outcome find(Settings settings, Certificates certificates, boolean atPeerPort) {
    var setup =
        certificates
            .setup(new NodeConfig(settings), new PeerAddresses(0, Map.of()))
            .withSetup(BootstrapSetup.create(config(settings, atPeerPort)));
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), NodeConfig.SYSTEM, setup);
    StalledConnections.abortAtEndOf(system);
    boolean released;
    Outcome found;
    try {
      var noData = new AskProtocol.Failed(noData(settings));
      Behavior<AskProtocol.Ask> responder =
          Behaviors.receiveMessage(
              ask -> {
                ask.replyTo().tell(noData);
                return Behaviors.same();
              });
      var _ = system.systemActorOf(responder, AskProtocol.NAME, Props.empty());
      // Others reach this member only at its peer port.
      boolean movesOn = !atPeerPort && settings.initialClusterState().joinsByItself();
      found = find(settings, system, movesOn ? 1 : ROUNDS);
    } finally {
      released = end(system);
    }
    if (!released && atPeerPort) {
      throw new InvalidSettings("remoting does not release the peer port: start the member again");
    }
    return found;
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

  private static String noData(Settings settings) {
    return settings.initialClusterState() == Settings.ClusterState.AUTO
        ? "%s, and would bootstrap the cluster %x"
            .formatted(NO_DATA, settings.initialCluster().clusterId())
        : NO_DATA;
  }

  /// @param maxSilent the rounds without the response of a member after which it gives up
  private static Outcome find(Settings settings, ActorSystem<?> system, int maxSilent) {
    var own = settings.initialAdvertisePeerUrls().stream().map(HttpUrl::text).toList();
    var state = settings.initialClusterState();
    for (int round = 0, silent = 0; ; round++) {
      var others = others(settings);
      var responses = ask(system, others);
      var lists = lists(responses);
      for (MemberListResponse list : lists.values()) {
        var self = find(list, own);
        if (self != null) {
          long cluster = list.getHeader().getClusterId();
          return new Listed(new Identity(cluster, new MemberId(self.getID()), membership(list)));
        }
      }
      var unknown = others.stream().filter(o -> !hasNoData(responses.get(o), settings)).toList();
      if (state == Settings.ClusterState.AUTO && unknown.isEmpty()) {
        LOGGER.info("none of {} has data: this member bootstraps the cluster", others);
        return NotListed.NOBODY_HAS_DATA;
      }
      silent = lists.isEmpty() ? silent + 1 : 0;
      if (silent == maxSilent) {
        return NotListed.NO_MEMBER_RESPONDS;
      }
      if (state.joinsByItself()) {
        lists.keySet().stream().limit(1).forEach(address -> join(system, address, own));
      }
      if (round % ROUNDS == 0 && state == Settings.ClusterState.AUTO && lists.isEmpty()) {
        LOGGER.info(
            "has no data, and bootstraps no cluster while {} may have one. They must run, with the"
                + " same --initial-cluster; if they are lost, use --initial-cluster-state=new",
            unknown);
      } else if (round % ROUNDS == 0) {
        LOGGER.info(explain(state), others, own);
      }
      pause();
    }
  }

  private static boolean hasNoData(AskProtocol.@Nullable Answer response, Settings settings) {
    return response instanceof AskProtocol.Failed(var reason)
        && (reason.equals(NO_DATA) || reason.equals(noData(settings)));
  }

  private static String explain(Settings.ClusterState state) {
    return state.joinsByItself()
        ? "waits until one of {} has added a member at {}"
        : "waits until one of {} lists a member at {}: if it was not added yet, do so with \"sampo"
            + " member add\"";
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

  private static void join(ActorSystem<?> system, String address, List<String> own) {
    ActorRefResolver.get(system)
        .<JoinRequests.Join>resolveActorRef(address + JoinRequests.PATH)
        .tell(new JoinRequests.Join(own));
  }

  /// Asks all addresses at once for the members.
  ///
  /// @return the answers by address; those that do not answer are missing
  private static Map<String, AskProtocol.Answer> ask(ActorSystem<?> system, List<String> others) {
    var asked = new LinkedHashMap<String, CompletableFuture<AskProtocol.Answer>>();
    others.forEach(address -> asked.put(address, ask(system, address)));
    var responses = new LinkedHashMap<String, AskProtocol.Answer>();
    asked.forEach(
        (address, response) -> {
          if (response.handle((_, timeout) -> timeout == null).join()) {
            responses.put(address, response.join());
          }
        });
    return responses;
  }

  private static CompletableFuture<AskProtocol.Answer> ask(ActorSystem<?> system, String address) {
    var member =
        ActorRefResolver.get(system).<AskProtocol.Ask>resolveActorRef(address + AskProtocol.PATH);
    return AskPattern.<AskProtocol.Ask, AskProtocol.Answer>ask(
            member,
            replyTo -> new AskProtocol.Ask(AskProtocol.Kind.MEMBERSHIP, ByteString.EMPTY, replyTo),
            ANSWER_TIMEOUT,
            system.scheduler())
        .toCompletableFuture();
  }

  /// The responses of running members.
  private static Map<String, MemberListResponse> lists(Map<String, AskProtocol.Answer> responses) {
    var lists = new LinkedHashMap<String, MemberListResponse>();
    responses.forEach(
        (address, response) -> {
          try {
            if (response instanceof AskProtocol.Done(var list)) {
              lists.put(address, MemberListResponse.parseFrom(list));
            }
          } catch (InvalidProtocolBufferException malformed) {
            LOGGER.warn("{} does not answer like a member: {}", address, malformed.getMessage());
          }
        });
    return lists;
  }

  private static @Nullable Member find(MemberListResponse list, List<String> own) {
    return list.getMembersList().stream()
        .filter(member -> member.getPeerURLsList().stream().anyMatch(own::contains))
        .findFirst()
        .orElse(null);
  }

  private static Membership membership(MemberListResponse list) {
    var voters = new ArrayList<MemberId>();
    var learners = new ArrayList<MemberId>();
    var urls = new TreeMap<MemberId, List<String>>();
    for (Member member : list.getMembersList()) {
      var id = new MemberId(member.getID());
      (member.getIsLearner() ? learners : voters).add(id);
      urls.put(id, List.copyOf(member.getPeerURLsList()));
    }
    return new Membership(voters, learners, Set.of(), urls);
  }
}
