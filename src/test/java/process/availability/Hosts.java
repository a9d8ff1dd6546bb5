package process.availability;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// All nodes, and their operator: it probes them, starts those again that have ended by themselves,
/// and forms a cluster when no node is in one. Thread-safe.
final class Hosts {

  private static final Duration INTERVAL = Duration.ofMillis(300);
  private static final List<String> REMEMBERED =
      IntStream.range(0, 6).mapToObj(Integer::toString).toList();

  final List<Host> all;
  private final Consumer<String> log;
  private final Map<Host, Optional<View>> views = new ConcurrentHashMap<>();
  private final AtomicInteger ends = new AtomicInteger();

  /// Remembered entities are not on disk, so a new cluster has none.
  private volatile boolean lacksRemembered;

  Hosts(List<Host> all, Consumer<String> log) {
    this.all = all;
    this.log = log;
  }

  void supervise() {
    for (var host : all) {
      repeat(() -> {
        if (host.restartIfEnded()) {
          ends.incrementAndGet();
          log.accept("node %d has ended".formatted(host.index));
        }
        views.put(host, host.isAlive() ? host.probe() : Optional.empty());
      });
    }
    repeat(this::formIfNoClusterRuns);
  }

  private static void repeat(Runnable task) {
    Thread.ofVirtual()
        .start(() -> {
          while (true) {
            task.run();
            LockSupport.parkNanos(INTERVAL.toNanos());
          }
        });
  }

  /// A node that does not respond may be in a cluster. So may one whose view is not fresh.
  private void formIfNoClusterRuns() {
    var wanted = running();
    if (wanted.isEmpty()
        || !wanted.stream().allMatch(host -> isInNoCluster(view(host)))
        || !all.stream().filter(Host::isAlive).allMatch(host -> isInNoCluster(host.probe()))) {
      return;
    }
    var first = wanted.getFirst();
    log.accept("node %d forms a cluster".formatted(first.index));
    lacksRemembered = true;
    var _ = first.send("/form", Duration.ofSeconds(30));
    while (isInNoCluster(first.probe())) {
      LockSupport.parkNanos(INTERVAL.toNanos());
    }
  }

  private static boolean isInNoCluster(Optional<View> view) {
    return view.filter(own -> own.size() == 0).isPresent();
  }

  List<Host> running() {
    return all.stream().filter(Host::shallRun).toList();
  }

  Optional<View> view(Host host) {
    return views.getOrDefault(host, Optional.empty());
  }

  /// The nodes that Pekko has ended.
  int ends() {
    return ends.get();
  }

  /// Whether all nodes that shall run are up in one cluster, which has no others.
  boolean areOneCluster() {
    var wanted = running();
    return wanted.stream()
        .allMatch(host ->
            host.takesCalls()
                && view(host)
                    .filter(own -> own.size() == wanted.size())
                    .filter(own -> own.up().size() == wanted.size())
                    .isPresent());
  }

  boolean haveMembersStarted() {
    return running().stream()
        .allMatch(host -> view(host).filter(View::hasMemberStarted).isPresent());
  }

  /// Whether each remembered entity runs once. Only a new cluster is told to start them.
  boolean runRememberedEntities() {
    var found =
        running().stream()
            .flatMap(host -> view(host).stream())
            .flatMap(own -> own.remembered().stream())
            .sorted()
            .toList();
    if (found.equals(REMEMBERED)) {
      lacksRemembered = false;
      return true;
    }
    if (lacksRemembered) {
      REMEMBERED.forEach(id -> running().getFirst().send("/remember/" + id, INTERVAL));
    }
    return false;
  }

  Host oldest() {
    var address = view(running().getFirst()).orElseThrow().up().getFirst();
    return all.stream().filter(host -> host.address().equals(address)).findAny().orElseThrow();
  }

  @Override
  public String toString() {
    return running().stream().map(host -> host.index + ": " + view(host)).toList().toString();
  }
}
