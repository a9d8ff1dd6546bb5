package sampo.api.dashboard;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.api.http.Request;
import sampo.api.http.Response;
import sampo.etcd.Code;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.remedy.Supervisor;
import sampo.service.Kv;

/// The responses to the requests of the page.
final class Answers {

  private static final Logger LOGGER = LoggerFactory.getLogger(Answers.class);

  private static final Map<CharSequence, String> HEADERS =
      Map.of(
          HttpHeaderNames.CACHE_CONTROL,
          "no-store",
          "x-content-type-options",
          "nosniff",
          "x-frame-options",
          "DENY",
          "content-security-policy",
          "default-src 'none'; frame-ancestors 'none'",
          "cross-origin-resource-policy",
          "same-origin");

  private Answers() {}

  static Response json(Request request, JsonElement content) {
    return json(HttpResponseStatus.OK, content).compressedFor(request);
  }

  /// An error: `{"error": "...", "code": "PERMISSION_DENIED"}`.
  static Response failure(HttpResponseStatus status, String code, String reason) {
    return json(status, error(code, reason));
  }

  /// The error of a member that has not started, with the `command` that ends its wait.
  static Response waiting(Supervisor.Explained reason) {
    var error = error(Dashboard.WAITING, reason.text());
    error.addProperty("command", reason.command());
    return json(HttpResponseStatus.SERVICE_UNAVAILABLE, error);
  }

  private static JsonObject error(String code, String reason) {
    var error = new JsonObject();
    error.addProperty("error", reason);
    error.addProperty("code", code);
    return error;
  }

  private static Response json(HttpResponseStatus status, JsonElement content) {
    var body = Unpooled.wrappedBuffer(content.toString().getBytes(StandardCharsets.UTF_8));
    return new Response(status, "application/json", body, HEADERS);
  }

  /// The error with which a service has failed.
  static Response failure(Throwable failure) {
    return switch (Kv.cause(failure)) {
      case Refusal refused -> failure(refused.status(), "REFUSED", refused.getMessage() + "");
      case EtcdException refused -> failure(status(refused), refused.code().name(), text(refused));
      case IllegalArgumentException malformed ->
          failure(HttpResponseStatus.BAD_REQUEST, "INVALID_ARGUMENT", malformed.getMessage() + "");
      case Throwable broken -> {
        LOGGER.error("a request of the dashboard failed", broken);
        yield failure(
            HttpResponseStatus.INTERNAL_SERVER_ERROR, "INTERNAL", "see the log of this member");
      }
    };
  }

  /// etcd's texts begin with the name of its part, which says nothing here.
  private static String text(EtcdException refused) {
    return refused.error().text().replaceFirst("^(etcdserver|auth|mvcc): ", "");
  }

  private static HttpResponseStatus status(EtcdException refused) {
    if (needsLogin(refused.error())) {
      return HttpResponseStatus.UNAUTHORIZED;
    }
    return switch (refused.code()) {
      case Code.PERMISSION_DENIED -> HttpResponseStatus.FORBIDDEN;
      case Code.UNAVAILABLE, Code.DEADLINE_EXCEEDED -> HttpResponseStatus.SERVICE_UNAVAILABLE;
      case Code.RESOURCE_EXHAUSTED -> HttpResponseStatus.TOO_MANY_REQUESTS;
      default -> HttpResponseStatus.BAD_REQUEST;
    };
  }

  private static boolean needsLogin(EtcdError error) {
    return switch (error) {
      case USER_EMPTY, INVALID_AUTH_TOKEN, AUTH_OLD_REVISION -> true;
      default -> false;
    };
  }
}
