package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import sampo.api.ask.AskProtocol;
import sampo.client.RequestObserver.Ended;

@Timeout(120)
final class RequestObserverTest {

  private final TinyCluster cluster = new TinyCluster();
  private final TinyMember one = cluster.start();
  private final TinyMember two = cluster.start();
  private final ClientTime time = new ClientTime();
  private final ActorSystem<Void> application = time.start("remote");
  private final SampoClient client = SampoClient.create(application, one.address());
  private final List<Ended> ended = new CopyOnWriteArrayList<>();

  @BeforeEach
  void connect() {
    time.connect(client);
  }

  @AfterEach
  void stop() {
    application.terminate();
    cluster.close();
  }

  private Ended last(String operation) {
    return ended.stream()
        .filter(request -> request.operation().equals(operation))
        .reduce((_, last) -> last)
        .orElseThrow();
  }

  @Test
  void anObserverLearnsOfEachRequestBeforeTheApplicationDoes() {
    client.observe(_ -> ended::add);
    client.put("a", "1").toCompletableFuture().join();
    var put = last("PUT");
    assertThat(put.outcome()).isEqualTo("OK");
    assertThat(put.attempts()).isOne();
    assertThat(put.member()).isEqualTo("pekko://sampo@" + one.address());
    assertThat(put.duration()).isZero();
  }

  @Test
  void theAttemptsAreCounted() {
    client.observe(_ -> ended::add);
    client.put("a", "1").toCompletableFuture().join();
    one.guard = ask -> ask.kind() != AskProtocol.Kind.RANGE;
    var read = client.get("a");
    time.until(() -> one.count(AskProtocol.Kind.RANGE) == 1);
    time.jump(Application.ATTEMPT);
    time.get(read);
    var range = last("RANGE");
    assertThat(range.attempts()).isEqualTo(2);
    assertThat(range.duration()).isGreaterThanOrEqualTo(Application.ATTEMPT);
    assertThat(range.member()).isEqualTo("pekko://sampo@" + two.address());
  }

  @Test
  void aRefusalHasTheNameOfTheError() {
    client.observe(_ -> ended::add);
    assertThatThrownBy(() -> client.put("", "1").toCompletableFuture().join());
    assertThat(last("PUT").outcome()).isEqualTo("KEY_NOT_PROVIDED");
    var large = ByteString.copyFrom(new byte[10 << 20]);
    assertThatThrownBy(() -> client.put(large, large).toCompletableFuture().join());
    assertThat(last("PUT").outcome()).isEqualTo("RequestTooLarge");
    assertThat(last("PUT").attempts()).isZero();
    assertThat(last("PUT").member()).isNull();
  }

  @Test
  void anObserverThatFailsDoesNotAffectTheRequest() {
    client.observe(_ -> {
      throw new IllegalStateException("at the start");
    });
    client.observe(_ ->
        _ -> {
          throw new IllegalStateException("at the end");
        });
    client.observe(_ -> ended::add);
    client.put("a", "1").toCompletableFuture().join();
    assertThat(last("PUT").outcome()).isEqualTo("OK");
  }
}
