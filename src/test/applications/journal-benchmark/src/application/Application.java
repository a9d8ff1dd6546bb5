package application;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import sampo.pekko.journal.SampoJournal;

/// Measures Sampo's journal and that of pekko-persistence-jdbc in turn, both with their defaults.
///
/// The arguments are the address of a member, the URL of the database, the number of rounds, and
/// the URL of a member's metrics.
public final class Application {

  private static final String SETTINGS =
      """
      pekko.loglevel = WARNING
      pekko.remote.artery.canonical.hostname = "127.0.0.1"
      pekko.persistence.snapshot-store.plugin = pekko.persistence.no-snapshot-store
      sampo.client.contact-points = ["%s"]
      jdbc-journal.slick {
        profile = "slick.jdbc.PostgresProfile$"
        db { url = "%s", user = postgres, password = "", driver = org.postgresql.Driver }
      }
      """;

  private static final String SAMPO = SampoJournal.IDENTIFIER;
  private static final String JDBC = "jdbc-journal";
  private static final int ENTITIES = 1000;
  private static final int WARM_UP_ROUNDS = 12;

  private final ActorSystem system;
  private final int rounds;

  private Application(ActorSystem system, int rounds) {
    this.system = system;
    this.rounds = rounds;
  }

  public static void main(String[] arguments) throws IOException {
    var settings = ConfigFactory.parseString(SETTINGS.formatted(arguments[0], arguments[1]));
    var system = ActorSystem.create("bench", ConfigFactory.load(settings));
    try {
      var bench = new Application(system, Integer.parseInt(arguments[2]));
      bench.compare("1,000 entities, events a second", bench::eventsPerSecond);
      bench.compare("a lone persist, mean ms", bench::loneMillis);
      bench.compare("a recovery of 10,000 events, ms", bench::recoveryMillis);
      for (int events = 10_000; events <= 1_000_000; events *= 10) {
        bench.grow(events, URI.create(arguments[3]));
      }
    } finally {
      system.terminate();
    }
  }

  private void compare(String measure, ToDoubleFunction<String> round) {
    var sampo = new ArrayList<Double>();
    var jdbc = new ArrayList<Double>();
    for (int i = -WARM_UP_ROUNDS; i < rounds; i++) {
      double own = round.applyAsDouble(SAMPO);
      double other = round.applyAsDouble(JDBC);
      print("  %s: %.2f and %.2f", i < 0 ? "warm-up" : "round " + (i + 1), own, other);
      if (i >= 0) {
        sampo.add(own);
        jdbc.add(other);
      }
    }
    print(
        "%s, median: Sampo %.2f, PostgreSQL %.2f, ratio %.2f",
        measure, median(sampo), median(jdbc), median(sampo) / median(jdbc));
  }

  private double eventsPerSecond(String journal) {
    int times = 50;
    var entities = IntStream.range(0, ENTITIES).mapToObj(i -> start(journal, newId())).toList();
    write(entities, 0, 0, 0);
    double millis = write(entities, times, 1, times);
    entities.forEach(this::stop);
    return ENTITIES * times * 1000 / millis;
  }

  private double loneMillis(String journal) {
    int times = 1000;
    var entity = List.of(start(journal, newId()));
    write(entity, 0, 0, 0);
    double millis = write(entity, times, 1, times);
    entity.forEach(this::stop);
    return millis / times;
  }

  private double recoveryMillis(String journal) {
    var id = newId();
    fill(journal, id, 10_000);
    return median(IntStream.range(0, 5).mapToObj(i -> recover(journal, id, 10_000)).toList());
  }

  private void grow(int events, URI metrics) throws IOException {
    var id = newId();
    double index = metric(metrics, "sampo_index_memory_bytes");
    double stored = metric(metrics, "etcd_mvcc_db_total_size_in_use_in_bytes");
    double writing = fill(SAMPO, id, events);
    print(
        "%,d events of one entity in Sampo, microseconds for each: write %.1f, recovery %.1f",
        events, writing * 1000 / events, recover(SAMPO, id, events) * 1000 / events);
    print(
        "  bytes for each: index %.0f, quota %.0f",
        (metric(metrics, "sampo_index_memory_bytes") - index) / events,
        (metric(metrics, "etcd_mvcc_db_total_size_in_use_in_bytes") - stored) / events);
  }

  private static double metric(URI metrics, String name) throws IOException {
    try (var body = metrics.toURL().openStream()) {
      var lines = new String(body.readAllBytes(), StandardCharsets.UTF_8).lines();
      var line = lines.filter(one -> one.startsWith(name + " ")).findAny().orElseThrow();
      return Double.parseDouble(line.substring(name.length()));
    }
  }

  private double fill(String journal, String id, int events) {
    var entity = start(journal, id);
    double millis = write(List.of(entity), events / 100, 100, events);
    stop(entity);
    return millis;
  }

  private double recover(String journal, String id, int events) {
    long begun = System.nanoTime();
    var entity = start(journal, id);
    write(List.of(entity), 0, 0, events);
    double millis = (System.nanoTime() - begun) / 1e6;
    stop(entity);
    return millis;
  }

  /// @return the milliseconds until each entity has the expected count
  private double write(List<ActorRef<Writer.Write>> entities, int times, int events, long count) {
    long begun = System.nanoTime();
    var counts = new ArrayList<CompletableFuture<Long>>();
    for (var entity : entities) {
      var done = new CompletableFuture<Long>();
      entity.tell(new Writer.Write(times, events, done));
      counts.add(done);
    }
    for (var done : counts) {
      if (done.orTimeout(10, TimeUnit.MINUTES).join() != count) {
        throw new IllegalStateException("an entity has " + done.join() + " events of " + count);
      }
    }
    return (System.nanoTime() - begun) / 1e6;
  }

  private ActorRef<Writer.Write> start(String journal, String id) {
    return Adapter.spawnAnonymous(
        system, Behaviors.<Writer.Write>setup(context -> new Writer(context, journal, id)));
  }

  private void stop(ActorRef<Writer.Write> entity) {
    system.stop(Adapter.toClassic(entity));
  }

  private static String newId() {
    return "Cart|" + UUID.randomUUID();
  }

  private static double median(List<Double> values) {
    return values.stream().sorted().toList().get(values.size() / 2);
  }

  private static void print(String format, Object... values) {
    System.out.println(String.format(Locale.ROOT, format, values));
  }
}
