package sampo.peerport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static sampo.peerport.PlainRemoting.refusals;
import static sampo.peerport.PlainRemoting.resolve;

import actors.peers.PeerAddresses;
import com.google.protobuf.ByteString;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.remote.artery.RemoteInstrument;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.api.ask.AskProtocol;
import sampo.client.transport.PeerSecret;
import sampo.config.ApplicationConf;
import sampo.fixture.AwaitTimeout;
import sampo.monitoring.metrics.Metrics;
import sampo.raft.MemberId;
import sampo.remoting.StalledConnections;
import sampo.tls.LiveTls;
import sampo.tls.SharedSecret;

/// A member understands the frames that Pekko remoting really sends for an application. It has a
/// secret, so it checks each of them, and it has a place for one application.
final class ApplicationFramesTest {

  private static final String ADVANCED = "pekko.remote.artery.advanced.";

  private final PlainRemoting applications = new PlainRemoting();
  private final CompletableFuture<Object> request = new CompletableFuture<>();
  private Path applicationSecret;
  private LiveTls tls;
  private ActorSystem member;
  private String server;

  @BeforeEach
  void startMember(@TempDir Path directory) throws IOException {
    Path secret = Files.writeString(directory.resolve("members"), "0f".repeat(32));
    applicationSecret =
        Files.writeString(
            directory.resolve("applications"), SharedSecret.ofApplications(secret).getFirst());
    tls = PeerSecret.open(ConfigFactory.parseMap(Map.of(PeerSecret.FILE, secret.toString())));
    var file = ApplicationConf.load();
    var settings = new HashMap<>(PeerPortSettings.of(file, 0, AwaitTimeout.TIMEOUT));
    settings.putAll(PlainRemoting.LONG_TIMEOUTS);
    settings.put("pekko.actor.provider", MemberRefProvider.class.getName());
    settings.put("pekko.remote.artery.canonical.hostname", "127.0.0.1");
    settings.put("pekko.remote.artery.canonical.port", 0);
    settings.put(ADVANCED + "shutdown-flush-timeout", "10ms");
    settings.put("sampo.limits.max-remoting-clients", 1);
    var peers = new PeerAddresses(7, Map.of());
    var filter =
        new InboundFilter(
            peers,
            new MemberId(1),
            _ -> false,
            () -> true,
            Map.of(),
            Map.of(AskProtocol.PATH, AskProtocol::isRequest));
    var config = BootstrapSetup.create(ConfigFactory.parseMap(settings).withFallback(file));
    member =
        ActorSystem.create(
            "sampo", ActorSystemSetup.create(config, filter, new PeerTls(tls, peers)));
    StalledConnections.abortAtEndOf(member);
    var recorder =
        Behaviors.<Object>receiveMessage(message -> {
          request.complete(message);
          return Behaviors.same();
        });
    var _ = Adapter.toTyped(member).systemActorOf(recorder, AskProtocol.NAME, Props.empty());
    server = address(member) + AskProtocol.PATH;
  }

  @AfterEach
  void stop() {
    applications.close();
    member.terminate();
    member.getWhenTerminated().toCompletableFuture().join();
    tls.close();
  }

  @Test
  void theHandshakeAnIdentifyAndARequestAreAccepted() {
    var application = startApplication(Map.of());

    ActorRef found = identify(application).getActorRef().orElseThrow();
    found.tell(
        new AskProtocol.Ask(
            AskProtocol.Kind.RANGE, ByteString.EMPTY, Adapter.toTyped(application.deadLetters())),
        ActorRef.noSender());

    await().until(() -> request.isDone() || refusals(member) > 0);
    assertThat(refusals(member)).isZero();
    assertThat(request.join()).isInstanceOf(AskProtocol.Ask.class);
  }

  /// Metadata move the message in its frame. Compression would too, but members turn it off.
  @Test
  void aSelectionIsReadBehindMetadata() {
    var application =
        startApplication(Map.of(ADVANCED + "instruments", List.of(Tracer.class.getName())));

    assertThat(identify(application).getActorRef()).isPresent();
  }

  /// Adds metadata to each message, as the tracing of an application does.
  public static final class Tracer extends RemoteInstrument {
    @Override
    public byte identifier() {
      return 12;
    }

    @Override
    public void remoteWriteMetadata(ActorRef to, Object message, ActorRef from, ByteBuffer out) {
      out.putLong(-1);
    }

    @Override
    public void remoteReadMetadata(ActorRef to, Object message, ActorRef from, ByteBuffer in) {}

    @Override
    public void remoteMessageSent(ActorRef to, Object message, ActorRef from, int size, long at) {}

    @Override
    public void remoteMessageReceived(
        ActorRef to, Object message, ActorRef from, int size, long at) {}
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMessageOfAnotherSerializerEndsTheConnection(boolean isForSelection) {
    var application = startApplication(Map.of());
    var metrics = new Metrics();
    InboundFilter.of(member).refusals().register(metrics);
    assertThat(identify(application).getActorRef()).isPresent();

    if (isForSelection) {
      application.actorSelection(server).tell("a string", ActorRef.noSender());
    } else {
      resolve(application, server).tell("a string", ActorRef.noSender());
    }

    await().until(() -> refusals(member) > 0);
    assertThat(new String(metrics.scrape(), UTF_8))
        .contains("{reason=\"connection\"} 1", "{reason=\"message\"} 0");
  }

  @Test
  void theHandshakeOfAnApplicationAboveTheLimitIsRejected() {
    assertThat(identify(startApplication(Map.of())).getActorRef()).isPresent();
    var second = startApplication(Map.of());

    var response = askForIdentity(second);

    await().until(() -> response.isDone() || refusals(member) > 0);
    assertThat(response).isNotDone();
    assertThat(RemotingClients.of(member).isNew(address(second))).isTrue();
  }

  @Test
  void anApplicationHasItsPlaceForAsLongAsItHasAConnection() {
    var clients = RemotingClients.of(member);
    assertThat(identify(startApplication(Map.of())).getActorRef()).isPresent();
    for (int i = 0; i < 100; i++) {
      clients.sweep();
    }
    assertThat(clients.isFull()).isTrue();

    var connections = member.actorSelection("/system/IO-TCP/connection-*");
    await()
        .pollInterval(Duration.ofMillis(10))
        .until(() -> {
          connections.tell(PoisonPill.getInstance(), ActorRef.noSender());
          clients.sweep();
          return !clients.isFull();
        });
  }

  private ActorSystem startApplication(Map<String, Object> more) {
    var settings = new HashMap<>(more);
    settings.put(PeerSecret.FILE, applicationSecret.toString());
    settings.put("pekko.remote.artery.transport", "tls-tcp");
    settings.put("pekko.remote.artery.ssl.ssl-engine-provider", PeerSecret.ENGINES);
    return applications.start(settings);
  }

  private CompletableFuture<Object> askForIdentity(ActorSystem application) {
    return Patterns.ask(
            application.actorSelection(server), new Identify("id"), AwaitTimeout.TIMEOUT)
        .toCompletableFuture();
  }

  private ActorIdentity identify(ActorSystem application) {
    var response = askForIdentity(application);
    await().until(() -> response.isDone() || refusals(member) > 0);
    assertThat(refusals(member)).isZero();
    return (ActorIdentity) response.join();
  }

  private static Address address(ActorSystem system) {
    return ((ExtendedActorSystem) system).provider().getDefaultAddress();
  }
}
