package sampo.peerport;

import actors.runtime.EventLoopDispatcher;
import com.typesafe.config.Config;
import io.netty.channel.Channel;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.AbstractActorWithTimers;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.SupervisorStrategy;
import org.apache.pekko.io.Dns;
import org.apache.pekko.io.Tcp;
import org.apache.pekko.io.dns.AAAARecord;
import org.apache.pekko.io.dns.ARecord;
import org.apache.pekko.io.dns.DnsProtocol;
import org.apache.pekko.pattern.Patterns;
import org.jspecify.annotations.Nullable;
import sampo.peerport.PeerConnection.Ready;
import sampo.remoting.SchedulerTime;
import sampo.util.threads.Threads;

/// Gives Pekko remoting its connections, in the place of Pekko's manager of TCP. It understands
/// those messages of `org.apache.pekko.io.Tcp` that remoting sends.
///
/// Pekko's own sockets have no limits, do not tell whose certificate belongs to a connection, and
/// need a second thread and more actors for each message.
///
/// 1. `Bind` opens the peer port. Each connection to it waits until TLS has identified the other
///    side, and until remoting asks for the next one (`ResumeAccepting`).
/// 2. `Connect` resolves the host with [PeerNames], and opens a connection to one of its addresses.
/// 3. Each connection gets a [PeerConnection], which introduces itself to remoting.
final class PeerPort extends AbstractActorWithTimers {

  /// The path of Pekko's manager of TCP connections.
  private static final String PATH = "/system/IO-TCP";

  /// The resolver has timeouts of its own, such as 5 s before it asks the next server. This one is
  /// longer, so that a late response still counts.
  private static final Duration DNS_TIMEOUT = Duration.ofSeconds(30);

  private record Listening(Channel port, ActorRef server) {}

  private record Sweep() {}

  private record Accepted(Ready connection) {}

  private record Opened(Ready connection, ActorRef stream) {}

  private final EventLoopDispatcher sockets;
  private final boolean ownsThread;
  private final PeerChannels channels;
  private final PeerNames names;
  private final Deque<Ready> accepted = new ArrayDeque<>();
  private @Nullable Listening listening;

  /// The number of connections that remoting has asked for.
  private int wanted;

  private long started;

  private PeerPort(Refusals refusals) {
    var settings = getContext().getSystem().settings();
    var shared = EventLoopDispatcher.current();
    // An operator may have given the dispatcher another executor.
    ownsThread = shared == null;
    sockets = shared != null ? shared : new EventLoopDispatcher(Threads.named("peer-sockets"));
    var tls = settings.setup().get(PeerTls.class).orElse(null);
    var filter = InboundFilter.of(getContext().getSystem());
    channels =
        new PeerChannels(
            sockets,
            PeerPortSettings.silenceTimeout(settings.config()),
            tls,
            address -> filter != null && filter.takesBulk(address),
            filter == null ? _ -> {} : filter::noteBulkConnectionLost,
            new InboundLimits(settings.config()),
            RemotingClients.of(getContext().getSystem()),
            refusals);
    var system = getContext().getSystem();
    names = new PeerNames(host -> lookUp(system, host), SchedulerTime.of(system), sockets);
  }

  /// The actor that is started at a path: this one for the manager of TCP, otherwise `pekko`.
  static Props inPlaceOf(Props pekko, ActorPath path, Config config, Refusals refusals) {
    return path.toStringWithoutAddress().equals(PATH)
        ? Props.create(PeerPort.class, () -> new PeerPort(refusals))
            .withDeploy(pekko.deploy())
            .withDispatcher(PeerDispatcher.ofSockets(config))
        : pekko;
  }

  @Override
  public SupervisorStrategy supervisorStrategy() {
    return SupervisorStrategy.stoppingStrategy();
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .match(Tcp.Bind.class, this::onBind)
        .match(Listening.class, this::onListening)
        .match(Sweep.class, _ -> channels.clients().sweep())
        .match(Accepted.class, this::onAccepted)
        .match(Tcp.ResumeAccepting.class, this::onResumeAccepting)
        .match(Tcp.Unbind$.class, _ -> onUnbind(getSender()))
        .match(Tcp.Connect.class, connect -> onConnect(connect, getSender()))
        .match(Opened.class, opened -> start(opened.connection(), opened.stream()))
        .build();
  }

