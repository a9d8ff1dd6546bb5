package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;
import static sampo.client.SampoClientTest.bytes;

import java.util.List;
import org.apache.pekko.stream.javadsl.Sink;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Cluster;
import process.fixture.EtcdCluster;
import process.fixture.Etcdctl;

/// The client over gRPC, with the real etcd.
@Tag("process")
final class EtcdClientTest extends GrpcClientRules {

  @RegisterExtension static final Cluster cluster = EtcdCluster.of(3);

  @Override
  List<String> endpoints() {
    return cluster.members().stream().map(member -> "http://" + member.endpoint()).toList();
  }

  @Test
  void aWatchGoesOnWhenAMemberFails() {
    try (var client = SampoClient.create(application, settings())) {
      long first = get(client.put("failing", "1")).getHeader().getRevision();
      var updates = client.watch(from("failing", first)).runWith(Sink.queue(1), application);
      assertThat(take(updates, 1)).hasSize(1);
      cluster.member(0).kill();
      get(client.get("failing"));
      get(client.put("failing", "2"));
      assertThat(take(updates, 1).getFirst().getKv().getVersion()).isEqualTo(2);
    } finally {
      cluster.heal();
    }
  }

  /// Its connections stay open, and say nothing.
  @Test
  void aWatchGoesOnWhenItsMemberIsSuspended() {
    var others = settings(endpoints().subList(1, 3));
    try (var client = SampoClient.create(application, settings());
        var other = SampoClient.create(application, others)) {
      long first = get(client.put("suspended", "1")).getHeader().getRevision();
      var updates = client.watch(from("suspended", first)).runWith(Sink.queue(1), application);
      assertThat(take(updates, 1)).hasSize(1);
      cluster.member(0).pause();
      Awaitility.await()
          .ignoreExceptions()
          .until(() -> get(other.put("suspended", "2")).getHeader().getRevision() > first);
      assertThat(take(updates, 1).getFirst().getKv().getValue()).isEqualTo(bytes("2"));
    } finally {
      cluster.member(0).resume();
      cluster.awaitEverywhere();
    }
  }

  @Test
  void locksGoOnWhenAMemberFailsAndWhenASessionIsLost() {
    try (var client = SampoClient.create(application, settings())) {
      var lost = get(client.openSession(LONG));
      get(lost.readLock("prices", LONG));
      get(lost.semaphore("printers", 1, LONG));
      var next = get(client.openSession(LONG));
      var writer = next.writeLock("prices", LONG);
      var printer = next.semaphore("printers", 1, LONG);
      cluster.member(0).kill();
      Awaitility.await().ignoreExceptions().until(() -> isRevoked(client, lost.lease()));
      assertThat(get(writer).isHeld()).isTrue();
      assertThat(get(printer).isHeld()).isTrue();
    } finally {
      cluster.heal();
    }
  }

  private boolean isRevoked(SampoClient client, long lease) {
    var unused = get(client.revokeLease(lease).exceptionally(failure -> null));
    return get(client.leaseTimeToLive(lease, false)).getTTL() < 0;
  }

  @Test
  void aWatchGoesOnWhenTheTokenOfItsUserIsNotValidAnyMore() {
    Etcdctl.assumeInstalled();
    var etcdctl = new Etcdctl(cluster.endpoints());
    etcdctl.lines("user", "add", "root:pw");
    etcdctl.lines("user", "grant-role", "root", "root");
    etcdctl.lines("auth", "enable");
    try (var client = SampoClient.create(application, settings().withUser("root", "pw"))) {
      long first = get(client.put("secret", "1")).getHeader().getRevision();
      var updates = client.watch(from("secret", first)).runWith(Sink.queue(1), application);
      assertThat(take(updates, 1)).hasSize(1);
      var changed =
          etcdctl.run("pw\n", "--user=root:pw", "user", "passwd", "root", "--interactive=false");
      assertThat(changed.exitCode()).isZero();
      etcdctl.lines("--user=root:pw", "put", "secret", "2");
      assertThat(take(updates, 1).getFirst().getKv().getVersion()).isEqualTo(2);
      updates.cancel();
      var again = client.watch(from("secret", first)).runWith(Sink.queue(1), application);
      assertThat(take(again, 2)).as("with an old token").hasSize(2);
    } finally {
      etcdctl.lines("--user=root:pw", "auth", "disable");
    }
  }
}
