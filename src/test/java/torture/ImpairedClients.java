package torture;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.typesafe.config.ConfigFactory;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.support.Observers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.awaitility.Awaitility;
import process.fixture.ControlPlane;
import process.fixture.Jetcd;
import process.fixture.Member;
import process.fixture.Program;
import process.fixture.Scrape;
import sampo.client.ClientSettings;
import sampo.client.SampoClient;
import sampo.client.Session;
import sampo.client.WatchUpdate;

/// A kube-apiserver, jetcd and `SampoClient` over both transports, each with all endpoints, beside
/// each impairment of `ops/bench --impaired`. Runs in a [Sandbox].
///
/// Once the member has reacted, no write may fail, each watch must get its events, and no lease may
/// expire. The member must return after the repair.
final class ImpairedClients {

  private static final int MEMBERS = 3;
  private static final String MAPS = "/api/v1/namespaces/default/configmaps";
  private static final String KEY = "key";
  private static final int WRITES = 30;
  private static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration HANGS = Duration.ofHours(1);

  /// Enough for each member to have a watch and a lease.
  private static final int JETCD_CLIENTS = 6;

  private enum Impairment {
    LINK,
    ISOLATED,
    FOLLOWER_DISK,
    LEADER_DISK,
    SLOW_LEADER
  }

  private final Path directory;
  private final Network network;
  private final MemberProcesses members;
  private final ControlPlane kubernetes;
  private final List<JsonObject> events;
  private final List<Client> jetcd = new ArrayList<>();
  private final List<Long> leases = new ArrayList<>();
  private final List<SampoClient> sampo = new ArrayList<>();
  private final List<Session> sessions = new ArrayList<>();

  /// The values that each watch has received.
  private final List<Set<String>> seen = new ArrayList<>();

  private int writes;

