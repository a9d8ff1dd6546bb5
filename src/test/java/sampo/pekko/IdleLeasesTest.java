package sampo.pekko;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import sampo.fixture.Nodes;

/// Counts the requests of idle leases at a real member, with the client's default intervals. A slow
/// machine only sends fewer. This class finds a cost for each lease that real time causes.
@Tag("slow")
@Timeout(300)
final class IdleLeasesTest {

  private static final String LEASE = "pekko.coordination.lease.sampo";
  private static final int COUNT = Integer.getInteger("pekko-leases", 1000);

  /// On a busy machine, many more attempts at once exceed their timeout.
  private static final int AT_ONCE = 100;

  private static final int COUNTED_REQUESTS = 8;

  @Test
  void idleLeasesSendFewerThanFiveRequestsASecond() throws Exception {
    try (var cluster = new Nodes();
        var applications = new Applications()) {
      cluster.startCluster(1);
      var contact = cluster.flags(0).peerUrl().substring("http://".length());
      var node =
          applications.start(
              Map.of("sampo.client.contact-points", List.of(contact)),
              ConfigFactory.parseString(
                  LEASE + "{ heartbeat-timeout = 30 s, lease-operation-timeout = 14 s }"));
      List<Lease> leases =
          IntStream.range(0, COUNT)
              .mapToObj(i -> LeaseProvider.get(node).getLease("shard-" + i, LEASE, "one"))
              .toList();
      // As shards do, the leases try again after a timeout.
      for (var some : leases.stream().gather(Gatherers.windowFixed(AT_ONCE)).toList()) {
        await().ignoreExceptions().until(() -> acquireAll(some));
      }
      awaitIdleWatch(node);
      var requests = new AtomicInteger();
      long begun = System.nanoTime();
      ClientSystem.get(node)
          .client()
          .observe(_ -> {
            requests.incrementAndGet();
            return _ -> {};
          });

      await().until(() -> requests.get() >= COUNTED_REQUESTS);

      double rate = requests.get() * 1e9 / (System.nanoTime() - begun);
      System.out.printf("%d idle leases send %.2f requests a second%n", COUNT, rate);
      assertThat(rate).isLessThan(5);
      assertThat(leases).allMatch(Lease::checkLease);
    }
  }

  /// The watch polls without a pause while it is behind the puts. It has seen them all when it
  /// reports a later deletion.
  private static void awaitIdleWatch(ActorSystem<Void> node) {
    var last = LeaseProvider.get(node).getLease("last", LEASE, "one");
    await().ignoreExceptions().until(() -> acquireAll(List.of(last)));
    ClientSystem.get(node).client().delete("pekko/leases/last").toCompletableFuture().join();
    await().until(() -> !last.checkLease());
  }

  private static boolean acquireAll(List<Lease> leases) {
    var attempts = leases.stream().map(lease -> lease.acquire().toCompletableFuture()).toList();
    return attempts.stream().allMatch(attempt -> attempt.join());
  }
}
