package sampo.cli.diagnose;

import static sampo.cli.diagnose.TopTable.Column.number;
import static sampo.cli.diagnose.TopTable.Column.text;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.DoubleFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import sampo.cli.connect.MemberReports;
import sampo.monitoring.insight.Health;
import sampo.monitoring.insight.Load;
import sampo.monitoring.insight.RecentMetrics;
import sampo.util.text.Characters;

/// The screen of `sampo top`: the members, and the load of all of them together.
final class TopScreen {

  private static final int MOST = 10;
  private static final int KEY = 36;
  private static final String UNKNOWN = "-";

  private final List<Load> loads;
  private final MemberReports.Answers answers;

  private final boolean isWhole;

  private TopScreen(MemberReports.Answers answers, boolean isWhole) {
    this.isWhole = isWhole;
    this.answers = answers;
    this.loads = answers.members().stream().map(one -> one.as("load", Load.class)).toList();
  }

  static TopScreen of(MemberReports.Answers answers) {
    return new TopScreen(answers, false);
  }

  /// The screen for a program, which may expect rates and sizes as whole numbers.
  static TopScreen forPipe(MemberReports.Answers answers) {
    return new TopScreen(answers, true);
  }

  /// The lines for a terminal of this size. All tables keep their titles, and share the other rows.
  List<String> lines(int rows, int columns) {
    var lines = new ArrayList<>(members().lines(Integer.MAX_VALUE, columns));
    answers
        .silent()
        .forEach((name, why) ->
            lines.add(
                Characters.visible("%-12s %s; not included below".formatted(name, why.reason()))));
    answers.members().stream()
        .map(member -> member.as("health", Health.class))
        .filter(health -> health.leader() == null)
        .map(health -> "%-12s has no leader, so its data may be stale".formatted(health.member()))
        .forEach(line -> lines.add(Characters.visible(line)));
    answers.members().stream()
        .filter(member -> member.report("load").has("uncounted"))
        .map(member -> member.as("health", Health.class).member())
        .map("%-12s counts no requests: sampo.insight.count-requests is off"::formatted)
        .forEach(line -> lines.add(Characters.visible(line)));
    lines.add(legend());
    var tables = new ArrayList<>(List.of(requests(), prefixes(), clients(), slowest()));
    var delayed = delayed();
    if (delayed.size() > 0) {
      tables.add(tables.size() - 1, delayed);
    }
    int free = rows - lines.size() - tables.size();
    // An empty line before each table, unless that leaves less than two rows for it.
    boolean isSpaced = free >= 3 * tables.size();
    int[] shares = shares(tables, isSpaced ? free - tables.size() : free);
    for (int i = 0; i < tables.size(); i++) {
      if (isSpaced) {
        lines.add("");
      }
      lines.addAll(tables.get(i).lines(shares[i], columns));
    }
    return lines.stream().limit(rows).map(line -> TerminalWidth.head(line, columns)).toList();
  }

  /// Gives one row after the other to each table that has more.
  private static int[] shares(List<TopTable> tables, int rows) {
    int[] shares = new int[tables.size()];
    int left = rows;
    for (int turn = 0; turn < MOST * shares.length && left > 0; turn++) {
      int table = turn % shares.length;
      if (shares[table] < tables.get(table).size()) {
        shares[table]++;
        left--;
      }
    }
    return shares;
  }

