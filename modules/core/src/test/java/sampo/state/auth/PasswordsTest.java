package sampo.state.auth;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import sampo.etcd.EtcdError;
import sampo.fairness.Flow;

final class PasswordsTest {

  private static final Flow HEAVY = new Flow("", "heavy");
  private static final Flow MODEST = new Flow("", "modest");

  private final List<Flow> turns = new CopyOnWriteArrayList<>();

  private CompletableFuture<Boolean> check(Passwords passwords, Flow flow) {
    return passwords.isRight(null, "wrong", flow, () -> !turns.add(flow));
  }

  @Test
  void aClientThatFloodsLoginsNeitherRejectsNorDelaysAnother() {
    try (var passwords = new Passwords(new Passwords.Limits(4, 1, 10, 0))) {
      var running = new CompletableFuture<Boolean>();
      var abandoned = new CompletableFuture<Boolean>();
      var first =
          passwords.isRight(null, "wrong", HEAVY, () -> running.complete(true) && abandoned.join());
      running.join();
      var heavy = IntStream.range(0, 10).mapToObj(_ -> check(passwords, HEAVY)).toList();
      var modest = check(passwords, MODEST);
      assertThat(heavy.getLast().exceptionNow()).hasMessage(EtcdError.TOO_MANY_REQUESTS.text());
      abandoned.complete(true);
      assertThat(modest.join()).isFalse();
      assertThat(heavy.get(8).join()).isFalse();
      assertThat(turns.indexOf(MODEST)).isEqualTo(1);
      assertThat(first).isCompletedExceptionally();
    }
  }
}
