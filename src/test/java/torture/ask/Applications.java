package torture.ask;

import static torture.ask.Application.get;

import com.google.protobuf.ByteString;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import sampo.client.HeldLock;
import sampo.client.Leadership;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.RangeRequest;

/// The applications of one run of `ops/torture --clients`: for each transport one with the default
/// settings, and one with such short timeouts that a short fault leaves its writes without an
/// outcome. They live through all faults of the run.
public final class Applications implements AutoCloseable {

  private static final Map<String, Object> IMPATIENT =
      Map.of(
          "sampo.client.timeout", "1200 ms",
          "sampo.client.attempt-timeout", "600 ms",
          "pekko.persistence.state.sampo.retry-for", "2 s");

  /// An entity that no worker writes, so that only the query of changes can correct a projection.
  private static final String QUIET_ENTITY = "quiet";

  /// @param endpoints `host:client-port`; clients use the first one while it responds
  /// @param contactPoints `host:peer-port`; empty for etcd
  public record Members(List<String> endpoints, List<String> contactPoints) {}

  private final String prefix;
  private final SplittableRandom random;
  private final Map<String, Long> counts;
  private final Consumer<String> violations;
  private final Recovery recovery;
  private final List<Application> all = new ArrayList<>();
  private final List<Copies> copies = new ArrayList<>();
  private final Set<String> lockNames = new HashSet<>();
  private int loads;

  /// Starts the applications, which only watch at first.
  ///
  /// @param seed no earlier run on this cluster has had it
  /// @param timeout for each condition of liveness
  /// @param counts gets the numbers of successful calls; thread-safe
  /// @param violations thread-safe
  public Applications(
      Members members,
      long seed,
      Duration timeout,
      Map<String, Long> counts,
      Consumer<String> violations) {
    this.prefix = "torture/" + seed + "/";
    this.random = new SplittableRandom(seed);
    this.counts = counts;
    this.violations = violations;
    this.recovery = new Recovery(timeout, violations);
    var urls = members.endpoints().stream().map(member -> "http://" + member).toList();
    start("gRPC", Map.of("sampo.client.endpoints", urls));
    if (!members.contactPoints().isEmpty()) {
      var host = AskClients.ownHost(members.contactPoints().getFirst());
      start(
          "remoting",
          Map.of(
              "sampo.client.contact-points",
              members.contactPoints(),
              "pekko.remote.artery.canonical.hostname",
              host));
    }
  }

  private void start(String transport, Map<String, Object> access) {
    var settings = new HashMap<>(access);
    settings.put("pekko.loglevel", "OFF");
    settings.put("pekko.persistence.state.sampo.prefix", prefix + "states/");
    all.add(Application.start(transport, ConfigFactory.parseMap(settings)));
    settings.putAll(IMPATIENT);
    all.add(Application.start("impatient " + transport, ConfigFactory.parseMap(settings)));
    all.subList(copies.size(), all.size())
        .forEach(one -> copies.add(new Copies(one, prefix, election())));
  }

  private String election() {
    return RecipeLoad.queues(prefix) + RecipeLoad.ELECTION;
  }

  private Application reader() {
    return all.getFirst();
  }

  /// The id of the member that serves the impatient client over gRPC.
  public long memberInUse() throws InterruptedException {
    var id = new AtomicLong();
    recovery.retry(() -> id.set(get(all.get(1).client().get(prefix)).getHeader().getMemberId()));
    return id.get();
  }

  /// Starts all workloads, once each application is served.
  public Load load() throws InterruptedException {
    for (var application : all) {
      recovery.retry(() -> get(application.session().current()));
    }
    awaitReads();
    return new Load();
  }

  private void awaitReads() throws InterruptedException {
    for (var application : all) {
      recovery.retry(() -> get(application.client().get(prefix)));
    }
  }

  /// The workloads of all applications.
  public final class Load {
    private final Workers workers = new Workers(counts, violations);
    private final List<Workload> workloads;

