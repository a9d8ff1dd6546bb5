package torture;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import process.fixture.Member;
import sampo.cli.RunInJvm;
import sampo.monitoring.insight.ClusterDiagnosis;
import sampo.monitoring.insight.Finding;

/// Looks at a cluster with the tools of an operator.
final class Operator {

  /// The findings that depend on the machine and its load.
  private static final Set<String> OF_MACHINE =
      Set.of("slow-disk", "heap", "container-memory", "open-files", "delayed-client");

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  /// Runs a command at one member.
  RunInJvm.Ran run(Member at, String line) throws Exception {
    return RunInJvm.run(at.endpoint(), 0, List.of(line.split(" ")));
  }

  /// The body of a successful response; empty if there is none.
  String get(Member at, String path) throws InterruptedException {
    var request = HttpRequest.newBuilder(URI.create("http://" + at.endpoint() + path));
    try {
      var response =
          http.send(
              request.timeout(Duration.ofSeconds(path.contains("findings") ? 8 : 2)).build(),
              HttpResponse.BodyHandlers.ofString());
      return response.statusCode() == 200 ? response.body() : "";
    } catch (IOException silent) {
      return "";
    }
  }

  /// Checks the findings of `sampo doctor`.
  ///
  /// @return their texts
  String expectDoctor(Member at, List<String> expected) throws Exception {
    var ran = run(at, "doctor -w json --command-timeout=4s");
    if (ran.exit() == 2) {
      assertThat(expected).as(ran.err()).containsExactly("no member responds");
      return "";
    }
    var found = needingAction(ran.out(), expected);
    assertThat(found.stream().map(one -> (one.id() + " " + one.member()).strip()))
        .as(ran.out())
        .isEqualTo(expected);
    var texts = String.join(" ", found.stream().map(Finding::text).toList());
    // Texts name members. Only the command of a removal has an id, which no later member can have.
    assertThat(texts.replaceAll("(cluster |@|`sampo member remove )\\w+", ""))
        .doesNotContainPattern("[0-9a-f]{12}");
    return texts;
  }

  /// Checks that the page has findings about the same members. It cannot ask one that is cut off,
  /// so it may know less about the cause.
  void expectPage(Member at, List<String> expected) throws InterruptedException {
    var json = get(at, "/dashboard/api/findings");
    assertThat(needingAction(json, expected)).as(json).hasSameSizeAs(expected);
  }

  private static List<Finding> needingAction(String json, List<String> expected) {
    assertThat(json).isNotEmpty();
    return new Gson()
        .fromJson(json, ClusterDiagnosis.Result.class).findings().stream()
            .filter(one -> one.severity() != Finding.Severity.info)
            .filter(one ->
                !OF_MACHINE.contains(one.id()) || expected.contains(one.id() + " " + one.member()))
            .toList();
  }
}
