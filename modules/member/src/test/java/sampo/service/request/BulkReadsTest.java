package sampo.service.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import sampo.etcd.EtcdError;
import sampo.fairness.Flow;
import sampo.fixture.ManualTime;

final class BulkReadsTest {

  private static final Flow HEAVY = new Flow("", "heavy");
  private static final Flow MODEST = new Flow("", "modest");

  private final ArrayDeque<Runnable> thread = new ArrayDeque<>();
  private final BulkReads reads = new BulkReads(thread::add, 50, new ManualTime());
  private final List<Flow> served = new ArrayList<>();

  private void request(Flow flow) {
    reads.requests(flow).execute(() -> served.add(flow));
  }

  @Test
  void aModestClientIsNeitherRejectedNorServedBehindAHeavyOne() {
    for (int i = 0; i < 50; i++) {
      request(HEAVY);
    }
    assertThatThrownBy(() -> request(HEAVY)).hasMessage(EtcdError.TOO_MANY_REQUESTS.text());
    request(MODEST);
    request(MODEST);
    assertThat(reads.backlog().delays()).hasSize(2);
    thread.remove().run();
    thread.remove().run();
    assertThat(served).containsExactly(HEAVY, MODEST);
    thread.forEach(Runnable::run);
    assertThat(served).hasSize(52);
    request(HEAVY);
  }
}