  private void onBind(Tcp.Bind bind) {
    ActorRef self = getSelf();
    var bound = channels.bind(bind, connection -> self.tell(new Accepted(connection), self));
    await(bind, bound, port -> new Listening(port, bind.handler()));
  }

  private void onListening(Listening now) {
    listening = now;
    getTimers().startTimerWithFixedDelay(Sweep.class, new Sweep(), RemotingClients.SWEEP_INTERVAL);
    now.server().tell(new Tcp.Bound((InetSocketAddress) now.port().localAddress()), getSelf());
  }

  /// Connections that have ended while they waited are dropped, so that [InboundLimits] bounds this
  /// queue too.
  private void onAccepted(Accepted next) {
    accepted.removeIf(waiting -> !waiting.channel().isOpen());
    accepted.add(next.connection());
    handOver();
  }

  private void onResumeAccepting(Tcp.ResumeAccepting resume) {
    wanted = resume.batchSize();
    handOver();
  }

  private void handOver() {
    for (; listening != null && wanted > 0 && !accepted.isEmpty(); wanted--) {
      start(accepted.remove(), listening.server());
    }
  }

  private void onUnbind(ActorRef server) {
    getTimers().cancelAll();
    if (listening != null) {
      ActorRef self = getSelf();
      var _ = listening.port().close().addListener(_ -> server.tell(Tcp.Unbound$.MODULE$, self));
      listening = null;
    }
  }

  private void onConnect(Tcp.Connect connect, ActorRef stream) {
    var opened =
        resolve(connect.remoteAddress().getHostString())
            .thenComposeAsync(addresses -> channels.connect(connect, addresses), sockets);
    await(connect, opened, connection -> new Opened(connection, stream));
  }

  private CompletionStage<PeerNames.Addresses> resolve(String host) {
    InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
    return literal != null
        ? CompletableFuture.completedFuture(PeerNames.Addresses.current(List.of(literal)))
        : CompletableFuture.completedFuture(host).thenComposeAsync(names::resolve, sockets);
  }

  private static CompletionStage<List<InetAddress>> lookUp(ActorSystem system, String host) {
    ActorRef dns = Dns.get(system).manager();
    return Patterns.ask(dns, DnsProtocol.resolve(host), DNS_TIMEOUT)
        .thenApply(answer -> addressesIn((DnsProtocol.Resolved) answer));
  }

  /// All addresses, with the one first that the JVM prefers.
  private static List<InetAddress> addressesIn(DnsProtocol.Resolved answer) {
    var addresses = new ArrayList<InetAddress>();
    try {
      addresses.add(answer.address());
    } catch (UnknownHostException unknown) {
      throw new CompletionException(unknown);
    }
    for (var record : answer.getRecords()) {
      if (record instanceof ARecord four) {
        addresses.add(four.ip());
      } else if (record instanceof AAAARecord six) {
        addresses.add(six.ip());
      }
    }
    return addresses.stream().distinct().toList();
  }

  /// Sends the result of a command to this actor, or its failure to the sender of the command.
  private <T> void await(Tcp.Command command, CompletionStage<T> result, Function<T, Record> next) {
    ActorRef self = getSelf();
    ActorRef commander = getSender();
    result.whenComplete((value, failure) -> {
      if (failure == null) {
        self.tell(next.apply(value), self);
      } else {
        var cause = failure instanceof CompletionException ? failure.getCause() : failure;
        commander.tell(command.failureMessage().withCause(cause), self);
      }
    });
  }

  /// `StalledConnections` finds the actors by their names.
  private void start(Ready connection, ActorRef commander) {
    var props =
        PeerConnection.props(connection, commander)
            .withDispatcher(getContext().getProps().dispatcher());
    getContext().actorOf(props, "connection-" + started++);
  }

  @Override
  public void postStop() {
    if (ownsThread) {
      sockets.shutdown();
    } else if (listening != null) {
      var _ = listening.port().close();
    }
  }
}
