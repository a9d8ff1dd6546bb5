package sampo.api.http;

import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Serves the HTTP requests to a path. Called on an event loop, so it must not block.
@FunctionalInterface
public interface Endpoint {

  CompletionStage<Response> answer(Request request);

  /// An endpoint that has its response immediately.
  static Endpoint now(Function<Request, Response> answer) {
    return request -> CompletableFuture.completedFuture(answer.apply(request));
  }

  /// Restricts this endpoint to GET.
  default Endpoint getOnly() {
    return only(HttpMethod.GET);
  }

  /// Restricts this endpoint to GET and HEAD. The response to HEAD is sent without its body.
  default Endpoint getOrHead() {
    return only(HttpMethod.GET, HttpMethod.HEAD);
  }

  private Endpoint only(HttpMethod... methods) {
    var allowed = List.of(methods);
    var names = allowed.stream().map(HttpMethod::name).collect(Collectors.joining(", "));
    return request ->
        allowed.contains(request.method())
            ? answer(request)
            : CompletableFuture.completedFuture(Response.methodNotAllowed(names));
  }
}