    private Load() {
      var recipes = new RecipeLoad(prefix);
      loads++;
      workloads =
          List.of(recipes, new CounterLoad(prefix + "counter" + loads), new StateLoad("e" + loads));
      for (var application : all) {
        var steps = new HashMap<String, Workload.Step>();
        workloads.forEach(workload -> steps.putAll(workload.steps(application)));
        steps.put("cached", copies.get(all.indexOf(application)).writer());
        steps.forEach((name, step) -> workers.start(application, name, step, random.split()));
      }
      lockNames.addAll(recipes.names());
    }

    /// Waits until each thread has succeeded once more, and has then ended.
    public void stop() throws InterruptedException {

      workers.stop();
      recovery.await(workers::running);
    }

    /// Checks the safety of a load that has stopped, and whose writes no restore has taken back.
    public void checkSafety() throws InterruptedException {
      for (var workload : workloads) {
        recovery.retry(() -> workload.check(reader(), violations));
      }
    }
  }

  /// Checks, while no load runs, that no key of a recipe is left, that every lock can be taken, and
  /// that every copy equals the store.
  public void checkLiveness() throws InterruptedException {
    recovery.await(this::keysWithoutOwner);
    recovery.retry(() ->
        get(
            CompletableFuture.allOf(
                lockNames.stream()
                    .map(this::takeAndRelease)
                    .toArray(CompletableFuture<?>[]::new))));
    recovery.await(() -> {
      var value = ByteString.copyFromUtf8(Long.toHexString(random.nextLong()));
      try (var leader = get(reader().session().campaign(election(), value, Duration.ZERO))) {
        awaitCopies(leader, value.toStringUtf8());
        return leader.isHeld() ? Optional.empty() : Optional.of("no leader keeps its session");
      }
    });
  }

  private CompletableFuture<Void> takeAndRelease(String lock) {
    return reader()
        .session()
        .lock(lock, Duration.ZERO)
        .thenCompose(HeldLock::release)
        .toCompletableFuture();
  }

  private void awaitCopies(Leadership leader, String value) throws InterruptedException {
    for (var own : copies) {
      recovery.await(() -> own.difference(value).filter(_ -> leader.isHeld()));
    }
  }

  private Optional<String> keysWithoutOwner() throws InterruptedException, ExecutionException {
    var queues = ByteString.copyFromUtf8(RecipeLoad.queues(prefix));
    var range = RangeRequest.newBuilder().setKey(queues).setRangeEnd(KeyRange.endOfPrefix(queues));
    var keys =
        get(reader().client().get(range.build())).getKvsList().stream()
            .map(left -> left.getKey().toStringUtf8())
            .toList();
    return keys.isEmpty() ? Optional.empty() : Optional.of("nobody owns the keys " + keys);
  }

  /// Changes the quiet entity, and lets each application take a lock that no worker uses.
  public Locks lockEach(String name) throws InterruptedException {
    recovery.retry(() -> StateLoad.append(reader(), QUIET_ENTITY, name));
    var held = new ArrayList<HeldLock>();
    for (var application : all) {
      var lock = RecipeLoad.queues(prefix) + name + " " + application;
      lockNames.add(lock);
      recovery.retry(() -> held.add(get(application.session().lock(lock, Duration.ZERO))));
    }
    return new Locks(held);
  }

  /// A lock of each application.
  public final class Locks {
    private final List<HeldLock> held;

    private Locks(List<HeldLock> held) {
      this.held = held;
    }

    public void release() {
      held.forEach(HeldLock::close);
    }

    /// Checks that the owners learn that a restore has taken their keys. Afterwards each client has
    /// had a linearizable response, so later writes cannot hide the restore from it.
    public void checkLost() throws InterruptedException {
      recovery.await(() ->
          held.stream()
              .filter(HeldLock::isHeld)
              .findFirst()
              .map(lock -> "an owner still counts on its key " + lock.key().toStringUtf8()));
      awaitReads();
    }
  }

  @Override
  public void close() {
    copies.forEach(Copies::close);
    all.forEach(Application::close);
  }
}
