package sampo.tools.probe;

import com.google.errorprone.annotations.FormatMethod;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import sampo.net.GrpcErrors;
import sampo.tools.verify.Verdict;
import sampo.tools.verify.Violation;

/// Formats the findings as text, or as JSON.
public final class FindingsReport {

  private static final long LONGEST_MICROS = TimeUnit.MINUTES.toMicros(10);
  private static final int SIGNIFICANT_DIGITS = 3;
  private static final int LOST_LINES = 10;

  private final Findings findings;

  public FindingsReport(Findings findings) {
    this.findings = findings;
  }

  /// Returns the workload, its latencies and all verdicts as text.
  public String text() {
    Plan plan = findings.plan();
    StringBuilder text = new StringBuilder();
    line(
        text,
        "%d clients for %.1f s on %s",
        plan.clients(),
        findings.length().toMillis() / 1000.0,
        String.join(", ", plan.endpoints()));
    line(text, "%d keys under %s, seed %d", plan.keys(), plan.prefix(), plan.seed());
    table(text);
    errors().forEach((error, count) -> line(text, "  %,d x %s", count, error));
    Findings.RevisionSpan span = findings.span();
    line(
        text,
        "revisions     %d to %d, %d of them by others or by leases",
        span.before() + 1,
        span.last(),
        span.ofOthers());
    line(text, "durable       %s", findings.hasWritten() ? durability() : unknown("write"));
    line(text, "linearizable  %s", findings.hasRead() ? verdict() : unknown("linearizable read"));
    sideFindings(text);
    return text.toString();
  }

  /// Returns one line of JSON; times are in milliseconds.
  public String json() {
    String kinds =
        Stream.of(Kind.values())
            .map(kind -> {
              Histogram micros = micros(kind);
              return String.format(
                  Locale.ROOT,
                  "\"%s\":{\"ok\":%d,\"failed\":%d,\"p50_ms\":%.3f,\"p99_ms\":%.3f}",
                  kind,
                  micros.getTotalCount(),
                  failed(kind),
                  micros.getValueAtPercentile(50) / 1000.0,
                  micros.getValueAtPercentile(99) / 1000.0);
            })
            .collect(Collectors.joining(",", "{", "}"));
    return String.format(
        Locale.ROOT,
        "{\"holds\":%b,\"served\":%b,\"linearizable\":\"%s\",\"durable\":\"%s\","
            + "\"watches_and_leases\":\"%s\",\"seed\":%d,\"calls\":%s}",
        findings.holds(),
        findings.isServed(),
        linearizable(),
        durable(),
        sideFindings(),
        findings.plan().seed(),
        kinds);
  }

  private static String unknown(String kind) {
    return "unknown: no " + kind + " succeeded, see the errors above";
  }

  private String linearizable() {
    if (!findings.hasRead()) {
      return "undecided";
    }
    return switch (findings.verdict()) {
      case Verdict.Linearizable _ -> "linearizable";
      case Verdict.NotLinearizable _ -> "violation";
      case Verdict.Undecided _ -> "undecided";
    };
  }

  private String durable() {
    if (!findings.hasWritten()) {
      return "unread";
    }
    return switch (findings.durability()) {
      case Durability.Kept _ -> "kept";
      case Durability.Lost _ -> "lost";
      case Durability.Unread _ -> "unread";
    };
  }

  private void table(StringBuilder text) {
    line(text, "%-20s %8s %8s %8s %8s %8s %8s", "ms", "ok", "failed", "p50", "p90", "p99", "max");
    for (Kind kind : Kind.values()) {
      Histogram micros = micros(kind);
      line(
          text,
          "%-20s %,8d %,8d %8.2f %8.2f %8.2f %8.2f",
          kind,
          micros.getTotalCount(),
          failed(kind),
          micros.getValueAtPercentile(50) / 1000.0,
          micros.getValueAtPercentile(90) / 1000.0,
          micros.getValueAtPercentile(99) / 1000.0,
          micros.getMaxValue() / 1000.0);
    }
  }

  private Stream<Call> calls(Kind kind) {
    return findings.calls().stream().filter(call -> call.kind() == kind);
  }

  private long failed(Kind kind) {
    return calls(kind).filter(call -> !call.succeeded()).count();
  }

