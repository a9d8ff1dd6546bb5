package sampo.cli.connect;

import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import org.jspecify.annotations.Nullable;
import sampo.api.ConnectionLimit;
import sampo.api.dashboard.Dashboard;
import sampo.monitoring.insight.Silence.Kind;
import sampo.monitoring.insight.wire.ReportRequest;
import sampo.monitoring.insight.wire.ReportsGrpc;
import sampo.state.auth.AccessCheck;
import sampo.tools.client.Connection;
import sampo.tools.client.Dial;
import sampo.tools.client.Reasons;
import sampo.tools.client.Unreachable;

/// Requests one report from one endpoint: over gRPC, so with every way of connecting that other
/// commands have, and over HTTP from members before 0.4.0. Thread-safe.
final class ReportClient implements AutoCloseable {

  static final String NEEDS_ROOT =
      "log in as a user with the role root (--user), or with the permission " + AccessCheck.MONITOR;

  private final ClientOptions options;
  private final Connection cluster;
  private @Nullable HttpClient http;

  /// An endpoint has not given a report.
  static final class NoReport extends RuntimeException {
    private static final long serialVersionUID = 1;

    final Kind kind;

    /// See [sampo.monitoring.insight.Silence#command].
    final String command;

    NoReport(Kind kind, String reason) {
      this(kind, reason, "");
    }

    NoReport(Kind kind, String reason, String command) {
      super(reason, null, false, false);
      this.kind = kind;
      this.command = command;
    }
  }

  ReportClient(ClientOptions options, Connection cluster) {
    this.options = options;
    this.cluster = cluster;
  }

  /// @param member the member that the report is about; 0 for the one at the endpoint
  /// @throws NoReport with [Kind#NOT_RUNNING] if the connection is refused
  JsonElement get(String endpoint, String report, long member) {
    var request = ReportRequest.newBuilder().setName(report).setMember(member).build();
    try {
      var response = cluster.at(endpoint, ReportsGrpc.getReportMethod(), request);
      return switch (response.getOutcome()) {
        case FOUND -> JsonParser.parseString(response.getJson());
        case NO_SUCH_REPORT -> throw new NoReport(Kind.NO_RESPONSE, "it is still starting");
        case NO_SUCH_MEMBER ->
            throw new NoReport(
                Kind.OTHER_CLUSTER, "the member at " + endpoint + " does not know it");
        case NO_RESPONSE, UNRECOGNIZED -> throw notRelayed(endpoint);
      };
    } catch (StatusRuntimeException failed) {
      if (failed.getStatus().getCode() != Status.Code.UNIMPLEMENTED) {
        rejectIfWaiting(endpoint, failed);
        throw noReport(endpoint, failed);
      }
    }
    return overHttp(
        endpoint, member == 0 ? report : report + "?member=" + Long.toHexString(member));
  }

  /// A process that has not started its member closes connections of gRPC, and responds over HTTP.
  private void rejectIfWaiting(String endpoint, StatusRuntimeException failed) {
    var failure = Unreachable.in(failed);
    boolean wasClosed =
        failure == null
            ? failed.getStatus().getCode() == Status.Code.UNAVAILABLE && failed.getCause() == null
            : failure.wasAccepted();
    if (!wasClosed || Dial.isSocket(endpoint)) {
      return;
    }
    try {
      var _ = parse(endpoint, send(endpoint, "health", null));
    } catch (NoReport response) {
      if (response.kind == Kind.WAITS) {
        throw response;
      }
    } catch (IllegalArgumentException noUri) {
      // Java's HTTP client rejects some host names. The failure of gRPC stands.
    }
  }

  private static NoReport notRelayed(String endpoint) {
    return new NoReport(Kind.NO_RESPONSE, "no answer to the member at " + endpoint);
  }

