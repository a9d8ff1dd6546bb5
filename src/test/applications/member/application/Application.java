package application;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import sampo.client.SampoClient;
import sampo.junit.SharedMember;

/// An application that starts a member with its own libraries. The first argument is its name.
public final class Application {

  private Application() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    String result;
    if (arguments[0].equals("old-netty")) {
      result = failure();
      require(result, "Sampo needs Netty 4.2", " 4.1.", "import sampo:sampo-bom");
    } else {
      result = "serves";
      use(SharedMember.url());
    }
    System.out.printf("ok: %s: %s; Java %d%n", arguments[0], result, Runtime.version().feature());
  }

  private static String failure() {
    try {
      return "started at " + SharedMember.url();
    } catch (IllegalStateException expected) {
      return expected.getMessage();
    }
  }

  /// Uses gRPC, the JSON gateway and the metrics.
  private static void use(URI member) throws IOException, InterruptedException {
    try (var client =
        SampoClient.builder()
            .endpoints(member.toString())
            .timeout(Duration.ofMinutes(1))
            .attemptTimeout(Duration.ofSeconds(30))
            .connect()) {
      client.put("a", "b").toCompletableFuture().join();
    }
    var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    var range =
        HttpRequest.newBuilder(member.resolve("/v3/kv/range"))
            .POST(BodyPublishers.ofString("{\"key\":\"YQ==\"}"));
    require(http.send(range.build(), BodyHandlers.ofString()).body(), "\"value\":\"Yg==\"");
    var metrics = HttpRequest.newBuilder(member.resolve("/metrics"));
    require(
        http.send(metrics.build(), BodyHandlers.ofString()).body(),
        "\netcd_debugging_mvcc_keys_total 1\n",
        "\netcd_mvcc_put_total 1\n",
        "\netcd_debugging_lease_ttl_total_count 0\n",
        "\nsampo_build_info{");
  }

  private static void require(String text, String... parts) {
    if (!List.of(parts).stream().allMatch(text::contains)) {
      throw new AssertionError("expected " + List.of(parts) + " in " + text);
    }
  }
}
