package compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Scripts and files that were written for a release find the settings, commands, options,
/// variables, metrics and HTTP routes that they name.
final class NamesTest {

  @RegisterExtension static final SingleMember member = new SingleMember();

  static List<Archive> releases() throws IOException {
    return Archive.all();
  }

  @ParameterizedTest
  @MethodSource("releases")
  void noNameOfAReleaseDisappears(Archive release) throws IOException {
    var names = release.description("names");
    assertThat(names).hasSizeGreaterThan(600);
    var now = Names.ofThisBuild();
    assertThat(names.stream().filter(name -> !now.contains(name))).as("missing now").isEmpty();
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
  @ParameterizedTest
  @MethodSource("releases")
  void noRouteOfAReleaseDisappears(Archive release) throws Exception {
    var routes = release.description("routes");
    assertThat(routes).hasSizeGreaterThan(50);
    try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      for (var route : routes) {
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
