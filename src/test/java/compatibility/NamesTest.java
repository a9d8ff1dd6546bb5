package compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Scripts and files that were written for a release find the settings, commands, options,
/// variables, metrics and HTTP routes that they name.
final class NamesTest {

  @RegisterExtension static final SingleMember member = new SingleMember();

  /// The lines that any release has in a file.
  private static Set<String> released(String name, int least) throws IOException {
    var all = new TreeSet<String>();
    for (var release : Archive.all()) {
      var lines = release.description(name);
      assertThat(lines).hasSizeGreaterThan(least);
      all.addAll(lines);
    }
    return all;
  }

  @Test
  void noNameOfAReleaseDisappears() throws IOException {
    var missing = released("names", 600);
    missing.removeAll(Names.ofThisBuild());
    assertThat(missing).as("missing now").isEmpty();
  }

  /// Sends a request again if the member has just closed the connection that it was sent on.
  private static HttpResponse<String> send(HttpClient http, HttpRequest request)
      throws IOException, InterruptedException {
    try {
      return http.send(request, HttpResponse.BodyHandlers.ofString());
    } catch (IOException closed) {
      return http.send(request, HttpResponse.BodyHandlers.ofString());
    }
  }

  /// The body is no JSON, so that nothing happens behind the route.
  @Test
  void noRouteOfAReleaseDisappears() throws Exception {
    try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      for (var route : released("routes", 50)) {
        var request = HttpRequest.newBuilder(member.resolve(route));
        if (route.startsWith("/v3/")) {
          request.POST(HttpRequest.BodyPublishers.ofString("?"));
        }
        var response = send(http, request.build());
        assertThat(response.statusCode()).as(route + ": " + response.body()).isNotEqualTo(404);
      }
    }
  }
}
