package sampo.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import process.fixture.Member;
import process.fixture.Ports;
import sampo.client.Application;
import sampo.cluster.SampoCluster;
import sampo.fixture.LongTimeouts;
import sampo.pekko.ClientSystem;
import sampo.pekko.ask.SampoStore;
import sampo.pekko.ask.Store;

/// Runs the examples of the README. Its settings are read from the page, and [GuideTextTest]
/// compares its Java with this source. Only the addresses and the paths are replaced, and the
/// cluster has one of its three members.
@ExtendWith(LongTimeouts.class)
@Timeout(180)
final class ReadmeTest {

  private static final Path README = Path.of("README.md");

  private final String endpoint = "http://127.0.0.1:" + Ports.free();
  private final List<ActorSystem<Void>> systems = new ArrayList<>();
  @TempDir private Path directory;

  @AfterEach
  void stop() {
    for (var system : systems.reversed()) {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().join();
    }
  }

  static Behavior<String> greeter(ActorRef<String> listener) {
    return Behaviors.setup(context -> {
      var store = SampoStore.get(context.getSystem()).ref();
      context.ask(
          Store.GetReply.class,
          store,
          Duration.ofSeconds(15),
          replyTo -> new Store.Get("greeting", replyTo),
          (reply, failure) -> reply instanceof Store.Found found ? found.text() : "no greeting");
      return Behaviors.receiveMessage(greeting -> {
        listener.tell(greeting);
        return Behaviors.stopped();
      });
    });
  }

  static final class Account extends EventSourcedBehavior<Account.Deposit, Long, Long> {
    record Deposit(long amount, ActorRef<Long> replyTo) {}

    Account(String id) {
      super(PersistenceId.of("Account", id));
    }

    @Override
    public Long emptyState() {
      return 0L;
    }

    @Override
    public EventHandler<Long, Long> eventHandler() {
      return Long::sum;
    }

    @Override
    public CommandHandler<Deposit, Long, Long> commandHandler() {
      return (balance, deposit) ->
          Effect().persist(deposit.amount).thenReply(deposit.replyTo, sum -> sum);
    }
  }

  private void putWithJetcd() {
    try (var etcd = Client.builder().endpoints(endpoint).build()) {
      var key = ByteSequence.from("greeting", UTF_8);
      etcd.getKVClient().put(key, ByteSequence.from("hello", UTF_8)).join();
    }
  }

  @Test
  void actorsReadWhatJetcdWritesToTheMemberOfAPekkoNode() throws IOException {
    var settings = Examples.of(README, "hocon");
    assertThat(settings).hasSize(2);
    var node = start(withOneLocalMember(settings.getLast()));
    SampoCluster.get(node).member().orElseThrow().whenReady().toCompletableFuture().join();
    var asking = replaced(settings.getFirst(), "http://127.0.0.1:2379", endpoint);
    var application = start(ConfigFactory.parseString(asking));
    assertThat(greeting(application)).isEqualTo("no greeting");

    putWithJetcd();

    assertThat(greeting(application)).isEqualTo("hello");
    assertThat(greeting(node)).isEqualTo("hello");
    assertThat(depositInNewAccount(node, 30)).isEqualTo(30);
    assertThat(depositInNewAccount(node, 12)).isEqualTo(42);
  }

  private static long depositInNewAccount(ActorSystem<?> node, long amount) {
    var account = node.systemActorOf(new Account("a"), "account-" + amount, Props.empty());
    return AskPattern.<Account.Deposit, Long>ask(
            account, to -> new Account.Deposit(amount, to), Duration.ofMinutes(1), node.scheduler())
        .toCompletableFuture()
        .join();
  }

  private Config withOneLocalMember(String example) throws IOException {
    var secret = Files.writeString(directory.resolve("secret"), "0123456789abcdef".repeat(4));
    var text = replaced(example, "10.0.0.1:2380", "127.0.0.1:" + Ports.free());
    text = replaced(text, ", m2 = \"10.0.0.2:2380\", m3 = \"10.0.0.3:2380\"", "");
    text = replaced(text, "/var/lib/shop/sampo", directory.resolve("data").toString());
    text = replaced(text, "/etc/shop/sampo-secret", secret.toString());
    return ConfigFactory.parseString(
        text
            + """
            sampo.cluster.flags = ["--listen-client-urls=%1$s", "--advertise-client-urls=%1$s"]
            pekko.cluster.jmx.enabled = off
            """
                .formatted(endpoint));
  }

  /// Fails if the page has changed, so that no address or path of the page is ever used.
  private static String replaced(String text, String ofPage, String ofTest) {
    assertThat(text).contains(ofPage);
    return text.replace(ofPage, ofTest);
  }

  private ActorSystem<Void> start(Config example) {
    var config =
        ConfigFactory.parseString(
                "pekko.remote.artery.canonical { hostname = \"127.0.0.1\", port = 0 }")
            .withFallback(ConfigFactory.parseMap(Application.LONG_TIMEOUTS))
            .withFallback(example);
    ActorSystem<Void> system =
        ActorSystem.create(Behaviors.empty(), "shop", ConfigFactory.load(config));
    systems.add(system);
    return system;
  }

  private static String greeting(ActorSystem<?> system) {
    // On a busy machine, the first connection could outlast the ask of the example.
    ClientSystem.get(system).client().get("greeting").toCompletableFuture().join();
    TestProbe<String> listener = TestProbe.create(system);
    var name = "greeter-" + listener.ref().path().name();
    system.systemActorOf(greeter(listener.ref()), name, Props.empty());
    return listener.receiveMessage(Member.TIMEOUT);
  }
}
