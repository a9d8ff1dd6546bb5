package sampo.api.http;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import sampo.api.EssentialPaths;
import sampo.etcd.EtcdVersion;
import sampo.monitoring.metrics.HealthMetrics;
import sampo.monitoring.metrics.Metrics;

/// Selects the endpoint for a request by its path.
public final class Routes implements Endpoint {

  private final Map<String, Endpoint> byPath;
  private final Map<String, Endpoint> byPrefix;

  private Routes(Map<String, Endpoint> byPath, Map<String, Endpoint> byPrefix) {
    this.byPath = byPath;
    this.byPrefix = byPrefix;
  }

  /// The paths of etcd's client port without the JSON gateway.
  ///
  /// @param scraper runs the collection of the metrics, which takes milliseconds
  public static Routes of(MemberHealth health, Metrics metrics, Executor scraper) {
    var paths = new LinkedHashMap<String, Endpoint>();
    var counts = new HealthMetrics(metrics);
    paths.put("/health", new HealthEndpoint(health, counts).getOnly());
    paths.putAll(NamedChecksEndpoint.live(health, counts).endpoints());
    paths.putAll(NamedChecksEndpoint.ready(health, counts).endpoints());
    paths.put("/version", Endpoint.now(_ -> version(health)).getOnly());
    paths.put("/debug/vars", Endpoint.now(_ -> DebugVars.of(health.status())).getOnly());
    Endpoint scrape =
        request ->
            CompletableFuture.supplyAsync(
                () -> Response.ok(Metrics.CONTENT_TYPE, metrics.scrape()).compressedFor(request),
                scraper);
    paths.put("/metrics", scrape.getOrHead());
    return new Routes(paths, Map.of());
  }

  /// Returns these routes with one more path.
  ///
  /// @throws IllegalArgumentException if the path exists already
  public Routes and(String path, Endpoint endpoint) {
    var paths = new LinkedHashMap<>(byPath);
    if (paths.put(path, endpoint) != null) {
      throw new IllegalArgumentException("two endpoints at " + path);
    }
    return new Routes(paths, byPrefix);
  }

  /// Returns these routes with an endpoint for all other paths that begin with a prefix.
  public Routes below(String prefix, Endpoint endpoint) {
    var prefixes = new LinkedHashMap<>(byPrefix);
    prefixes.put(prefix, endpoint);
    return new Routes(byPath, prefixes);
  }

  /// Returns only the routes for monitoring: the ones that a port for metrics serves.
  public Routes observing() {
    var paths = new LinkedHashMap<>(byPath);
    paths.keySet().removeIf(path -> !EssentialPaths.MONITORING.contains(path.split("/", -1)[1]));
    return new Routes(paths, Map.of());
  }

  @Override
  public CompletionStage<Response> answer(Request request) {
    var endpoint = byPath.get(request.path());
    if (endpoint != null) {
      return endpoint.answer(request);
    }
    for (var below : byPrefix.entrySet()) {
      if (request.path().startsWith(below.getKey())) {
        return below.getValue().answer(request);
      }
    }
    return CompletableFuture.completedFuture(Response.notFound());
  }

  /// The members of a new cluster have no common version before its first entry is committed.
  private static Response version(MemberHealth health) {
    boolean decided = health.status().commitIndex() > 0;
    return Response.json(
        "{\"etcdserver\":\"%s\",\"etcdcluster\":\"%s\",\"storage\":\"%s\"}"
            .formatted(
                EtcdVersion.SERVER,
                decided ? EtcdVersion.CLUSTER : "not_decided",
                EtcdVersion.STORAGE));
  }
}
