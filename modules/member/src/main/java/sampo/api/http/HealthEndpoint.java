package sampo.api.http;

import com.google.gson.JsonPrimitive;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import sampo.monitoring.metrics.HealthMetrics;
import sampo.util.threads.Failures;

/// `/health`: checks for alarms, for a leader and with a linearizable read. `serializable=true`
/// checks only this member: its alarms and a serializable read. `exclude=NOSPACE` ignores an alarm.
final class HealthEndpoint implements Endpoint {

  private final MemberHealth health;
  private final HealthMetrics metrics;

  HealthEndpoint(MemberHealth health, HealthMetrics metrics) {
    this.health = health;
    this.metrics = metrics;
  }

  @Override
  public CompletionStage<Response> answer(Request request) {
    boolean serializable = request.first("serializable").equals("true");
    var excluded = request.all("exclude");
    for (var alarm : health.alarms()) {
      if (!excluded.contains(alarm.name())) {
        return CompletableFuture.completedFuture(unhealthy("ALARM " + alarm.name()));
      }
    }
    if (!serializable && !health.hasLeader()) {
      return CompletableFuture.completedFuture(unhealthy("RAFT NO LEADER"));
    }
    return health
        .read(serializable)
        .handle((_, failure) ->
            failure == null
                ? healthy()
                : unhealthy("RANGE ERROR:" + Failures.cause(failure).getMessage()));
  }

  private Response healthy() {
    metrics.health(true);
    return Response.text("{\"health\":\"true\",\"reason\":\"\"}");
  }

  private Response unhealthy(String reason) {
    metrics.health(false);
    return Response.failure(
        HttpResponseStatus.SERVICE_UNAVAILABLE,
        "{\"health\":\"false\",\"reason\":" + new JsonPrimitive(reason) + "}");
  }
}
