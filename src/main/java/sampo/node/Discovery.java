package sampo.node;

import actors.peers.JoinRequests;
import actors.peers.PeerAddresses;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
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
/// 2. It asks the members that `--initial-cluster` names until one of them lists the peer URL of
///    this member. The list in `--initial-cluster` may have another order, and members that were
///    removed.
/// 3. As long as none does, this member has not been added yet, or the names of the others are not
///    in the DNS yet. It repeats the question every second, and says what it waits for. A member
///    that joins by itself (`auto`) asks the ones that answer to add it.
/// 4. If nobody answers a first member that joins by itself, no cluster runs, and it begins one.
///    This needs no proof: if the others only could not be reached, they refuse the member when it
///    has started, or know that it has lost its data ([actors.Bootstrapping]).
final class Discovery implements DataDirectory.Joining {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(2);

  /// The number of rounds after which the log says again what this member waits for, and after
  /// which the other port is tried if nobody has answered.
  private static final int ROUNDS = 10;

  /// The time in which an actor system usually ends. On a busy machine, remoting sometimes never
  /// ends if it has just connected to other members, and keeps its port.
  private static final Duration TERMINATION = Duration.ofSeconds(10);

  /// @return null if no cluster runs, and this member begins it
  /// @throws InvalidSettings if the thread is interrupted, because the process shall end
  @Override
  public @Nullable Identity find(Settings settings) {
    try (var certificates = Certificates.open(settings, new NodeConfig(settings), new Metrics())) {
      for (boolean atPeerPort = false; ; atPeerPort = !atPeerPort) {
        var found = find(settings, certificates, atPeerPort);
        if (found != null
            || (atPeerPort && settings.initialClusterState() == Settings.ClusterState.AUTO)) {
          return found;
        }
      }
    }
  }

  private static @Nullable Identity find(
      Settings settings, Certificates certificates, boolean atPeerPort) {
    var setup =
        certificates
            .setup(new NodeConfig(settings), new PeerAddresses(0, Map.of()))
            .withSetup(BootstrapSetup.create(config(settings, atPeerPort)));
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), NodeConfig.SYSTEM, setup);
    StalledConnections.abortAtEndOf(system);
    boolean released;
    Identity found;
    try {
      found = find(settings, system);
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

  /// @return null if nobody answers
  private static @Nullable Identity find(Settings settings, ActorSystem<?> system) {
    var urls = settings.initialAdvertisePeerUrls();
    var own = urls.stream().map(HttpUrl::text).toList();
    var others =
        settings.initialCluster().members().values().stream()
            .flatMap(List::stream)
            .filter(url -> !urls.contains(url))
            .map(NodeConfig::address)
            .toList();
    int silent = 0;
    for (int round = 0; ; round++) {
      var lists = ask(system, others);
      for (MemberListResponse list : lists.values()) {
        var self = find(list, own);
        if (self != null) {
          return new Identity(
              list.getHeader().getClusterId(), new MemberId(self.getID()), membership(list));
        }
      }
      silent = lists.isEmpty() ? silent + 1 : 0;
      if (silent == ROUNDS
          || (silent > 0 && settings.initialClusterState() == Settings.ClusterState.AUTO)) {
        return null;
      }
      if (settings.initialClusterState().joinsByItself()) {
        lists.keySet().stream().limit(1).forEach(address -> join(system, address, own));
      }
      if (round % ROUNDS == 0) {
        LOGGER.info(explain(settings.initialClusterState()), others, own);
      }
      pause();
    }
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
      Thread.currentThread().interrupt();
      throw new InvalidSettings("stopped before the member has joined the cluster");
    }
  }

  private static void join(ActorSystem<?> system, String address, List<String> own) {
    ActorRefResolver.get(system)
        .<JoinRequests.Join>resolveActorRef(address + JoinRequests.PATH)
        .tell(new JoinRequests.Join(own));
  }

  /// Asks all addresses at once for the members.
  ///
  /// @return the answers by address; those that do not answer are missing
  private static Map<String, MemberListResponse> ask(ActorSystem<?> system, List<String> others) {
    var asked = new LinkedHashMap<String, CompletableFuture<AskProtocol.Answer>>();
    others.forEach(address -> asked.put(address, ask(system, address)));
    var lists = new LinkedHashMap<String, MemberListResponse>();
    asked.forEach(
        (address, answer) -> {
          var list = list(address, answer);
          if (list != null) {
            lists.put(address, list);
          }
        });
    return lists;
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

  private static @Nullable MemberListResponse list(
      String address, CompletableFuture<AskProtocol.Answer> answer) {
    try {
      return answer.join() instanceof AskProtocol.Done(var response)
          ? MemberListResponse.parseFrom(response)
          : null;
    } catch (CompletionException noAnswer) {
      return null;
    } catch (InvalidProtocolBufferException malformed) {
      LOGGER.warn("{} does not answer like a member: {}", address, malformed.getMessage());
      return null;
    }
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
