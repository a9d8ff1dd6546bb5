package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;
import static sampo.client.RecipeRules.get;

import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import sampo.client.requests.ClientRequest;
import sampo.client.requests.HistoryChanges;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.fixture.ManualTime;

/// The responses by which a client detects a restore, and the end of its sessions.
@Timeout(120)
final class HistoryChangesTest {

  private static final long CLUSTER = 7;
  private static final Duration LONG = Duration.ofMinutes(30);
  private static final RangeRequest LINEARIZABLE = RangeRequest.getDefaultInstance();

  private final ManualTime time = new ManualTime();
  private HistoryChanges history = new HistoryChanges(time, true);

  private static RangeResponse at(long cluster, long revision) {
    var header = ResponseHeader.newBuilder().setClusterId(cluster).setRevision(revision);
    return RangeResponse.newBuilder().setHeader(header).build();
  }

  private long changesAfter(RangeRequest request, RangeResponse response) {
    history.examination(ClientRequest.of(request)).accept(response);
    return history.seen().changes();
  }

  @BeforeEach
  void seeRevision100() {
    assertThat(changesAfter(LINEARIZABLE, at(CLUSTER, 100))).isZero();
  }

  @Test
  void aLowerRevisionCountsOnlyIfItIsLinearizable() {
    var serializable = RangeRequest.newBuilder().setSerializable(true).build();
    assertThat(changesAfter(serializable, at(CLUSTER, 99))).isZero();
    assertThat(changesAfter(LINEARIZABLE, at(CLUSTER, 99))).isOne();
    assertThat(changesAfter(LINEARIZABLE, at(CLUSTER, 99))).isOne();
  }

  @Test
  void aResponseThatWasOvertakenIsNoSignOfARestore() {
    var slow = history.examination(ClientRequest.of(LINEARIZABLE));
    assertThat(changesAfter(LINEARIZABLE, at(CLUSTER, 200))).isZero();
    slow.accept(at(CLUSTER, 100));
    assertThat(history.seen().changes()).isZero();
  }

  @Test
  void aLateResponseOfTheEarlierHistoryIsIgnored() {
    var slow = history.examination(ClientRequest.of(LINEARIZABLE));
    assertThat(changesAfter(LINEARIZABLE, at(CLUSTER, 50))).isOne();
    slow.accept(at(CLUSTER, 101));
    assertThat(changesAfter(LINEARIZABLE, at(CLUSTER, 51))).isOne();
  }

  @Test
  void aRaisedRevisionAndAnotherClusterCount() {
    assertThat(changesAfter(LINEARIZABLE, at(CLUSTER, 50_000_000))).isZero();
    assertThat(changesAfter(LINEARIZABLE, at(CLUSTER, 1_000_000_040))).isOne();
    assertThat(changesAfter(LINEARIZABLE, at(CLUSTER + 1, 1_000_000_040))).isEqualTo(2);
  }

  @Test
  void withoutTheCheckOfTheClusterIdOnlyRevisionsCount() {
    history = new HistoryChanges(time, false);
    seeRevision100();
    assertThat(changesAfter(LINEARIZABLE, at(CLUSTER + 1, 100))).isZero();
    assertThat(changesAfter(LINEARIZABLE, at(CLUSTER + 2, 99))).isOne();
    assertThat(changesAfter(LINEARIZABLE, at(CLUSTER + 3, 1_000_000_040))).isEqualTo(2);
  }

  @Test
  void aRevisionThatTheClusterHadTheTimeToReachDoesNotCount() {
    time.advance(Duration.ofHours(1));
    assertThat(changesAfter(LINEARIZABLE, at(CLUSTER, 1_000_000_040))).isZero();
  }

  @Test
  void anOwnerThatOnlyRenewsItsLeaseLosesItsLock() {
    afterRestore(
        new TinyCluster(),
        (client, lock) -> {
          get(client.inner().renew(1, LONG));
          get(lock.lost());
        });
  }

  @Test
  void aSessionThatIsOpenedAfterARestoreLives() {
    afterRestore(
        new TinyCluster(),
        (client, lock) -> {
          var session = get(client.openSession(LONG));
          assertThat(lock.isHeld()).isFalse();
          assertThat(get(session.lock("job")).isHeld()).isTrue();
        });
  }

  /// `sampo snapshot restore` gives a cluster another id.
  @Test
  void aClientFollowsAnotherClusterAtTheSameAddresses() {
    afterRestore(
        new TinyCluster(78),
        (client, lock) -> {
          RecipeRules.await(() -> get(client.inner().route().search()));
          assertThat(get(client.get("any")).getHeader().getClusterId()).isEqualTo(78);
          assertThat(lock.isHeld()).isFalse();
        });
  }

  /// Replaces the member by an empty one while a client holds a lock, whose lease is not renewed
  /// within the time of a test.
  private static void afterRestore(TinyCluster restored, BiConsumer<SampoClient, HeldLock> test) {
    var application = Application.start("remote");
    try (var cluster = new TinyCluster();
        restored) {
      var member = cluster.start();
      var second = Duration.ofSeconds(1);
      var settings =
          new ClientSettings(
              List.of(member.address()), LONG, second, second, Duration.ofMillis(10), 9);
      var client = SampoClient.create(application, settings.withRepeatWrites(false));
      var lock = get(get(client.openSession(LONG)).lock("job"));
      int port = member.port();
      member.close();
      restored.members.add(new TinyMember(restored, member.id, TinyMember.config("remote", port)));
      // Writes are sent once, so a read finds the new connection first.
      restored.elect(member.id);
      get(client.status());
      test.accept(client, lock);
    } finally {
      application.terminate();
    }
  }
}