  private static NoReport noReport(String endpoint, StatusRuntimeException failed) {
    var code = failed.getStatus().getCode();
    if (code == Status.Code.DEADLINE_EXCEEDED) {
      return new NoReport(Kind.NO_RESPONSE, noAnswer(endpoint, "timeout"));
    }
    var unreachable = Unreachable.in(failed);
    if (unreachable != null) {
      return new NoReport(
          unreachable.isRefused() ? Kind.NOT_RUNNING : Kind.NO_RESPONSE,
          noAnswer(endpoint, Reasons.ofRootCause(failed)));
    }
    if (code == Status.Code.UNAVAILABLE && failed.getCause() != null) {
      return new NoReport(Kind.NO_RESPONSE, noAnswer(endpoint, ExitCodes.reason(failed)));
    }
    return rejected(endpoint, ExitCodes.reason(failed), code == Status.Code.PERMISSION_DENIED);
  }

  private static String noAnswer(String endpoint, String cause) {
    return "no answer at " + endpoint + " (" + cause + ")";
  }

  private static NoReport rejected(String endpoint, String error, boolean isDenied) {
    return new NoReport(
        Kind.REJECTS, endpoint + ": " + error + (isDenied ? ": " + NEEDS_ROOT : ""));
  }

  private JsonElement overHttp(String endpoint, String path) {
    if (Dial.isSocket(endpoint)) {
      throw new NoReport(Kind.NO_REPORTS, endpoint + " has no reports, or only over TCP");
    }
    try {
      var token = cluster.token(endpoint);
      var response = send(endpoint, path, token);
      if (response.statusCode() == 401) {
        response = send(endpoint, path, cluster.tokenInsteadOf(endpoint, token));
      }
      return parse(endpoint, response);
    } catch (StatusRuntimeException login) {
      throw noReport(endpoint, login);
    }
  }

  private HttpResponse<String> send(String endpoint, String path, @Nullable String token) {
    var url = Dial.isSecure(endpoint) ? endpoint : "http://" + endpoint;
    var request =
        HttpRequest.newBuilder(URI.create(url + "/dashboard/api/" + path))
            .timeout(options.commandTimeout())
            // No web page has caused this request.
            .header("sec-fetch-site", "none");
    if (token != null) {
      request.header("authorization", token);
    }
    try {
      return http().send(request.build(), BodyHandlers.ofString());
    } catch (IOException unreachable) {
      throw new NoReport(Kind.NO_RESPONSE, noAnswer(endpoint, Reasons.ofConnection(unreachable)));
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new NoReport(Kind.NO_RESPONSE, "interrupted");
    }
  }

  private synchronized HttpClient http() {
    if (http == null) {
      var builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
      var tls = options.tlsOfJdk();
      http = (tls == null ? builder : builder.sslContext(tls)).build();
    }
    return http;
  }

  private static JsonElement parse(String endpoint, HttpResponse<String> response) {
    int status = response.statusCode();
    var waits = response.headers().firstValue(ConnectionLimit.WAITS_HEADER);
    if (waits.isPresent()) {
      throw new NoReport(Kind.WAITS, waits.get());
    }
    if (status == 404) {
      throw new NoReport(
          Kind.NO_REPORTS,
          endpoint + " has no reports: it is an etcd, an older Sampo, or sampo.dashboard is off");
    }
    try {
      var body = JsonParser.parseString(response.body());
      if (status == 200) {
        return body;
      }
      var error = body.getAsJsonObject().get("error").getAsString();
      if (new JsonPrimitive(Dashboard.WAITING).equals(body.getAsJsonObject().get("code"))) {
        var command = body.getAsJsonObject().get("command");
        throw new NoReport(Kind.WAITS, error, command == null ? "" : command.getAsString());
      }
      throw status == 503 ? notRelayed(endpoint) : rejected(endpoint, error, status == 403);
    } catch (JsonParseException | IllegalStateException | NullPointerException noJson) {
      throw new NoReport(Kind.NO_RESPONSE, endpoint + " answered HTTP " + status);
    }
  }

  @Override
  public synchronized void close() {
    if (http != null) {
      http.shutdownNow();
    }
  }
}
