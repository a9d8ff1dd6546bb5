package attack;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import process.fixture.Cluster;
import process.fixture.FailingCalls;
import process.fixture.Member;
import sampo.api.http.TestHttpClient;

/// A request or a connection costs a member no more than its bytes, and the other clients are
/// served meanwhile. This class finds a small request that keeps a real member busy.
@Tag("process")
@Tag("slow")
final class CostlyRequestsTest {

  @RegisterExtension static final Cluster cluster = Cluster.of(1);

  /// A multiple of what the requests of a test need, and a fraction of what one of them used to.
  private static final Duration PROCESSOR_TIME = Duration.ofSeconds(8);

  private static final int BYTES = 400_000;

  private final Member member = cluster.member(0);

  /// JSON bodies that a parser may read in a time that grows with the square of their length.
  enum Body {
    NUMBER("{\"compare\":[{\"version\":", "7", "}]}"),
    NUMBER_IN_A_STRING("{\"compare\":[{\"version\":\"", "7", "\"}]}"),
    COMPARES("{\"compare\":[{}", ",{}", "]}"),
    NESTED_TRANSACTIONS("", "{\"success\":[{\"request_txn\":", ""),
    NESTED_LISTS("{\"x\":", "[", ""),
    EQUAL_NAMES("{\"x\":1", ",\"x\":1", "}");

    private final String text;

    Body(String begin, String middle, String end) {
      text = begin + middle.repeat(BYTES / middle.length()) + end;
    }
  }

  @ParameterizedTest
  @EnumSource
  void aJsonBodyCostsNoMoreThanItsLength(Body body) throws Exception {
    var before = member.processorTime();
    try (var http = new TestHttpClient(member.flags().clientPort())) {
      var answers =
          Stream.generate(() -> http.postAsync("/v3/kv/txn", body.text)).limit(4).toList();
      assertThat(http.get("/health").body()).contains("\"health\":\"true\"");
      for (CompletableFuture<HttpResponse<String>> answer : answers) {
        assertThat(answer.join().statusCode()).isEqualTo(body == Body.EQUAL_NAMES ? 200 : 400);
      }
    }
    assertThat(member.processorTime().minus(before)).isLessThan(PROCESSOR_TIME);
  }

  /// The log says in one line what is wrong, or nothing if a client alone is at fault.
  @Test
  void aClientWritesNoStackTraceIntoTheLog() {
    byte[] malformed = {0x0a, 0x7f, 0x01};
    for (var method : List.of("grpc.health.v1.Health/Check", "grpc.health.v1.Health/Watch")) {
      var refused = FailingCalls.of(() -> FailingCalls.call(member.channel(), method, malformed));
      assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
    }
    assertThat(member.log()).noneMatch(line -> line.startsWith("\tat "));
  }
}
