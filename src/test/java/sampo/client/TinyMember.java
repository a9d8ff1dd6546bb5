package sampo.client;

import com.google.protobuf.ByteString;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import sampo.api.MemberServices;
import sampo.api.ask.AskProtocol;
import sampo.api.pekko.AskServer;
import sampo.config.ApplicationConf;
import sampo.etcd.EtcdError;
import sampo.fixture.JvmMember;

/// The remoting port of a [JvmMember]: the shipped [AskServer] in an actor system of its own,
/// behind a guard that loses or rejects the requests that a test chooses. After [#close] clients no
/// longer reach the member, but its peers do.
public final class TinyMember implements AutoCloseable {

  static final int FRAME = 1 << 20;

  final long id;
  final ActorSystem<Void> system;

  /// The received requests, in order.
  final List<AskProtocol.Kind> asked = new CopyOnWriteArrayList<>();

  /// Decides whether a request reaches the services. If it returns false, it can answer the request
  /// itself or leave it without an answer.
  volatile Predicate<AskProtocol.Ask> guard = _ -> true;

  private final JvmMember member;
  private volatile @Nullable ActorRef<AskProtocol.Ask> server;

  TinyMember(TinyCluster cluster, long id, Config config) {
    this.id = id;
    this.system = ActorSystem.create(Behaviors.empty(), "sampo", config);
    member = cluster.publish(id, "http://" + address());
    member.readInline();
    var keeper =
        AskServer.create(
            services(), cluster.memory.calls(), FRAME - (4 << 10), member.time(), _ -> {});
    var _ = system.systemActorOf(guarded(keeper), AskProtocol.NAME, Props.empty());
  }

  static Config config(String provider, int port) {
    return ConfigFactory.parseMap(
            Map.of(
                "pekko.actor.provider", provider,
                "pekko.remote.artery.canonical.hostname", "127.0.0.1",
                "pekko.remote.artery.canonical.port", port,
                "pekko.remote.artery.advanced.maximum-frame-size", FRAME,
                "pekko.remote.artery.advanced.buffer-pool-size", 8))
        .withFallback(ApplicationConf.load());
  }

  private Behavior<AskProtocol.Ask> guarded(Behavior<AskProtocol.Ask> keeper) {
    return Behaviors.setup(context -> {
      var inside = context.spawn(keeper, "keeper");
      server = inside;
      return Behaviors.receiveMessage(ask -> {
        asked.add(ask.kind());
        if (guard.test(ask)) {
          inside.tell(ask);
        }
        return Behaviors.same();
      });
    });
  }

  /// The actor behind the guard.
  ActorRef<AskProtocol.Ask> server() {
    return Objects.requireNonNull(server);
  }

  /// Serves a request that the guard has held back.
  void serve(AskProtocol.Ask ask) {
    server().tell(ask);
  }

  /// Serves a request, and loses the answer.
  void serveWithoutAnswer(AskProtocol.Ask ask) {
    ActorRef<AskProtocol.Answer> nobody = system.deadLetters();
    serve(new AskProtocol.Ask(ask.kind(), ask.request(), nobody, ask.token(), ask.write()));
  }

  public MemberServices services() {
    return member.services();
  }

  /// The address as `host:port`.
  public String address() {
    return "127.0.0.1:" + port();
  }

  int port() {
    return addressOf(system).getPort().orElseThrow();
  }

  static Address addressOf(ActorSystem<?> system) {
    return ((ExtendedActorSystem) Adapter.toClassic(system)).provider().getDefaultAddress();
  }

  /// Rejects all requests of a kind, until [#serveAll].
  ///
  /// @return counts them
  public AtomicInteger reject(AskProtocol.Kind kind, EtcdError error) {
    return reject((own, _) -> own == kind, error);
  }

  /// The same for the requests that match by their kind and their encoded message.
  public AtomicInteger reject(BiPredicate<AskProtocol.Kind, ByteString> matches, EtcdError error) {
    var rejected = new AtomicInteger();
    guard =
        ask -> {
          boolean isRejected = matches.test(ask.kind(), ask.request());
          if (isRejected) {
            ask.replyTo().tell(new AskProtocol.Refused(error));
            rejected.incrementAndGet();
          }
          return !isRejected;
        };
    return rejected;
  }

  public void serveAll() {
    guard = _ -> true;
  }

  long count(AskProtocol.Kind kind) {
    return asked.stream().filter(kind::equals).count();
  }

  @Override
  public void close() {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().join();
  }
}
