package sampo.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import process.fixture.Ports;
import sampo.client.Application;
import sampo.fixture.LongTimeouts;
import sampo.pekko.journal.JournalApplication;
import sampo.pekko.state.SampoStateStore;

/// An application with `sampo-cluster.conf` whose data fill its store, in real time.
@Tag("slow")
@ExtendWith(LongTimeouts.class)
@Timeout(180)
final class FullStoreLeaseTest {

  private static final String FULL = "database space exceeded";
  private static final int ENTITIES = 100;
  private static final byte[] LARGE = new byte[50_000];

  private final int clientPort = Ports.free();
  @TempDir private Path data;
  private ActorSystem<Void> node;

  @AfterEach
  void stop() {
    node.terminate();
    done(node.getWhenTerminated());
  }

  private static <T> T done(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private void start() {
    var text =
        """
        include required(classpath("sampo-cluster.conf"))
        sampo.cluster {
          members.m1 = "127.0.0.1:%d"
          data-dir = "%s"
          flags = ["--listen-client-urls=http://127.0.0.1:%d", "--advertise-client-urls=http://a:1"]
          flags += "--quota-backend-bytes=2000000"
        }
        sampo.limits.heap = 100%%
        pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
        pekko.cluster.jmx.enabled = off
        pekko.coordination.lease {
          sampo { heartbeat-timeout = 1 h, lease-operation-timeout = 90 s }
          sampo.prefix = "shop, leases/"
          sampo-resolver { heartbeat-timeout = 1 h, lease-operation-timeout = 90 s }
        }
        """
            .formatted(Ports.free(), data, clientPort);
    var config =
        ConfigFactory.parseString(text)
            .withFallback(ConfigFactory.parseMap(Application.LONG_TIMEOUTS));
    node = ActorSystem.create(Behaviors.empty(), "shop", ConfigFactory.load(config));
    done(SampoCluster.get(node).member().orElseThrow().whenReady());
  }

  private String findings() throws IOException {
    var url = URI.create("http://127.0.0.1:" + clientPort + "/dashboard/api/health").toURL();
    try (var body = url.openStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void leasesAreAcquiredInAFullStoreAndADeletionEndsThat() throws IOException {
    start();
    SampoStateStore states =
        DurableStateStoreRegistry.get(node)
            .getDurableStateStoreFor(SampoStateStore.class, SampoStateStore.IDENTIFIER);
    for (int i = 0; i < ENTITIES; i++) {
      done(states.upsertObject("Cart|" + i, 1, new byte[1], ""));
    }

    assertThatThrownBy(
            () -> {
              for (int i = 0; i < ENTITIES; i++) {
                done(states.upsertObject("Cart|" + i, 2, LARGE, ""));
              }
            })
        .hasMessageContaining(FULL);

    for (String kind : new String[] {"sampo", "sampo-resolver"}) {
      var lease = LeaseProvider.get(node).getLease(kind, "pekko.coordination.lease." + kind, "one");
      assertThat(done(lease.acquire())).isTrue();
    }
    assertThatThrownBy(() -> done(states.upsertObject("Cart|new", 1, new byte[1], "")))
        .hasMessageContaining(FULL);
    await().until(() -> findings().contains("store-full"));

    for (int i = 0; i < 10; i++) {
      done(states.deleteObject("Cart|" + i, 3));
    }
    done(states.upsertObject("Cart|new", 1, LARGE, ""));
  }

  @Test
  void recoveriesDeletionsAndLeasesGoOnWhenEventsFillTheStore() {
    start();
    var journal = new JournalApplication(node.classicSystem());
    done(journal.save("Cart|1", 1, "snapshot"));
    long highest = 0;
    while (done(journal.append("Cart|1", highest + 1, LARGE).handle((_, e) -> e == null))) {
      highest++;
    }
    long next = highest + 1;

    for (int i = 0; i < 20; i++) {
      assertThatThrownBy(() -> done(journal.append("Cart|1", next, LARGE)))
          .hasMessageContainingAll("the store is full", FULL);
      assertThatThrownBy(() -> done(journal.save("Cart|1", 1, new byte[500_000])))
          .hasMessageContainingAll("the store is full", FULL);
    }
    var lease = LeaseProvider.get(node).getLease("a", "pekko.coordination.lease.sampo", "one");
    assertThat(done(lease.acquire())).isTrue();
    assertThat(journal.load("Cart|1")).contains("snapshot");
    assertThat(journal.recover("Cart|1").events()).hasSize((int) highest);

    done(journal.delete("Cart|1", Long.MAX_VALUE));
    await().ignoreExceptions().until(() -> done(journal.append("Cart|1", next, LARGE)).isEmpty());
    // Ten times the quota, in a store that holds only the last events.
    for (long number = next + 1; number < next + 400; number++) {
      done(journal.append("Cart|1", number, LARGE));
      done(journal.delete("Cart|1", number - 5));
    }
  }
}
