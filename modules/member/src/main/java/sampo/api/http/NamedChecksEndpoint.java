package sampo.api.http;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import sampo.etcd.etcdserverpb.AlarmType;
import sampo.monitoring.metrics.HealthMetrics;
import sampo.util.threads.Failures;

/// `/livez` and `/readyz`: a set of named checks. Each check also has a path of its own, such as
/// `/readyz/linearizable_read`. `verbose` lists the checks even if all succeed; `exclude=name`
/// leaves one out.
final class NamedChecksEndpoint {

  /// A check. Its result is the reason of the failure; null for success.
  private interface Check extends Supplier<CompletionStage<@Nullable String>> {}

  private record Outcome(String name, @Nullable String failure) {
    String line() {
      return failure == null ? "[+]" + name + " ok\n" : "[-]" + name + " failed: " + failure + "\n";
    }
  }

  /// The list of all checks has this one only if it fails, so that it is etcd's list otherwise.
  private static final String WITHDRAWAL = "withdrawal";

  /// To exclude it excludes [#WITHDRAWAL] too, because a withdrawn member serves serializable
  /// reads.
  private static final String LINEARIZABLE_READ = "linearizable_read";

  private final String type;
  private final HealthMetrics metrics;
  private final Map<String, Check> checks = new LinkedHashMap<>();

  private NamedChecksEndpoint(String type, HealthMetrics metrics) {
    this.type = type;
    this.metrics = metrics;
  }

  /// The checks that decide whether this process should be restarted.
  static NamedChecksEndpoint live(MemberHealth health, HealthMetrics metrics) {
    var live = new NamedChecksEndpoint("livez", metrics);
    live.checks.put("serializable_read", () -> read(health, true));
    live.checks.put("disk", () -> disk(health));
    return live;
  }

  /// The checks that decide whether clients should use this member.
  static NamedChecksEndpoint ready(MemberHealth health, HealthMetrics metrics) {
    var ready = new NamedChecksEndpoint("readyz", metrics);
    ready.checks.put(
        "data_corruption",
        () -> now(health.alarms().contains(AlarmType.CORRUPT) ? "alarm activated: CORRUPT" : null));
    ready.checks.put("serializable_read", () -> read(health, true));
    ready.checks.put(
        LINEARIZABLE_READ,
        () -> health.withdrawal().isWithdrawn() ? withdrawal(health) : read(health, false));
    ready.checks.put(
        "non_learner", () -> now(health.rejectsAsLearner() ? "not supported for learner" : null));
    ready.checks.put(WITHDRAWAL, () -> withdrawal(health));
    return ready;
  }

  /// The endpoints by their paths.
  Map<String, Endpoint> endpoints() {
    var endpoints = new LinkedHashMap<String, Endpoint>();
    Endpoint all =
        request -> {
          var excluded = new HashSet<>(request.all("exclude"));
          if (excluded.contains(LINEARIZABLE_READ)) {
            excluded.add(WITHDRAWAL);
          }
          var names = checks.keySet().stream().filter(name -> !excluded.contains(name)).toList();
          return run(names, request);
        };
    endpoints.put("/" + type, all.getOnly());
    for (var name : checks.keySet()) {
      Endpoint one = request -> run(List.of(name), request);
      endpoints.put("/" + type + "/" + name, one.getOnly());
    }
    return endpoints;
  }

  private CompletionStage<Response> run(List<String> names, Request request) {
    CompletionStage<List<Outcome>> outcomes = CompletableFuture.completedFuture(List.of());
    for (var name : names) {
      outcomes = outcomes.thenCombine(run(name), NamedChecksEndpoint::append);
    }
    return outcomes.thenApply(all -> answer(all, request.query().containsKey("verbose")));
  }

  private CompletionStage<Outcome> run(String name) {
    var check = checks.get(name);
    if (check == null) {
      throw new IllegalArgumentException("no check " + name);
    }
    return check
        .get()
        .thenApply(failure -> {
          metrics.check(type, name, failure == null);
          return new Outcome(name, failure);
        });
  }

  private static Response answer(List<Outcome> outcomes, boolean verbose) {
    var lines = new StringBuilder();
    outcomes.stream()
        .filter(one -> outcomes.size() == 1 || one.failure != null || !one.name.equals(WITHDRAWAL))
        .forEach(outcome -> lines.append(outcome.line()));
    if (outcomes.stream().anyMatch(outcome -> outcome.failure() != null)) {
      return Response.failure(HttpResponseStatus.SERVICE_UNAVAILABLE, lines.toString());
    }
    return Response.plain(HttpResponseStatus.OK, (verbose ? lines : "") + "ok\n");
  }

  private static CompletionStage<@Nullable String> read(MemberHealth health, boolean serializable) {
    return health
        .read(serializable)
        .handle((_, failure) -> failure == null ? null : Failures.cause(failure).getMessage());
  }

  private static CompletionStage<@Nullable String> withdrawal(MemberHealth health) {
    var cause = health.withdrawal().cause();
    if (cause == null) {
      return now(null);
    }
    // The fault may be ending, and a load balancer may have no other backend.
    return health
        .readSoon()
        .handle(
            (_, failure) -> failure == null ? null : "the member has withdrawn: " + cause.text());
  }

  private static CompletionStage<@Nullable String> disk(MemberHealth health) {
    return now(health.status().diskStalls() ? "a write to the journal waits for the disk" : null);
  }

  private static CompletionStage<@Nullable String> now(@Nullable String failure) {
    return CompletableFuture.completedFuture(failure);
  }

  private static List<Outcome> append(List<Outcome> before, Outcome next) {
    return Stream.concat(before.stream(), Stream.of(next)).toList();
  }
}
