package sampo.api;

import io.grpc.health.v1.HealthGrpc;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import sampo.monitoring.insight.wire.ReportsGrpc;

/// The requests that a member serves at its limits, by their paths in HTTP and gRPC: probes,
/// metrics, and the [essential][Rpc#isEssential] methods.
public final class EssentialPaths {

  /// The first segments of the paths of probes and metrics.
  public static final Set<String> MONITORING = Set.of("metrics", "health", "livez", "readyz");

  private static final Set<String> SERVICES =
      Set.of(HealthGrpc.SERVICE_NAME, ReportsGrpc.SERVICE_NAME);
  private static final Set<String> METHODS = methods();

  private EssentialPaths() {}

  private static Set<String> methods() {
    var paths = new HashSet<String>();
    for (var rpc : Rpcs.all()) {
      if (rpc.isEssential()) {
        paths.add("/" + rpc.method().getFullMethodName());
        rpc.paths().forEach(path -> paths.add("/v3/" + path));
        rpc.paths().forEach(path -> paths.add("/v3beta/" + path));
      }
    }
    return paths;
  }

  /// @param target the path of a request, with its query
  public static boolean contains(@Nullable CharSequence target) {
    String path = String.valueOf(target).split("\\?", 2)[0];
    String[] segments = path.split("/", 3);
    return METHODS.contains(path)
        || (segments.length > 1
            && (MONITORING.contains(segments[1]) || SERVICES.contains(segments[1])));
  }
}
