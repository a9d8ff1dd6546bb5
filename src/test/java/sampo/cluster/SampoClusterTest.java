package sampo.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import com.typesafe.config.ConfigFactory;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import process.fixture.MemberFlags;
import process.fixture.Ports;
import sampo.SampoNode;
import sampo.client.Application;
import sampo.config.InvalidSettings;
import sampo.etcd.etcdserverpb.ClusterGrpc;
import sampo.etcd.etcdserverpb.MemberRemoveRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.fixture.LongTimeouts;
import sampo.fixture.Nodes;
import sampo.pekko.ClientSystem;
import sampo.pekko.SampoHealthCheck;
import sampo.pekko.ask.SampoStore;
import sampo.pekko.ask.Store;
import sampo.remoting.PortProbe;

/// A member in the actor system of an application, in real time. This class finds a wrong order of
/// the shutdown, and a stage that outlives the member.
@Tag("slow")
@ExtendWith(LongTimeouts.class)
@Timeout(180)
final class SampoClusterTest {

  private final int port = Ports.free();
  private final List<ActorSystem<Void>> nodes = new ArrayList<>();
  @TempDir private Path data;

  @AfterEach
  void stop() {
    nodes.forEach(ActorSystem::terminate);
    nodes.forEach(node -> done(node.getWhenTerminated()));
  }

  private static <T> T done(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private ActorSystem<Void> node(String name, String more) {
    var text =
        """
        include required(classpath("sampo-cluster.conf"))
        sampo.cluster {
          members.m1 = "127.0.0.1:%d"
          name = %s
          data-dir = "%s"
          flags = ["--listen-client-urls=http://127.0.0.1:%d", "--advertise-client-urls=http://a:1"]
        }
        sampo.limits.heap = 100%%
        pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
        pekko.cluster.jmx.enabled = off
        pekko.coordination.lease.sampo { heartbeat-timeout = 1 h, lease-operation-timeout = 90 s }
        sampo.pekko.time-to-live = 1 h
        """
            .formatted(port, name, data, Ports.free());
    var config =
        ConfigFactory.parseString(text + more)
            .withFallback(ConfigFactory.parseMap(Application.LONG_TIMEOUTS));
    ActorSystem<Void> node =
        ActorSystem.create(Behaviors.empty(), "shop", ConfigFactory.load(config));
    nodes.add(node);
    return node;
  }

  private static LocalMember member(ActorSystem<?> node) {
    return SampoCluster.get(node).member().orElseThrow();
  }

  /// The number of keys from one on.
  private static long keys(SampoNode member, String first) {
    var range =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(first))
            .setRangeEnd(ByteString.copyFrom(new byte[1]));
    return done(member.kv().range(range.build())).getCount();
  }

  /// The only member is that of the node, so it can have released nothing after its stop.
  @Test
  void leasesAndLocksAreReleasedAfterTheActorsHaveStoppedAndBeforeTheMemberDoes() {
    var node = node("m1", "");
    var running = done(member(node).whenReady());
    var lease = LeaseProvider.get(node).getLease("job", "pekko.coordination.lease.sampo", "one");
    var keysAtLoss = new CompletableFuture<Long>();
    assertThat(done(lease.acquire(_ -> keysAtLoss.complete(keys(running, "pekko/"))))).isTrue();
    var waitsForTheEnd = member(node).whenStopped().thenRun(() -> done(node.getWhenTerminated()));
    TestProbe<Store.OwnerEvent> owner = TestProbe.create(node);
    SampoStore.get(node).ref().tell(new Store.Acquire("lock", owner.ref()));
    owner.expectMessageClass(Store.Acquired.class);
    var heldAtStop = new CompletableFuture<Boolean>();
    node.systemActorOf(
        Behaviors.receive(Object.class)
            .onSignal(
                PostStop.class,
                _ -> {
                  heldAtStop.complete(lease.checkLease());
                  return Behaviors.same();
                })
            .build(),
        "worker",
        Props.empty());
    assertThat(keys(running, "lock/")).isEqualTo(2);

    done(CoordinatedShutdown.get(node).runAll(CoordinatedShutdown.unknownReason()));
    done(node.getWhenTerminated());

    assertThat(heldAtStop).isCompletedWithValue(true);
    assertThat(keysAtLoss).isCompletedWithValue(1L);
    assertThat(lease.checkLease()).isFalse();
    done(waitsForTheEnd);
    assertThat(running.whenStopped().toCompletableFuture()).isCompletedWithValue(null);
    assertThat(keys(done(member(node("m1", "")).whenReady()), "lock/")).isZero();
  }