  private TopTable members() {
    var table =
        new TopTable(
            text("MEMBER", 12),
            number("WRITES/S", 8),
            number("READS/S", 8),
            number("P99 MS", 9),
            number("SYNC MS", 9),
            number("KEYS", 10),
            number("DATA MB", 8).optional(),
            number("HEAP MB", 8).optional(),
            number("WATCHERS", 8),
            number("LEASES", 7));
    for (var member : answers.members()) {
      var health = member.as("health", Health.class);
      var series = member.as("history", RecentMetrics.Hour.class).series();
      table.add(
          health.member() + (health.id().equals(health.leader()) ? " *" : ""),
          last(series, "putsPerSecond", this::amount),
          last(series, "readsPerSecond", this::amount),
          last(series, "p99Micros", TopScreen::percentile),
          last(series, "diskSyncP99Micros", TopScreen::percentile),
          last(series, "keys", TopScreen::count),
          last(series, "bytesInUse", bytes -> amount(bytes / (1 << 20))),
          last(series, "heapBytes", bytes -> amount(bytes / (1 << 20))),
          last(series, "watchers", TopScreen::count),
          last(series, "leases", TopScreen::count));
    }
    return table;
  }

  private String legend() {
    long findings =
        answers.members().stream()
            .mapToLong(member -> member.as("health", Health.class).findings().size())
            .sum();
    return "* leads"
        + (findings == 0
            ? ""
            : "; sampo doctor explains " + findings + (findings == 1 ? " finding" : " findings"));
  }

  /// A member has no value in its first second, and none of a series that it does not measure.
  private static String last(
      Map<String, double[]> series, String name, DoubleFunction<String> format) {
    var values = series.getOrDefault(name, new double[0]);
    return values.length == 0 ? UNKNOWN : format.apply(values[values.length - 1]);
  }

  private static String count(double number) {
    return Long.toString((long) number);
  }

  /// A rate or a size, which is 0 only if it is exactly that.
  private String amount(double value) {
    if (isWhole && value > 0) {
      return count(Math.max(1, value));
    }
    if (value == 0 || value >= 10) {
      return count(value);
    }
    return value < 0.001
        ? "<0.001"
        : String.format(Locale.ROOT, value < 0.1 ? "%.3f" : "%.1f", value);
  }

  /// The history has 0 for a step without a request.
  private static String percentile(double micros) {
    return micros == 0 ? UNKNOWN : millis(micros);
  }

  private static String millis(long micros) {
    return millis((double) micros);
  }

  private static String millis(double micros) {
    return String.format(Locale.ROOT, "%.1f", micros / 1000);
  }

  private TopTable requests() {
    var table =
        new TopTable(
            text("REQUESTS, LAST MINUTE", 22),
            number("COUNT", 10),
            number("ERRORS", 8),
            number("P50 MS", 10),
            number("P99 MS", 10));
    merged(
            Load::requests,
            Load.Kind::kind,
            (a, b) ->
                new Load.Kind(
                    a.kind(),
                    a.count() + b.count(),
                    a.errors() + b.errors(),
                    a.perSecond() + b.perSecond(),
                    Math.max(a.p50Micros(), b.p50Micros()),
                    Math.max(a.p99Micros(), b.p99Micros())))
        .filter(kind -> kind.count() > 0)
        .sorted(Comparator.comparingLong(kind -> -kind.count()))
        .limit(MOST)
        .forEach(kind ->
            table.add(
                kind.kind(),
                kind.count(),
                kind.errors(),
                millis(kind.p50Micros()),
                millis(kind.p99Micros())));
    return table;
  }

  private TopTable prefixes() {
    var table =
        new TopTable(
            text("KEYS BELOW", KEY),
            number("READS", 10),
            number("WRITES", 10),
            number("READ MB", 9),
            number("WRITE MB", 9),
            number("WATCHERS", 8));
    merged(
            Load::prefixes,
            Load.Prefix::prefixBase64,
            (a, b) ->
                new Load.Prefix(
                    a.prefixBase64(),
                    a.reads() + b.reads(),
                    a.writes() + b.writes(),
                    a.readBytes() + b.readBytes(),
                    a.writtenBytes() + b.writtenBytes(),
                    a.micros() + b.micros(),
                    a.watchers() + b.watchers()))
        .filter(one -> one.reads() + one.writes() + one.watchers() > 0)
        .sorted(
            Comparator.comparingLong(one ->
                -(one.reads() + one.writes() + (one.readBytes() + one.writtenBytes()) / 1024)))
        .limit(MOST)
        .forEach(one ->
            table.add(
                one.prefixBase64().isEmpty() ? "(all keys)" : key(one.prefixBase64()),
                one.reads(),
                one.writes(),
                amount(one.readBytes() / 1e6),
                amount(one.writtenBytes() / 1e6),
                one.watchers()));
    return table;
  }

