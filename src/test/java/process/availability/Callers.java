package process.availability;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.DoubleAdder;
import org.awaitility.Awaitility;
import process.availability.app.Node;

/// Asks each counter and the singleton in turn, through every node that says it is up, whether or
/// not earlier requests have ended. Each round also appends to a ledger, which does not count for
/// the time without service. Thread-safe.
final class Callers {

  private static final Duration INTERVAL = Duration.ofMillis(200);

  /// A later reply is no service.
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  private static final List<String> COUNTERS =
      List.of("0", "1", "2", "3", "4", "5", "6", "7", Node.SINGLETON);

  private record Route(Host host, String counter) {}

  final Counts counts = new Counts();
  final Ledgers ledgers = new Ledgers();
  private final Hosts hosts;
  private final boolean hasJournal;
  private final AtomicLong rounds = new AtomicLong();
  private final DoubleAdder failedRounds = new DoubleAdder();

  /// The latest round that each route has served.
  private final Map<Route, Long> served = new ConcurrentHashMap<>();

  Callers(Hosts hosts, boolean hasJournal) {
    this.hosts = hosts;
    this.hasJournal = hasJournal;
  }

  void start() {
    var _ =
        Executors.newSingleThreadScheduledExecutor()
            .scheduleAtFixedRate(this::round, 0, INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void round() {
    long round = rounds.incrementAndGet();
    var up = hosts.all.stream().filter(Host::takesCalls).toList();
    if (up.isEmpty()) {
      failedRounds.add(1);
    }
    for (var host : up) {
      var route =
          new Route(host, COUNTERS.get((int) ((round + 2L * host.index) % COUNTERS.size())));
      Thread.ofVirtual().start(() -> ask(route, round, 1.0 / up.size()));
    }
    if (hasJournal && !up.isEmpty()) {
      var host = up.get((int) (round / Ledgers.IDS.size() % up.size()));
      var id = Ledgers.IDS.get((int) (round % Ledgers.IDS.size()));
      Thread.ofVirtual().start(() -> append(host, id));
    }
  }

  /// @return the number of the ledger's events, if it has replied
  private Optional<Integer> append(Host host, String id) {
    var event = ledgers.begin(id, Instant.now());
    var reply = host.send("/append/%s/%s".formatted(id, event), PATIENCE);
    reply.ifPresent(state -> ledgers.acknowledged(id, event, state, Instant.now()));
    return reply.map(state -> state.split(" ").length);
  }

  /// Checks the journal of each ledger between two appends.
  ///
  /// @return whether all have responded
  boolean checkLedgers() {
    var host = hosts.running().getFirst();
    for (String id : hasJournal ? Ledgers.IDS : List.<String>of()) {
      var before = append(host, id);
      var stream = before.flatMap(_ -> host.send("/events/" + id, PATIENCE));
      if (stream.flatMap(_ -> append(host, id)).isEmpty()) {
        return false;
      }
      ledgers.stored(id, stream.get().lines().toList(), before.get());
    }
    return true;
  }

  private void ask(Route route, long round, double share) {
    var request = counts.begin(route.counter);
    var reply = route.host.send("/increment/" + route.counter, PATIENCE);
    if (reply.isPresent()) {
      counts.acknowledged(request, Long.parseLong(reply.get()));
      served.merge(route, round, Math::max);
    } else {
      failedRounds.add(share);
    }
  }

  /// Returns after the rounds of that time, which is how long a fault lasts.
  void callFor(Duration duration) {
    long last = now() + duration.dividedBy(INTERVAL);
    Awaitility.await().forever().until(() -> now() >= last);
  }

  long now() {
    return rounds.get();
  }

  /// The counters that have not responded through some node to a request after that moment.
  List<String> unservedSince(long moment) {
    return hosts.running().stream()
        .flatMap(host -> COUNTERS.stream().map(counter -> new Route(host, counter)))
        .filter(route -> served.getOrDefault(route, 0L) <= moment)
        .map(route -> "%s through node %d".formatted(route.counter, route.host.index))
        .toList();
  }

  /// The time so far, weighted by the share of its requests that have failed.
  double secondsWithoutService() {
    return failedRounds.sum() * INTERVAL.toMillis() / 1000;
  }
}