  @Test
  void aFurtherNodeIsOnlyAClient() {
    var client = node("m4", "");
    done(member(node("m1", "")).whenReady());
    TestProbe<Store.WriteReply> probe = TestProbe.create(client);

    await()
        .until(() -> {
          SampoStore.get(client).ref().tell(new Store.Put("a", "1", probe.ref()));
          return probe.receiveMessage() instanceof Store.Written;
        });

    assertThat(SampoCluster.get(client).member()).isEmpty();
  }

  @Test
  void aMemberThatCannotStartSaysSoAndLeavesItsNodeRunning() throws IOException {
    try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      var node = node("m1", "");

      assertThatThrownBy(() -> done(member(node).whenStopped()))
          .hasCauseInstanceOf(InvalidSettings.class)
          .hasMessageContaining(Integer.toString(port));
      assertThatThrownBy(() -> done(member(node).whenReady()))
          .hasCauseInstanceOf(InvalidSettings.class);
      assertThat(node.getWhenTerminated().toCompletableFuture()).isNotDone();
    }
  }

  /// Otherwise a rolling restart would go on to the next member.
  @Test
  void aNodeIsReadyOnlyWhileItsOwnMemberServes() throws Exception {
    try (var others = new Nodes()) {
      others.startCluster(1);
      var node = node("m1", "sampo.client.endpoints = [\"%s\"]".formatted(others.clientUrl(0)));
      var check = new SampoHealthCheck(node.classicSystem());
      var member = done(member(node).whenReady());
      await().until(() -> done(check.get()));

      member.close();

      assertThat(done(check.get())).isFalse();
      assertThat(done(ClientSystem.get(node).client().get("a")).getCount()).isZero();
    }
  }

  @Test
  void aNodeEndsWhileItsMemberWaitsForTheOthers() {
    var node = node("m1", "sampo.cluster.members.m2 = \"127.0.0.1:%d\"".formatted(Ports.free()));
    var member = member(node);

    node.terminate();
    done(node.getWhenTerminated());

    assertThatThrownBy(() -> done(member.whenReady()))
        .hasCauseInstanceOf(CancellationException.class);
    done(member.whenStopped());
  }

  @Test
  void whenStoppedFailsIfTheClusterRemovesTheMember() throws Exception {
    try (var cluster = new Nodes()) {
      cluster.startCluster(2, "--strict-reconfig-check=false");
      var removed = cluster.nodes.getLast();
      var remove = MemberRemoveRequest.newBuilder().setID(removed.status().self().value()).build();
      var channel =
          Grpc.newChannelBuilder(
                  cluster.clientUrl(0).substring("http://".length()),
                  InsecureChannelCredentials.create())
              .build();
      try {
        ClusterGrpc.newBlockingStub(channel).memberRemove(remove);
      } finally {
        channel.shutdownNow();
      }

      assertThatThrownBy(() -> done(removed.whenStopped()))
          .hasCauseInstanceOf(SampoNode.Stopped.class)
          .hasMessageContaining("removed");
    }
  }

  @Test
  void theProbeOfAClientEndsItsConnectionWithoutAWarning() throws Exception {
    var flags = new MemberFlags("m1", data, Ports.free(), port, "", List.of());
    var logger = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    var log = new ListAppender<ILoggingEvent>();
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    try (var _ = Nodes.start(flags.inCluster("m1=" + flags.peerUrl()))) {
      logger.addAppender(log);
      send(PortProbe.bytes());
      assertThat(log.list).noneMatch(line -> line.getMessage().contains("rejected connection"));
      send("GET /version HTTP/1.1\r\nHost: other\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      assertThat(log.list).anyMatch(line -> line.getMessage().contains("rejected connection"));
    } finally {
      logger.detachAppender(log);
    }
  }

  /// Returns when the member has ended the connection.
  private void send(byte[] bytes) throws IOException {
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.getOutputStream().write(bytes);
      assertThat(socket.getInputStream().read()).isEqualTo(-1);
    } catch (SocketException reset) {
      // The member aborts the connection.
    }
  }

  @Test
  void whenReadyFailsIfTheMemberIsClosedWithoutAQuorum() throws InterruptedException {
    var flags = new MemberFlags("m1", data, Ports.free(), port, "", List.of());
    var peers = "m1=%s,m2=http://127.0.0.1:%d".formatted(flags.peerUrl(), Ports.free());
    var member = Nodes.start(flags.inCluster(peers));

    member.close();

    assertThatThrownBy(() -> done(member.whenReady())).hasCauseInstanceOf(SampoNode.Stopped.class);
    assertThat(member.whenStopped().toCompletableFuture()).isCompletedWithValue(null);
  }
}
