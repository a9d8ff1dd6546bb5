package torture;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.awaitility.Awaitility;
import process.fixture.Processes;
import process.fixture.Program;
import sampo.client.ClientSettings;
import sampo.client.SampoClient;
import sampo.client.WatchUpdate;

/// Cuts one member off from the others while clients watch and write over gRPC. Runs in a
/// [Sandbox].
///
/// 1. The first client has the member that will be cut off as its first endpoint, and watches a key
///    there.
/// 2. That member is cut off from the others, but not from the clients.
/// 3. The second client writes through the other members, and then the first client writes too. The
///    watch must deliver all of it while the member is still cut off.
/// 4. The network is healed, and the watch goes on.
///
/// This happens to a follower, and then to the leader. At last a firewall forgets the connections
/// of a follower of Sampo, which must serve again long before TCP gives them up.
final class CutOffMember {

  private static final int MEMBERS = 3;

  private final Network network;
  private final MemberProcesses members;
  private final ActorSystem<Void> system =
      ActorSystem.create(
          Behaviors.empty(),
          "clients",
          ConfigFactory.parseMap(
                  Map.of("pekko.actor.provider", "local", "pekko.loglevel", "WARNING"))
              .withFallback(SampoClient.config()));

  private CutOffMember(Network network, MemberProcesses members) {
    this.network = network;
    this.members = members;
  }

  /// @param arguments a folder for data and logs, and the [Program] of the members
  public static void main(String[] arguments) {
    var network = new Namespaces(MEMBERS);
    var program = Program.valueOf(arguments[1]);
    var folder = Path.of(arguments[0]);
    try (var members = new MemberProcesses(network, program, MEMBERS, folder, List.of())) {
      var run = new CutOffMember(network, members);
      members.startMissing();
      int follower = (run.awaitLeader() + 1) % MEMBERS;
      run.cutOff(follower, "follower");
      run.cutOff(run.awaitLeader(), "leader");
      if (program == Program.SAMPO && network.abilities().contains(Network.Ability.LOSE)) {
        run.forgetConnections((run.awaitLeader() + 1) % MEMBERS);
      }
    } catch (RuntimeException | AssertionError failure) {
      failure.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
    Runtime.getRuntime().halt(0);
  }

  private int awaitLeader() {
    Awaitility.await("one leader").atMost(Nemesis.TIMEOUT).until(members::allFollowOne);
    return members.leader().orElseThrow();
  }

  private static <T> T get(CompletionStage<T> stage) {
    return stage
        .toCompletableFuture()
        .orTimeout(Nemesis.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
        .join();
  }

  private SampoClient client(IntStream endpoints) {
    var urls = endpoints.mapToObj(i -> "http://" + members.endpoints().get(i)).toList();
    return SampoClient.create(
        system,
        ClientSettings.of(system.settings().config())
            .withEndpoints(new ClientSettings.Endpoints(urls, null, null, null)));
  }

  private void cutOff(int member, String key) {
    var others = IntStream.range(0, MEMBERS).filter(other -> other != member).toArray();
    try (var first = client(IntStream.concat(IntStream.of(member), IntStream.of(others)));
        var second = client(IntStream.of(others))) {
      var updates = first.watch(key).runWith(Sink.queue(1), system);
      var received = new LinkedHashSet<String>();
      get(updates.pull());
      put(first, key, "0");
      await(updates, received, "0");
      for (int other : others) {
        network.cut(member, other);
        network.cut(other, member);
      }
      put(second, key, "1");
      put(second, key, "2");
      await(updates, received, "2");
      put(first, key, "3");
      await(updates, received, "3");
      network.heal();
      var unused = awaitLeader();
      put(first, key, "4");
      await(updates, received, "4");
      updates.cancel();
      if (!List.copyOf(received).equals(List.of("0", "1", "2", "3", "4"))) {
        throw new AssertionError("received " + received);
      }
    }
    System.out.println("the " + key + " was cut off, and no change was missed");
  }

  /// Drops the packets of the connections that exist, by the ports from which they were opened.
  private void forgetConnections(int member) {
    String script =
        """
        nft add table inet forgetful
        nft add chain inet forgetful in '{ type filter hook input priority 0; }'
        ss -Htn state established | while read -r _ _ own other; do
          nft add rule inet forgetful in tcp sport "${other##*:}" tcp dport "${own##*:}" drop
        done
        nft list ruleset | grep -q drop
        """;
    var result =
        Processes.run(
            Map.of(), "", network.on(member, List.of("sh", "-ec", script)), Nemesis.TIMEOUT);
    if (result.exitCode() != 0) {
      throw new AssertionError("no connection was forgotten: " + result);
    }
    try (var client = client(IntStream.of(member))) {
      put(client, "forgotten", "1");
    }
  }

  /// Repeats a put until it succeeds. Without an answer its outcome is unknown.
  private static void put(SampoClient client, String key, String value) {
    Awaitility.await("a put of " + value)
        .atMost(Nemesis.TIMEOUT)
        .pollInterval(Duration.ofMillis(100))
        .ignoreExceptions()
        .until(() -> get(client.put(key, value)).hasHeader());
  }

  /// Takes changes until a value has come. A put that was repeated may come twice.
  private static void await(
      SinkQueueWithCancel<WatchUpdate> updates, Set<String> received, String value) {
    long end = System.nanoTime() + Nemesis.TIMEOUT.toNanos();
    while (!received.contains(value)) {
      if (System.nanoTime() > end) {
        throw new AssertionError("the watch goes on, but without " + value);
      }
      if (get(updates.pull()).orElseThrow() instanceof WatchUpdate.Events(_, var events)) {
        events.forEach(event -> received.add(event.getKv().getValue().toStringUtf8()));
      }
    }
  }
}
