package sampo.cli.output;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import sampo.cli.text.GoText;
import sampo.etcd.etcdserverpb.StatusResponse;

/// The status that members report, with all columns of etcd 3.7.
public final class MemberStatus {

  private static final List<String> TITLES =
      List.of(
          "endpoint",
          "ID",
          "version",
          "storage version",
          "db size",
          "in use",
          "percentage not in use",
          "quota",
          "is leader",
          "is learner",
          "raft term",
          "raft index",
          "raft applied index",
          "errors",
          "downgrade target version",
          "downgrade enabled");

  private MemberStatus() {}

  /// The output of `endpoint status`, which is that of etcdctl.
  ///
  /// @param byEndpoint the responses of the endpoints that have answered
  public static Answer answer(Map<String, StatusResponse> byEndpoint) {
    return answer(byEndpoint, false);
  }

  /// @param withSampoVersion whether JSON and the fields have Sampo's own version too
  static Answer answer(Map<String, StatusResponse> byEndpoint, boolean withSampoVersion) {
    var rows = new ArrayList<List<String>>();
    var answer = Answer.ofMembers(json(byEndpoint, withSampoVersion));
    byEndpoint.forEach((endpoint, status) -> {
      var row = row(endpoint, status);
      rows.add(row);
      answer.line(String.join(", ", row));
      addFields(answer, endpoint, status);
      if (withSampoVersion) {
        answer.field("SampoVersion", GoText.quoted(status.getSampoVersion()));
      }
      answer.endOfFields();
    });
    return answer.table(new Table(TITLES, rows));
  }

  static String json(Map<String, StatusResponse> byEndpoint, boolean withSampoVersion) {
    return byEndpoint.entrySet().stream()
        .map(e -> {
          var version = e.getValue().getSampoVersion();
          return "{\"Endpoint\":%s,\"Status\":%s%s}"
              .formatted(
                  Json.quoted(e.getKey()),
                  Json.of(e.getValue()),
                  withSampoVersion && !version.isEmpty()
                      ? ",\"SampoVersion\":" + Json.quoted(version)
                      : "");
        })
        .collect(Collectors.joining(",", "[", "]"));
  }

  /// A line for each endpoint that reports a version of Sampo.
  static List<String> sampoVersions(Map<String, StatusResponse> byEndpoint) {
    return byEndpoint.entrySet().stream()
        .filter(e -> !e.getValue().getSampoVersion().isEmpty())
        .map(e -> e.getKey() + " runs Sampo " + e.getValue().getSampoVersion())
        .toList();
  }

  private static List<String> row(String endpoint, StatusResponse status) {
    return List.of(
        endpoint,
        Long.toHexString(status.getHeader().getMemberId()),
        status.getVersion(),
        status.getStorageVersion(),
        SimpleOutput.size(status.getDbSize()),
        SimpleOutput.size(status.getDbSizeInUse()),
        100 - status.getDbSizeInUse() * 100 / Math.max(1, status.getDbSize()) + "%",
        SimpleOutput.size(status.getDbSizeQuota()),
        String.valueOf(status.getLeader() == status.getHeader().getMemberId()),
        String.valueOf(status.getIsLearner()),
        Long.toUnsignedString(status.getRaftTerm()),
        Long.toUnsignedString(status.getRaftIndex()),
        Long.toUnsignedString(status.getRaftAppliedIndex()),
        String.join(", ", status.getErrorsList()),
        status.getDowngradeInfo().getTargetVersion(),
        String.valueOf(status.getDowngradeInfo().getEnabled()));
  }

  private static void addFields(Answer answer, String endpoint, StatusResponse status) {
    answer
        .header(status.getHeader())
        .field("Version", GoText.quoted(status.getVersion()))
        .field("StorageVersion", GoText.quoted(status.getStorageVersion()))
        .field("DBSize", status.getDbSize())
        .field("DBSizeInUse", status.getDbSizeInUse())
        .field("DBSizeQuota", status.getDbSizeQuota())
        .field("Leader", Long.toUnsignedString(status.getLeader()))
        .field("IsLearner", status.getIsLearner())
        .field("RaftIndex", Long.toUnsignedString(status.getRaftIndex()))
        .field("RaftAppliedIndex", Long.toUnsignedString(status.getRaftAppliedIndex()))
        .field("Errors", "[" + String.join(" ", status.getErrorsList()) + "]")
        .field("Endpoint", GoText.quoted(endpoint))
        .field(
            "DowngradeTargetVersion", GoText.quoted(status.getDowngradeInfo().getTargetVersion()))
        .field("DowngradeEnabled", status.getDowngradeInfo().getEnabled());
  }
}