  private TopTable clients() {
    var table =
        new TopTable(
            text("CLIENTS", KEY), number("REQUESTS", 10), number("ERRORS", 10), number("MB", 9));
    merged(
            Load::clients,
            client -> client.address() + " " + client.user(),
            (a, b) ->
                new Load.Client(
                    a.address(),
                    a.user(),
                    a.requests() + b.requests(),
                    a.bytes() + b.bytes(),
                    a.micros() + b.micros(),
                    a.errors() + b.errors()))
        .sorted(Comparator.comparingLong(one -> -(one.requests() + one.bytes() / 1024)))
        .limit(MOST)
        .forEach(one ->
            table.add(
                (one.address() + " " + one.user()).strip(),
                one.requests(),
                one.errors(),
                amount(one.bytes() / 1e6)));
    return table;
  }

  private TopTable delayed() {
    var table =
        new TopTable(
            text("DELAYED CLIENTS", KEY),
            number("WAITING", 8),
            number("MS", 8),
            text("WAITS FOR", 28),
            text("MEMBER", 0).optional());
    loads.stream()
        .flatMap(load -> load.delays().stream().map(one -> Map.entry(load.member(), one)))
        .sorted(Comparator.comparingLong(one -> -one.getValue().micros()))
        .limit(MOST)
        .forEach(at -> {
          var one = at.getValue();
          var client = (one.address() + " " + one.user()).strip();
          table.add(client, one.requests(), millis(one.micros()), one.waitsFor(), at.getKey());
        });
    return table;
  }

  private TopTable slowest() {
    var table =
        new TopTable(
            text("SLOWEST", 8),
            text("REQUEST", 12),
            text("KEY", KEY),
            number("MS", 8),
            number("QUEUE", 7),
            number("DISK", 7),
            number("OTHERS", 7),
            number("APPLY", 7),
            number("SEND", 7).optional(),
            text("CLIENT", 0).optional());
    loads.stream()
        .flatMap(load -> load.slowest().stream())
        .sorted(Comparator.comparingLong(one -> -one.totalMicros()))
        .limit(MOST)
        .forEach(one ->
            table.add(
                time(one.time()),
                one.kind(),
                key(one.keyBase64()),
                millis(one.totalMicros()),
                millis(one.stages().queue()),
                millis(one.stages().disk()),
                millis(one.stages().replication()),
                millis(one.stages().apply()),
                millis(one.stages().send()),
                one.client()));
    return table;
  }

  private static LocalTime time(long millis) {
    return LocalTime.ofInstant(Instant.ofEpochMilli(millis), ZoneId.systemDefault())
        .truncatedTo(ChronoUnit.SECONDS);
  }

  /// A key as text, cut at its beginning because the end tells keys apart.
  private static String key(String base64) {
    var bytes = ByteString.copyFrom(Base64.getDecoder().decode(base64));
    var text = bytes.isValidUtf8() ? Characters.visible(bytes.toStringUtf8()) : base64;
    return TerminalWidth.tail(text, KEY);
  }

  /// The values of all members, those with the same name as one.
  private <T> Stream<T> merged(
      Function<Load, List<T>> part, Function<T, String> name, BinaryOperator<T> sum) {
    var all = new HashMap<String, T>();
    loads.stream()
        .flatMap(load -> part.apply(load).stream())
        .forEach(one -> all.merge(name.apply(one), one, sum));
    return all.values().stream();
  }
}
