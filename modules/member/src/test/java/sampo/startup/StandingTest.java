package sampo.startup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import sampo.api.ask.AskProtocol.Failed;
import sampo.api.ask.AskProtocol.NotStarted;
import sampo.api.ask.AskProtocol.NotStarted.Intent;
import sampo.remoting.Capability;

/// Whether a member bootstraps a cluster depends on what other releases say and understand.
final class StandingTest {

  /// Later releases must read these names.
  private static final String REPORT =
      """
      {"name":"a","address":"a:1","named":["a:1"],"asked":["b:1"],
       "powers":{"bootstraps":true,"restores":true,"helps":true,"isFirst":true,"declaration":"d"},
       "givesWay":{"survivor":{"name":"a","clusterId":-2,"acceptsLoss":true,"ignoresSilent":true},
         "state":{"clusterId":-9007199254740993,"timeline":2,"root":3,"term":4,"index":5,
           "revision":6,"fromMillis":7,"toMillis":8},"isComplete":true},
       "backups":{"status":"READ","location":"/b","isBucket":true,"problem":"p","timelines":[],
         "newest":2,"lastWriters":["a"],"isDeclarationUsed":true,
         "records":[{"clusterId":1,"token":2,"addresses":["a:1"],"unstarted":["a:1"],
           "revision":3,"millis":4}]},
       "claims":true, "isRemoved": true, "hasSurvivor": true}
      """;

  private static Standing.Waiting waiting(Intent intent, long cluster) {
    return new Standing.Waiting(intent, cluster, "", null);
  }

  private static Standing reporting(String report) {
    return Standing.decode(new NotStarted(Intent.GIVES_WAY, -2, "a", report));
  }

  @Test
  void aMemberOfRelease030GetsAndSendsItsTexts() {
    Map.of(
            waiting(Intent.JOINS, 0),
            "this member has no data",
            waiting(Intent.BOOTSTRAPS, 0xf000_0000_0000_00abL),
            "this member has no data, and would bootstrap the cluster f0000000000000ab")
        .forEach((standing, text) -> {
          assertThat(standing.encode(Set.of())).isEqualTo(new Failed(text));
          assertThat(Standing.decode(new Failed(text))).isEqualTo(standing);
        });
  }

  @Test
  void aMemberOfRelease030WaitsForAProcessWhoseStandingItDoesNotKnow() {
    for (var intent : List.of(Intent.JOINS_WITH_BACKUPS, Intent.RESTORES, Intent.GIVES_WAY)) {
      assertThat(Standing.decode(waiting(intent, 2).encode(Set.of())))
          .isEqualTo(new Standing.Silent());
    }
  }

  @Test
  void aMemberOfRelease040GetsAndSendsOnlyTheIntent() {
    var response = ((Standing.Waiting) reporting(REPORT)).encode(Set.of(Capability.NOT_STARTED));
    assertThat(response).isEqualTo(new NotStarted(Intent.GIVES_WAY, -2, "a", ""));
    assertThat(Standing.decode(response))
        .isEqualTo(new Standing.Waiting(Intent.GIVES_WAY, -2, "a", null));
  }

  @Test
  void aReportKeepsItsNamesAndNumbers() {
    var written = (NotStarted) ((Standing.Waiting) reporting(REPORT)).encode(Capability.all());
    assertThat(JsonParser.parseString(written.report())).isEqualTo(JsonParser.parseString(REPORT));
    assertThat(written.report()).contains("-9007199254740993");
  }

  @Test
  void allMembersInARecordOfRelease060MayHaveRun() {
    var older = (Standing.Waiting) reporting(REPORT.replace("\"unstarted\":[\"a:1\"],", ""));
    assertThat(older.report().backups().records())
        .singleElement()
        .matches(each -> each.hasRun("a:1"));
  }

  @Test
  void aProcessThatIsNotUnderstoodMayHaveData() {
    for (String text :
        List.of(
            "this member has no data yet",
            "this member has no data, and would bootstrap the cluster ?",
            "this member has no data, and would bootstrap the cluster 10000000000000000")) {
      assertThat(Standing.decode(new Failed(text))).isEqualTo(new Standing.Silent());
    }
    for (String report :
        List.of(
            "{",
            "{}",
            "[1]",
            REPORT.replace("READ", "LATER"),
            REPORT.replace("[\"b:1\"]", "[null]"),
            REPORT.replace("a:1", "no port"))) {
      assertThat(reporting(report)).as(report).isEqualTo(new Standing.Silent());
    }
  }
}
