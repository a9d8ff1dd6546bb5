package sampo.api.dashboard;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import sampo.api.http.Request;
import sampo.etcd.etcdserverpb.Member;
import sampo.monitoring.insight.ClusterDiagnosis;
import sampo.monitoring.insight.ClusterDiagnosis.Answer;
import sampo.monitoring.insight.Health;
import sampo.monitoring.insight.Silence;
import sampo.service.request.Caller;
import sampo.service.request.MemberContext;

/// The result of `sampo doctor` for the page: the same [ClusterDiagnosis], of the reports that this
/// member gets over the peer connections.
///
/// @param members returns the members of the cluster
record Findings(MemberContext member, Supplier<List<Member>> members, Reports reports) {

  private static final String REPORT = "health";

  CompletionStage<JsonElement> all(Request request, Caller caller) {
    var all = member.permissions().read(caller, Reports.Readers.MONITORS::check, members);
    var asked = new LinkedHashMap<Member, CompletableFuture<Answer>>();
    for (var one : all) {
      long began = System.currentTimeMillis();
      var json =
          one.getID() == member.memberId()
              ? CompletableFuture.completedFuture(reports.json(REPORT))
              : reports.of(one.getID(), REPORT);
      asked.put(one, json.thenApply(report -> answer(report, began)));
    }
    boolean production = request.first("production").equals("true");
    return CompletableFuture.allOf(asked.values().toArray(CompletableFuture[]::new))
        .handle((_, _) -> new Gson().toJsonTree(diagnosis(asked, production)));
  }

  /// Fails if the report is empty, as that of a member that is still starting.
  private static Answer answer(ByteString report, long began) {
    if (report.isEmpty()) {
      throw new IllegalStateException("no report");
    }
    long ended = System.currentTimeMillis();
    var health = new Gson().fromJson(report.toStringUtf8(), Health.class);
    return new Answer(health, ClusterDiagnosis.clockMillis(health.time(), began, ended));
  }

  private static ClusterDiagnosis.Result diagnosis(
      Map<Member, CompletableFuture<Answer>> asked, boolean production) {
    var answers = new ArrayList<Answer>();
    var silent = new HashMap<String, Silence>();
    asked.forEach((one, answer) -> {
      if (answer.isCompletedExceptionally()) {
        var id = Long.toHexString(one.getID());
        var reason = "no report from " + String.join(", ", one.getPeerURLsList());
        silent.put(
            one.getName().isEmpty() ? id : one.getName(),
            new Silence(id, Silence.Kind.NO_RESPONSE, reason));
      } else {
        answers.add(answer.join());
      }
    });
    return ClusterDiagnosis.result(answers, silent, production);
  }
}
