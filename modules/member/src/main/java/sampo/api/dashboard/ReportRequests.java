package sampo.api.dashboard;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import sampo.api.http.Request;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.Member;
import sampo.monitoring.insight.wire.ReportRequest;
import sampo.monitoring.insight.wire.ReportResponse;
import sampo.monitoring.insight.wire.ReportResponse.Outcome;
import sampo.service.request.Caller;
import sampo.service.request.MemberContext;

/// Serves the [Reports] of this member, and those of the others over the peer connections, to the
/// page and over gRPC.
///
/// @param members returns the members of the cluster
public record ReportRequests(
    MemberContext member, Supplier<List<Member>> members, Reports reports) {

  private static final String MEMBERS = "members";

  /// @param json empty unless the report was found
  private record Result(Outcome outcome, JsonElement json) {

    static Result missing(Outcome why) {
      return new Result(why, new JsonObject());
    }
  }

  /// Serves a call of gRPC.
  public CompletableFuture<ReportResponse> call(ReportRequest request, Caller caller) {
    return CompletableFuture.supplyAsync(
            () -> find(request.getName(), request.getMember(), caller), member.bulkReadsOf(caller))
        .thenCompose(Function.identity())
        .thenApply(found ->
            ReportResponse.newBuilder()
                .setOutcome(found.outcome)
                .setJson(found.json.toString())
                .build());
  }

  /// Serves a request of the page, on a thread for bulk reads.
  CompletableFuture<JsonElement> get(String name, Request request, Caller caller) {
    var whose = request.first("member");
    return find(name, whose.isEmpty() ? 0 : Long.parseUnsignedLong(whose, 16), caller)
        .thenApply(found ->
            switch (found.outcome) {
              case FOUND -> found.json;
              case NO_SUCH_REPORT -> throw notFound("There is no report " + name + ".");
              case NO_SUCH_MEMBER -> throw notFound("There is no member " + whose + ".");
              case NO_RESPONSE, UNRECOGNIZED -> throw EtcdError.TIMEOUT.exception();
            });
  }

  private static Refusal notFound(String message) {
    return new Refusal(HttpResponseStatus.NOT_FOUND, message);
  }

  private CompletableFuture<Result> find(String name, long id, Caller caller) {
    var permissions = member.permissions();
    if (name.equals(MEMBERS)) {
      return now(permissions.read(caller, Reports.Readers.USERS::check, this::list));
    }
    var report = reports.find(name);
    if (report == null) {
      return CompletableFuture.completedFuture(Result.missing(Outcome.NO_SUCH_REPORT));
    }
    boolean isRoot =
        permissions.read(
            caller, report.readers()::check, () -> permissions.of(caller).allowingStale().isRoot());
    var content = id == 0 || id == member.memberId() ? now(report.content().get()) : of(id, name);
    return content.thenApply(found -> {
      if (!isRoot && found.outcome == Outcome.FOUND) {
        report.redaction().accept(found.json);
      }
      return found;
    });
  }

  private static CompletableFuture<Result> now(JsonElement json) {
    return CompletableFuture.completedFuture(new Result(Outcome.FOUND, json));
  }

  private CompletableFuture<Result> of(long id, String name) {
    if (members.get().stream().noneMatch(one -> one.getID() == id)) {
      return CompletableFuture.completedFuture(Result.missing(Outcome.NO_SUCH_MEMBER));
    }
    return reports
        .of(id, name)
        .handle((json, failure) -> {
          if (failure != null) {
            return Result.missing(Outcome.NO_RESPONSE);
          }
          return json.isEmpty()
              ? Result.missing(Outcome.NO_SUCH_REPORT)
              : new Result(Outcome.FOUND, JsonParser.parseString(json.toStringUtf8()));
        });
  }

  private JsonArray list() {
    var all = new JsonArray();
    for (var one : members.get()) {
      var urls = new JsonArray();
      one.getClientURLsList().forEach(urls::add);
      var json = new JsonObject();
      json.addProperty("id", Long.toHexString(one.getID()));
      json.addProperty("name", one.getName());
      json.add("clientUrls", urls);
      json.addProperty("learner", one.getIsLearner());
      json.addProperty("self", one.getID() == member.memberId());
      all.add(json);
    }
    return all;
  }
}