  private Histogram micros(Kind kind) {
    Histogram micros = new Histogram(LONGEST_MICROS, SIGNIFICANT_DIGITS);
    calls(kind)
        .filter(Call::succeeded)
        .forEach(call ->
            micros.recordValue(
                Math.min(TimeUnit.NANOSECONDS.toMicros(call.nanos()), LONGEST_MICROS)));
    return micros;
  }

  /// Counts the failed calls by status code, and by description if it comes from the store.
  private Map<String, Long> errors() {
    return findings.calls().stream()
        .filter(call -> !call.succeeded())
        .collect(Collectors.groupingBy(FindingsReport::error, TreeMap::new, Collectors.counting()));
  }

  private static String error(Call call) {
    var status = call.status();
    return status.getCode() + (GrpcErrors.isOfEtcd(status) ? " " + status.getDescription() : "");
  }

  private String durability() {
    return switch (findings.durability()) {
      case Durability.Kept(var writes, var older) ->
          String.format(
                  Locale.ROOT, "yes: %,d acknowledged writes are there at their revisions", writes)
              + (older == 0
                  ? ""
                  : String.format(
                      Locale.ROOT, "; %,d older ones were, before they were compacted", older));
      case Durability.Lost(var writes, var lost) ->
          String.format(Locale.ROOT, "NO: %,d of %,d acknowledged writes", lost.size(), writes)
              + lines(lost.stream().limit(LOST_LINES).toList());
      case Durability.Unread(var reason) -> "not looked up: " + reason;
    };
  }

  private String verdict() {
    return switch (findings.verdict()) {
      case Verdict.Linearizable(var order) ->
          String.format(
              Locale.ROOT,
              "yes: %,d operations have an order (found in %.1f s)",
              order.size(),
              findings.judging().toMillis() / 1000.0);
      case Verdict.NotLinearizable violation -> "NO: " + violation;
      case Verdict.Undecided _ ->
          "unknown: too many writes ended without an answer to find an order; try again";
    };
  }

  private String sideFindings() {
    return switch (findings.sideFindings()) {
      case SideFindings.NotRun _ -> "none";
      case SideFindings.Unread _ -> "unread";
      case SideFindings.Judged judged -> judged.holds() ? "kept" : "broken";
    };
  }

  private void sideFindings(StringBuilder text) {
    switch (findings.sideFindings()) {
      case SideFindings.NotRun _ -> {}
      case SideFindings.Unread(var reason) -> line(text, "watches       not judged: %s", reason);
      case SideFindings.Judged(var watches, var leases, var added, var violations) -> {
        watches(text, watches);
        leases(text, leases);
        added.forEach(subject -> line(text, "%s", subject.counts()));
        line(text, "promises      %s", guarantees(subjects(added), violations, watches.happened()));
      }
    }
  }

  private static void watches(StringBuilder text, SideFindings.Watches watches) {
    line(
        text,
        "watches       %,d events, told %,d times on %,d streams%s; %,d broke, %,d were overtaken",
        watches.happened(),
        watches.received(),
        watches.streams(),
        watches.full() ? ", until there was no more room" : "",
        watches.broken(),
        watches.compacted());
  }

  private static void leases(StringBuilder text, SideFindings.Leases leases) {
    line(
        text,
        "leases        %,d, %,d times granted or renewed, %,d revoked; %,d keys put under them, %,d"
            + " put off or as they were",
        leases.granted(),
        leases.renewals(),
        leases.revoked(),
        leases.keys(),
        leases.others());
  }

  /// Returns the subjects that were checked.
  private static String subjects(List<SideFindings.Subject> added) {
    return "watches and leases"
        + added.stream().map(subject -> ", of " + subject.name()).collect(Collectors.joining());
  }

  private static String guarantees(String subjects, List<Violation> violations, int events) {
    if (violations.isEmpty() && events == 0) {
      return "unknown: nothing happened";
    }
    return violations.isEmpty()
        ? "yes: of " + subjects + " all were kept"
        : String.format(Locale.ROOT, "NO: %,d broken", violations.size())
            + lines(violations.stream().limit(LOST_LINES).map(Violation::toString).toList());
  }

  private static String lines(List<String> lines) {
    return lines.stream().map(line -> "\n  " + line).collect(Collectors.joining());
  }

  @FormatMethod
  private static void line(StringBuilder text, String format, Object... values) {
    text.append(String.format(Locale.ROOT, format, values)).append('\n');
  }
}
