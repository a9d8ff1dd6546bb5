package torture;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import process.fixture.Processes;

/// Lets `promtool` evaluate the shipped alerts and the queries of the Grafana dashboard on scrapes
/// of real members. A scrape maps each series to its value.
final class AlertRules {

  private static final Path ALERTS = Path.of("ops/monitoring/alerts.yaml").toAbsolutePath();
  private static final Path DASHBOARD = Path.of("ops/monitoring/dashboard.json");
  private static final Pattern SAMPLE = Pattern.compile("(\\w+)(?:\\{(.*)})? (\\S+)");

  /// Longer than any alert waits.
  private static final int MINUTES = 25;

  private final Path file;

  /// The words of both files, so also the names of the metrics that they use.
  private final Set<String> used = new TreeSet<>();

  AlertRules(Path directory) throws IOException {
    file = directory.resolve("alerts-test.json");
    Pattern.compile("\\w+")
        .matcher(Files.readString(ALERTS) + Files.readString(DASHBOARD))
        .results()
        .map(MatchResult::group)
        .forEach(used::add);
  }

  /// The series of one target.
  ///
  /// @param text its metrics; empty if it does not respond
  Map<String, Double> series(String instance, String text) {
    var series = new HashMap<String, Double>();
    for (var line : (text + "\nup " + (text.isEmpty() ? 0 : 1)).lines().toList()) {
      var sample = SAMPLE.matcher(line);
      if (sample.matches() && used.contains(sample.group(1))) {
        var own = sample.group(2) == null ? "" : "," + sample.group(2);
        series.put(
            "%s{namespace=\"a\",job=\"sampo\",instance=\"%s\"%s}"
                .formatted(sample.group(1), instance, own),
            Double.valueOf(sample.group(3)));
      }
    }
    return series;
  }

  /// Checks which alerts fire when a healthy cluster enters a state and stays in it.
  ///
  /// @param earlier a scrape in that state; histograms go on to grow as they have since
  void expect(
      List<String> alerts,
      Map<String, Double> healthy,
      Map<String, Double> earlier,
      Map<String, Double> now)
      throws IOException {
    var values = new TreeMap<String, String>();
    healthy.forEach((series, value) -> values.put(series, "%fx2 stale".formatted(value)));
    now.forEach((series, value) -> {
      var before = healthy.containsKey(series) ? "%fx2".formatted(healthy.get(series)) : "_x3";
      double step = series.contains("_bucket{") ? value - earlier.getOrDefault(series, value) : 0;
      values.put(series, "%s %f+%fx%d".formatted(before, value, Math.max(0, step), MINUTES));
    });
    // The archive of a member with another fault falls behind too, sooner or later.
    var ignored =
        Stream.of("SampoArchiveLags", "SampoBackupNotRestorable")
            .filter(name -> !alerts.isEmpty() && !alerts.contains(name))
            .collect(Collectors.joining("|"));
    var fired =
        "group by (alertname) (max_over_time(ALERTS{alertstate='firing', alertname!~'%s'}[1h]))"
            .formatted(ignored);
    var labels = alerts.stream().map(name -> "{alertname=\"" + name + "\"}").toList();
    run(values, List.of(query(fired, labels)));
  }

  /// Checks that each query of the dashboard has a result, with the labels of its legend, and that
  /// a release of the same name in another namespace changes none.
  void expectDashboard(Map<String, Double> now) throws IOException {
    var values = new TreeMap<String, String>();
    now.forEach((series, value) -> {
      values.put(series, "%f+%fx%d".formatted(value, value, MINUTES));
      values.put(series.replace("namespace=\"a\"", "namespace=\"b\""), "1+1x" + MINUTES);
    });
    var queries = new ArrayList<Map<String, Object>>();
    var dashboard = JsonParser.parseString(Files.readString(DASHBOARD)).getAsJsonObject();
    for (var panel : dashboard.getAsJsonArray("panels")) {
      for (var target : panel.getAsJsonObject().getAsJsonArray("targets")) {
        var text = target.getAsJsonObject().get("expr").getAsString();
        assertThat(text).doesNotContain("{job=").contains("{namespace=\"$namespace\", job=");
        var expr =
            text.replace("$namespace", "a")
                .replace("$job", "sampo")
                .replace("$__rate_interval", "5m")
                .replace(" > 0", "");
        var legend = target.getAsJsonObject().get("legendFormat").getAsString();
        var label = legend.contains("{{") ? legend.replaceAll(".*\\{\\{(\\w+).*", "$1") : "";
        var labelled =
            label.isEmpty() ? expr : "(%s) unless on (%s) vector(0)".formatted(expr, label);
        queries.add(query("group(" + labelled + ")", List.of("{}")));
      }
    }
    run(values, queries);
  }

  private static Map<String, Object> query(String expr, List<String> labels) {
    var samples = labels.stream().map(one -> Map.of("labels", one, "value", 1)).toList();
    return Map.of("expr", expr, "eval_time", MINUTES + "m", "exp_samples", samples);
  }

  private void run(Map<String, String> values, List<Map<String, Object>> queries)
      throws IOException {
    var input =
        values.entrySet().stream()
            .map(one -> Map.of("series", one.getKey(), "values", one.getValue()))
            .toList();
    var test = Map.of("interval", "1m", "input_series", input, "promql_expr_test", queries);
    var all = Map.of("rule_files", List.of(ALERTS.toString()), "tests", List.of(test));
    Files.writeString(file, new Gson().toJson(all));
    var ran = Processes.run(Map.of(), "", List.of("promtool", "test", "rules", file.toString()));
    assertThat(ran.exitCode()).as("%s%s", ran.out(), ran.err()).isZero();
  }
}
