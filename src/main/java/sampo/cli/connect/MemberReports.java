package sampo.cli.connect;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import sampo.cli.process.CommandFailed;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.ClusterGrpc;
import sampo.etcd.etcdserverpb.Member;
import sampo.etcd.etcdserverpb.MemberListRequest;
import sampo.insight.ClusterDiagnosis;
import sampo.state.auth.AccessCheck;

/// Reads what all members of a cluster say about themselves, at `/dashboard/api` of their client
/// URLs.
public final class MemberReports implements AutoCloseable {

  private static final Gson JSON = new Gson();
  private static final String HTTPS = "https://";
  private static final String NEEDS_ROOT =
      "log in as a user with the role root (--user), or with the permission " + AccessCheck.MONITOR;

  private final ClientOptions options;
  private final Connection cluster;
  private final HttpClient http;
  private final Duration timeout;

  /// The tokens of the members that have rejected that of another member, by their endpoints.
  private final Map<String, String> ownTokens = new ConcurrentHashMap<>();

  /// A member that has answered.
  ///
  /// @param answers by the names of the reports
  /// @param clockMillis by how much its clock is ahead of that of this machine
  public record Answer(String endpoint, Map<String, JsonObject> answers, long clockMillis) {

    public JsonObject report(String name) {
      return answers.getOrDefault(name, new JsonObject());
    }

    public <T> T as(String report, Class<T> type) {
      return JSON.fromJson(report(report), type);
    }
  }

  /// The answers of a cluster.
  ///
  /// @param silent why the other members have not answered, by their names
  public record Answers(List<Answer> members, Map<String, String> silent) {}

  /// A member has refused or not understood a request.
  private static final class Refused extends RuntimeException {
    private static final long serialVersionUID = 1;

    Refused(String message) {
      super(message);
    }
  }

  public MemberReports(ClientOptions options) {
    this.options = options;
    this.cluster = options.connectAllowingStale();
    this.timeout = options.commandTimeout();
    var builder =
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(timeout);
    var tls = options.tlsOfJdk();
    if (tls != null) {
      builder.sslContext(tls);
    }
    this.http = builder.build();
  }

  /// Asks all members at the same time: at the endpoints that the user has given, and where the
  /// cluster says that the others are.
  ///
  /// @throws NoMemberResponds if no member can be reached
  public Answers ask(String... reports) {
    var list = MemberListRequest.newBuilder().setLinearizable(false).build();
    List<Member> members;
    try {
      members = cluster.read(ClusterGrpc.getMemberListMethod(), list).getMembersList();
    } catch (StatusRuntimeException refused) {
      throw EtcdError.USER_EMPTY.text().equals(refused.getStatus().getDescription())
          ? new CommandFailed(CommandFailed.FAILED, "authentication is on: " + NEEDS_ROOT)
          : refused;
    }
    var token = cluster.token(cluster.logIn().getFirst());
    var answered = new LinkedHashMap<Member, Answer>();
    var failed = new LinkedHashMap<Member, String>();
    askAll(members, member -> ask(member, members.size(), token, reports), answered, failed);
    // A member whose disk stalls knows no new token, and an older release knows no monitors.
    var rejecting =
        failed.keySet().stream()
            .filter(member -> failed.getOrDefault(member, "").startsWith(ClusterDiagnosis.REJECTS))
            .toList();
    if (!answered.isEmpty()) {
      var via = answered.firstEntry().getValue().endpoint();
      askAll(rejecting, member -> relay(member, via, token, reports), answered, new HashMap<>());
    }
    var silent = new LinkedHashMap<String, String>();
    failed.keySet().removeAll(answered.keySet());
    failed.forEach((member, reason) -> silent.put(name(member), reason));
    return new Answers(
        members.stream().map(answered::get).filter(Objects::nonNull).toList(), silent);
  }