  /// @param arguments a directory for data and logs
  public static void main(String[] arguments) {
    var directory = Path.of(arguments[0]);
    var network = new Namespaces(MEMBERS);
    try (var members = new MemberProcesses(network, Program.SAMPO, MEMBERS, directory, List.of())) {
      members.startMissing();
      await("one leader", members::allFollowOne);
      var clients = new ImpairedClients(directory, network, members);
      for (var impairment : Impairment.values()) {
        clients.endure(impairment);
      }
    } catch (Exception | AssertionError failure) {
      failure.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
    Runtime.getRuntime().halt(0);
  }

  private ImpairedClients(Path directory, Network network, MemberProcesses members)
      throws Exception {
    this.directory = directory;
    this.network = network;
    this.members = members;
    var urls = members.endpoints().stream().map(endpoint -> "http://" + endpoint).toList();
    kubernetes = new ControlPlane(directory);
    kubernetes.start(urls);
    events = kubernetes.watch(MAPS);
    for (int i = 0; i < JETCD_CLIENTS; i++) {
      add(Client.builder().endpoints(urls.toArray(String[]::new)).build());
    }
    var own = Map.of("pekko.remote.artery.canonical.hostname", Namespaces.OWN_HOST);
    var config = ConfigFactory.parseMap(own).withFallback(SampoClient.config());
    var system = ActorSystem.create(Behaviors.empty(), "application", config);
    var settings = ClientSettings.of(config);
    var endpoints = new ClientSettings.Endpoints(urls, null, null, null);
    var contacts = members.peerAddresses().toArray(String[]::new);
    add(SampoClient.create(system, settings.withEndpoints(endpoints)), system);
    add(SampoClient.create(system, settings.withContactPoints(contacts)), system);
    await("all watches", () -> put(jetcd.getFirst(), "first") && allHaveSeen("first"));
  }

  private void add(Client client) throws Exception {
    Set<String> values = newWatch();
    var _ =
        client
            .getWatchClient()
            .watch(
                Jetcd.bytes(KEY),
                response ->
                    response
                        .getEvents()
                        .forEach(event -> values.add(event.getKeyValue().getValue().toString())));
    long lease = Jetcd.await(client.getLeaseClient().grant(TTL.toSeconds())).getID();
    var _ = client.getLeaseClient().keepAlive(lease, Observers.observer(_ -> {}));
    leases.add(lease);
    jetcd.add(client);
  }

  private void add(SampoClient client, ActorSystem<?> system) throws Exception {
    Set<String> values = newWatch();
    var _ =
        client
            .watch(KEY)
            .runForeach(
                update -> {
                  if (update instanceof WatchUpdate.Events(_, var changes)) {
                    changes.forEach(event -> values.add(event.getKv().getValue().toStringUtf8()));
                  }
                },
                system);
    sessions.add(Jetcd.await(client.openSession(TTL).toCompletableFuture()));
    sampo.add(client);
  }

  private Set<String> newWatch() {
    seen.add(ConcurrentHashMap.newKeySet());
    return seen.getLast();
  }

  private boolean allHaveSeen(String value) {
    return seen.stream().allMatch(values -> values.contains(value));
  }

  private static boolean put(Client client, String value) throws Exception {
    return Jetcd.await(client.getKVClient().put(Jetcd.bytes(KEY), Jetcd.bytes(value))) != null;
  }

  private void endure(Impairment impairment) throws Exception {
    await("one leader", members::allFollowOne);
    int leader = members.leader().orElseThrow();
    boolean leads = impairment == Impairment.LEADER_DISK || impairment == Impairment.SLOW_LEADER;
    int index = leads ? leader : (leader + 1) % MEMBERS;
    Member member = members.members().get(index);
    String reaction =
        impairment == Impairment.SLOW_LEADER ? "transfers leadership" : " withdraws, ";
    int before = member.logLines(reaction).size();
    long began = System.nanoTime();
    try (var _ = begin(impairment, index, leader)) {
      await(
          "the reaction to " + impairment,
          () -> {
            var _ = sampo.getFirst().put("a disk is slow only while it is written", "");
            return member.logLines(reaction).size() > before;
          });
      // Long enough for a lease that is not renewed to expire.
      for (int i = 0; i < WRITES || System.nanoTime() - began < TTL.toNanos() * 3 / 2; i++) {
        writeByEachClient();
      }
      await("all events", () -> allHaveSeen("write " + writes) && events.size() == writes);
      assertLeasesLive();
    }
    await("the return of " + member, () -> takesClients(member));
    System.out.println(impairment + ": no write failed, no event was missed, no lease expired");
  }

  /// A member that has fetched a store starts again, and so logs no end of its withdrawal.
  private static boolean takesClients(Member member) throws InterruptedException {
    try {
      var causes = Scrape.of(member).values("sampo_withdrawn").values();
      return !causes.isEmpty() && !causes.contains(1.0);
    } catch (IOException startsAgain) {
      return false;
    }
  }

  private AutoCloseable begin(Impairment impairment, int member, int leader) throws IOException {
    return switch (impairment) {
      case LINK -> cut(member, leader);
      case ISOLATED -> cut(member, (member + 1) % MEMBERS, (member + 2) % MEMBERS);
      case FOLLOWER_DISK, LEADER_DISK -> delaySyncs(member, HANGS);
      case SLOW_LEADER -> delaySyncs(member, Duration.ofMillis(500));
    };
  }

  private AutoCloseable cut(int member, int... others) {
    for (int other : others) {
      network.cut(member, other);
      network.cut(other, member);
    }
    return network::heal;
  }

  private AutoCloseable delaySyncs(int member, Duration by) throws IOException {
    var tracer =
        DiskFaults.delaySyncs(members.members().get(member), by, directory.resolve("trace"));
    return () -> tracer.destroyForcibly().onExit().join();
  }

  private void writeByEachClient() throws Exception {
    writes++;
    kubernetes.send("POST", MAPS, "{'metadata': {'name': 'map-%d'}}".formatted(writes));
    put(jetcd.get(writes % jetcd.size()), "jetcd");
    for (SampoClient client : sampo) {
      Jetcd.await(client.put(KEY, "write " + writes).toCompletableFuture());
    }
  }

  private void assertLeasesLive() throws Exception {
    for (long lease : leases) {
      var left = jetcd.getFirst().getLeaseClient().timeToLive(lease, LeaseOption.DEFAULT);
      assertThat(Jetcd.await(left).getTTL()).as("a lease of jetcd").isNotNegative();
    }
    assertThat(sessions).allMatch(Session::isAlive);
  }

  private static void await(String what, Callable<Boolean> condition) {
    Awaitility.await(what).atMost(Nemesis.TIMEOUT).until(condition);
  }
}
