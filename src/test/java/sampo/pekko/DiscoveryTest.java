package sampo.pekko;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import actors.ChildJvm;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.discovery.Discovery;
import org.apache.pekko.discovery.ServiceDiscovery;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import sampo.api.ask.AskProtocol;
import sampo.client.TinyCluster;
import sampo.client.TinyMember;
import sampo.config.InvalidSettings;
import sampo.etcd.EtcdError;

/// Services that Pekko applications register, and that others find. The leases of the member end
/// only when a client revokes them.
///
/// This class finds a service that stays registered after its application has ended, or is not
/// registered again.
@Timeout(120)
@Tag("slow")
final class DiscoveryTest {

  private static final Duration LONG = Duration.ofSeconds(30);

  private final TinyCluster cluster = new TinyCluster();
  private final TinyMember member = cluster.start();
  private final Applications applications = new Applications();
  private final ActorSystem<Void> finder =
      applications.start(
          Map.of(
              "pekko.discovery.method",
              "sampo",
              "sampo.client.contact-points",
              List.of(member.address())));

  @AfterEach
  void stop() {
    applications.close();
    cluster.close();
  }

  /// The time to live is so long that nothing in a test may wait for a part of it.
  private ActorSystem<Void> offer(String service, String address) {
    return applications.start(
        Map.of(
            "sampo.pekko.time-to-live", "10 h",
            "pekko.extensions", List.of("sampo.pekko.ServiceRegistration"),
            "sampo.pekko.services", Map.of(service, address),
            "sampo.client.contact-points", List.of(member.address())));
  }

  private CompletionStage<ServiceDiscovery.Resolved> lookup(String service, Duration timeout) {
    return Discovery.get(finder).discovery().lookup(service, timeout);
  }

  private List<String> found(String service) {
    return lookup(service, LONG).toCompletableFuture().join().getAddresses().stream()
        .map(target -> target.host() + ":" + target.port().get())
        .toList();
  }

  @Test
  void aServiceIsFoundUntilItsApplicationStops() {
    var east = offer("shop", "east:80");
    offer("shop", ":443");
    offer("shopping", "west:80");
    await()
        .untilAsserted(
            () -> assertThat(found("shop")).containsExactlyInAnyOrder("east:80", "127.0.0.1:443"));

    Applications.stop(east);
    assertThat(found("shop")).containsExactly("127.0.0.1:443");
    assertThat(found("nothing")).isEmpty();
  }

  @Test
  void aServiceIsRegisteredAgainWhenItsSessionIsLost() {
    offer("shop", "east:80");
    await().until(() -> !found("shop").isEmpty());
    var client = ClientSystem.get(finder.classicSystem()).client();
    var before =
        client.get("pekko/services/shop/east:80").toCompletableFuture().join().getKvs(0).getLease();
    client.revokeLease(before).toCompletableFuture().join();
    await().untilAsserted(() -> assertThat(found("shop")).containsExactly("east:80"));
    assertThat(client.get("pekko/services/shop/east:80").toCompletableFuture().join().getKvsList())
        .singleElement()
        .matches(key -> key.getLease() != 0 && key.getLease() != before);
  }

  @Test
  void aServiceIsRegisteredAgainEachTimeItsKeyIsDeleted() {
    offer("shop", "east:80");
    var client = ClientSystem.get(finder.classicSystem()).client();
    for (int deletions = 0; deletions < 2; deletions++) {
      await().until(() -> !found("shop").isEmpty());
      client.delete("pekko/services/shop/east:80").toCompletableFuture().join();
    }
    await().untilAsserted(() -> assertThat(found("shop")).containsExactly("east:80"));
  }

  @Test
  void aServiceThatCannotBeRegisteredAgainKeepsItsSessionAndRetries() {
    offer("shop", "east:80");
    await().until(() -> !found("shop").isEmpty());
    var client = ClientSystem.get(finder.classicSystem()).client();
    var key = "pekko/services/shop/east:80";
    long lease = client.get(key).toCompletableFuture().join().getKvs(0).getLease();
    var rejected = member.reject(AskProtocol.Kind.TXN, EtcdError.NO_SPACE);

    client.delete(key).toCompletableFuture().join();
    await().until(() -> rejected.get() > 0);
    member.serveAll();

    await().until(() -> !found("shop").isEmpty());
    assertThat(client.get(key).toCompletableFuture().join().getKvs(0).getLease()).isEqualTo(lease);
  }

  @Test
  void manyDeletionsWhileWritesAreRejectedShareOneRetry() {
    offer("shop", "east:80");
    await().until(() -> !found("shop").isEmpty());
    var client = ClientSystem.get(finder.classicSystem()).client();
    var key = "pekko/services/shop/east:80";
    var rejected = member.reject(AskProtocol.Kind.TXN, EtcdError.NO_SPACE);
    for (int deletions = 1; deletions <= 20; deletions++) {
      int before = rejected.get();
      client.put(key, "west:80").toCompletableFuture().join();
      client.delete(key).toCompletableFuture().join();
      await().pollInterval(Duration.ofMillis(5)).until(() -> rejected.get() > before);
    }
    member.serveAll();

    await().until(() -> !found("shop").isEmpty());
    await()
        .during(Duration.ofSeconds(2))
        .until(() -> client.get(key).toCompletableFuture().join().getKvs(0).getVersion() < 5);
  }

  @Test
  void aLookupWithoutMembersFailsInTime() {
    assertThat(found("shop")).isEmpty();
    member.close();
    assertThatThrownBy(() -> lookup("shop", Duration.ofSeconds(1)).toCompletableFuture().join())
        .hasCauseInstanceOf(ServiceDiscovery.DiscoveryTimeoutException.class);
  }

  @Test
  void aServiceWithoutAValidAddressIsRefused() {
    assertThatThrownBy(() -> offer("shop", "east"))
        .isInstanceOf(InvalidSettings.class)
        .hasMessageContaining("\"shop\" = \"east\"");
  }

  /// An application with the configuration in the documentation, in a process of its own.
  static final class Process {
    private Process() {}

    public static void main(String[] arguments) {
      var _ =
          Applications.create(
              Map.of("sampo.client.contact-points", List.of(arguments[0])),
              Applications.documented("Service discovery"));
    }
  }

  /// The actor system of the client must not end before that of the application.
  @Test
  void aProcessRemovesItsServicesOnSigterm() throws IOException, InterruptedException {
    var process = ChildJvm.of(Process.class, member.address()).inheritIO().start();
    try {
      await().until(() -> !found("shop").isEmpty());
      process.destroy();
      process.waitFor();
      assertThat(found("shop")).isEmpty();
    } finally {
      process.destroyForcibly();
    }
  }
}