  private static void askAll(
      List<Member> members,
      Function<Member, Answer> ask,
      Map<Member, Answer> answered,
      Map<Member, String> failed) {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var asked = new LinkedHashMap<Member, CompletableFuture<Answer>>();
      for (var member : members) {
        asked.put(member, CompletableFuture.supplyAsync(() -> ask.apply(member), threads));
      }
      asked.forEach(
          (member, answer) -> {
            try {
              answered.put(member, answer.join());
            } catch (CompletionException failure) {
              failed.put(member, reason(failure));
            }
          });
    }
  }

  private static String name(Member member) {
    return member.getName().isEmpty() ? Long.toHexString(member.getID()) : member.getName();
  }

  private static String reason(Throwable failed) {
    var cause = failed.getCause() == null ? failed : failed.getCause();
    return cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
  }

  /// Tries the URLs of a member. The only member of a cluster is also where the user has found it,
  /// which may be the address of a tunnel.
  private Answer ask(Member member, int members, @Nullable String token, String... reports) {
    var urls = new ArrayList<>(member.getClientURLsList().stream().map(options::endpoint).toList());
    if (members == 1) {
      urls.addAll(options.endpoints());
    }
    RuntimeException last = new Refused("it has no client URL");
    for (var url : urls) {
      try {
        return read(url, report -> get(url, report, token), reports);
      } catch (RuntimeException failed) {
        last = failed;
      }
    }
    throw last;
  }

  /// Gets the reports of a member from another one, which requests them over the peer connection.
  private Answer relay(Member member, String via, @Nullable String token, String... reports) {
    var query = "?member=" + Long.toHexString(member.getID());
    var endpoint = member.getClientURLsList().stream().map(options::endpoint).findFirst();
    return read(endpoint.orElse(via), report -> get(via, report + query, token), reports);
  }

  private static Answer read(String endpoint, Function<String, JsonObject> get, String... reports) {
    var answers = new LinkedHashMap<String, JsonObject>();
    long clock = 0;
    for (var report : reports) {
      long began = System.currentTimeMillis();
      var answer = get.apply(report);
      if (answer.has("time")) {
        long time = answer.get("time").getAsLong();
        clock = ClusterDiagnosis.clockMillis(time, began, System.currentTimeMillis());
      }
      answers.put(report, answer);
    }
    return new Answer(endpoint, answers, clock);
  }

  /// Logs in at the member itself if it rejects the token: it may have no leader.
  ///
  /// @param usual the token for members at which the user has not logged in
  private JsonObject get(String endpoint, String report, @Nullable String usual) {
    var own = ownTokens.get(endpoint);
    var token = own == null ? usual : own;
    var response = send(endpoint, report, token);
    if (response.statusCode() == 401) {
      try {
        token = cluster.tokenInsteadOf(endpoint, token);
      } catch (StatusRuntimeException rejected) {
        throw new Refused(ClusterDiagnosis.REJECTS + endpoint + ": " + ExitCodes.reason(rejected));
      }
      if (token != null) {
        ownTokens.put(endpoint, token);
        response = send(endpoint, report, token);
      }
    }
    return parse(endpoint, response);
  }

  private HttpResponse<String> send(String endpoint, String report, @Nullable String token) {
    if (endpoint.startsWith("unix")) {
      throw new Refused("sampo reads reports over TCP only, and " + endpoint + " is a file");
    }
    var url = endpoint.startsWith(HTTPS) ? endpoint : "http://" + endpoint;
    var request =
        HttpRequest.newBuilder(URI.create(url + "/dashboard/api/" + report))
            .timeout(timeout)
            // No web page has caused this request.
            .header("sec-fetch-site", "none");
    if (token != null) {
      request.header("authorization", token);
    }
    try {
      return http.send(request.build(), BodyHandlers.ofString());
    } catch (IOException unreachable) {
      throw new Refused("no answer at " + endpoint + " (" + Connection.cause(unreachable) + ")");
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new Refused("interrupted");
    }
  }

  private static JsonObject parse(String endpoint, HttpResponse<String> response) {
    if (response.statusCode() == 404) {
      throw new Refused(endpoint + " " + ClusterDiagnosis.NO_REPORTS);
    }
    try {
      JsonElement body = JsonParser.parseString(response.body());
      if (response.statusCode() == 200) {
        return body.getAsJsonObject();
      }
      var error = body.getAsJsonObject().get("error").getAsString();
      throw new Refused(
          ClusterDiagnosis.REJECTS
              + endpoint
              + ": "
              + error
              + (response.statusCode() == 403 ? ": " + NEEDS_ROOT : ""));
    } catch (JsonParseException | IllegalStateException | NullPointerException noJson) {
      throw new Refused(endpoint + " answered HTTP " + response.statusCode());
    }
  }

  /// The reason why all members have refused; null if one has answered.
  public static @Nullable String refusal(Answers answers) {
    return answers.members().isEmpty()
        ? String.join("; ", answers.silent().values()).replace(ClusterDiagnosis.REJECTS, "")
        : null;
  }

  @Override
  public void close() {
    http.close();
    cluster.close();
  }
}
