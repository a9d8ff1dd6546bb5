package sampo.pekko;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.coordination.lease.LeaseException;
import org.apache.pekko.coordination.lease.LeaseSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sampo.api.ask.AskProtocol.Kind;
import sampo.client.ClientSettings;
import sampo.client.ClientTime;
import sampo.client.HeldRequest;
import sampo.client.SampoClient;
import sampo.client.TinyCluster;
import sampo.client.TinyMember;
import sampo.etcd.EtcdError;
import sampo.etcd.authpb.Permission;
import sampo.etcd.etcdserverpb.AuthEnableRequest;
import sampo.etcd.etcdserverpb.AuthRoleAddRequest;
import sampo.etcd.etcdserverpb.AuthRoleGrantPermissionRequest;
import sampo.etcd.etcdserverpb.AuthUserAddRequest;
import sampo.etcd.etcdserverpb.AuthUserGrantRoleRequest;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.service.request.Caller;

/// Many leases of one actor system, in manual time.
@Timeout(120)
final class SharedLeasesTest {

  private final TinyCluster cluster = new TinyCluster();
  private final TinyMember member = cluster.start();
  private final ClientTime time = new ClientTime();
  private final ActorSystem<Void> application = time.start("remote");
  private final LeaseSessions sessions = new LeaseSessions(application);
  private final ClientSettings settings =
      ClientSettings.of(application.settings().config()).withContactPoints(member.address());
  private final AtomicInteger losses = new AtomicInteger();

  @AfterEach
  void stop() {
    application.terminate();
    cluster.close();
  }

  private <T> T get(CompletionStage<T> stage) {
    return time.get(stage);
  }

  private List<SampoLease> acquire(SampoClient client, int count) {
    var all = application.settings().config();
    var config =
        ConfigFactory.parseString("heartbeat-timeout = 2 h, lease-operation-timeout = 10 m")
            .withFallback(all.getConfig("pekko.coordination.lease.sampo"))
            .withFallback(all.getConfig("pekko.coordination.lease"));
    var leases =
        IntStream.range(0, count)
            .mapToObj(i -> LeaseSettings.apply(config, "shard-" + i, "one"))
            .map(one -> new SampoLease(one, client, application, sessions, Optional.empty()))
            .toList();
    var results = leases.stream().map(one -> one.acquire(_ -> losses.incrementAndGet())).toList();
    assertThat(results).map(this::get).containsOnly(true);
    return leases;
  }

  @Test
  void aThousandLeasesHaveOneSessionAndOneWatchAndAreAllLostInTime() {
    var client = SampoClient.create(application, settings);
    var grants = new AtomicInteger();
    var polls = new AtomicInteger();
    client.observe(operation -> {
      grants.addAndGet(operation.equals("LEASE_GRANT") ? 1 : 0);
      int poll = operation.equals("WATCH") ? 1 : 0;
      polls.addAndGet(poll);
      return _ -> polls.addAndGet(-poll);
    });
    var leases = acquire(client, 1000);
    assertThat(grants).hasValue(1);
    await().untilAsserted(() -> assertThat(polls).hasValue(1));

    member.close();
    time.jump(Duration.ofMinutes(109));

    assertThat(leases).noneMatch(SampoLease::checkLease);
    await().untilAsserted(() -> assertThat(losses).hasValue(1000));
  }

  /// The end of the application's member, of its client or of the JVM follows that wait.
  @Test
  void theTerminationWaitsForAReleaseThatIsInFlight() {
    var lease = acquire(SampoClient.create(application, settings), 1).getFirst();
    member.close();
    var released = lease.release().toCompletableFuture();

    var closed = sessions.close();

    assertThat(closed).isNotDone();
    time.jump(Duration.ofMinutes(11));
    await().until(() -> released.isDone() && closed.isDone());
  }

  private void awaitEndOfFirstKey(SampoClient client) {
    await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> {
          time.jump(Duration.ofMillis(100));
          return get(client.get("pekko/leases/shard-0")).getCount() == 0;
        });
  }

  /// The last key ends with its session, and any other by a deletion.
  @ParameterizedTest
  @CsvSource({"1, LEASE_REVOKE", "2, TXN"})
  void aReleaseThatHasFailedIsRetried(int leases, Kind release) {
    var client = SampoClient.create(application, settings);
    var lease = acquire(client, leases).getFirst();
    member.reject(release, EtcdError.RESPONSE_LOST);
    assertThatThrownBy(() -> get(lease.release())).hasCauseInstanceOf(LeaseException.class);

    member.serveAll();

    awaitEndOfFirstKey(client);
    assertThat(losses).hasValue(0);
  }

  @Test
  void aRetriedReleaseSparesAnotherOwnerWhoseKeyHasTheSameRevision() throws IOException {
    var client = SampoClient.create(application, settings);
    var lease = acquire(client, 2).getFirst();
    var own = get(client.get("pekko/leases/shard-0")).getKvs(0);
    var held = new HeldRequest(member, Kind.TXN);
    var _ = lease.release();
    var deletion = TxnRequest.parseFrom(held.request());

    try (var emptied = new TinyCluster()) {
      var other =
          SampoClient.create(application, settings.withContactPoints(emptied.start().address()));
      assertThat(get(SameRevision.survives(other, own, deletion))).isTrue();
    }
    get(client.txn(deletion));
    assertThat(get(client.get(own.getKey())).getCount()).isZero();
  }

  /// Members give a lease its whole time to live again after an outage.
  @Test
  void aLostSessionIsRevokedWhenTheMembersServeAgain() {
    var client = SampoClient.create(application, settings);
    var failed = new AtomicInteger();
    client.observe(operation -> _ -> failed.addAndGet(operation.equals("LEASE_REVOKE") ? 1 : 0));
    acquire(client, 1);
    member.reject(Kind.LEASE_REVOKE, EtcdError.NO_LEADER);
    time.jump(Duration.ofMinutes(109));
    await()
        .until(() -> {
          time.jump(Duration.ofMinutes(11));
          return failed.get() > 0;
        });

    member.serveAll();

    awaitEndOfFirstKey(client);
  }

  /// The resolver releases each second until that succeeds, also throughout an outage.
  @Test
  void aRepeatedReleaseDoesNotWaitForTheFirst() {
    var lease = acquire(SampoClient.create(application, settings), 1).getFirst();
    var first = new HeldRequest(member, Kind.LEASE_REVOKE);
    var _ = lease.release();
    first.awaitArrival();

    assertThat(lease.release().toCompletableFuture()).isCompletedWithValue(true);
  }

  @Test
  void attemptsThatWereReleasedWhileTheyWaitedSendNothing() {
    var client = SampoClient.create(application, settings);
    var reads = new AtomicInteger();
    var lease = acquire(client, 1).getFirst();
    client.observe(operation -> _ -> reads.addAndGet(operation.equals("RANGE") ? 1 : 0));
    var first = new HeldRequest(member, Kind.LEASE_REVOKE);
    var _ = lease.release();
    first.awaitArrival();
    for (int i = 0; i < 20; i++) {
      var _ = List.of(lease.acquire(), lease.release());
    }

    first.respond(EtcdError.TIMEOUT);

    assertThat(get(lease.acquire())).isTrue();
    assertThat(reads).hasValueLessThan(20);
  }

  @Test
  void aUserWhoMayReadOnlyTheKeysOfItsLeasesGetsThemAndLosesThem() {
    allowOnly("pekko/leases/shard-", "pekko/leases/shard.");
    var client = SampoClient.create(application, settings.withUser("shop", "pw"));
    var leases = acquire(client, 2);

    get(client.delete("pekko/leases/shard-0"));

    await().untilAsserted(() -> assertThat(losses).hasValue(1));
    assertThat(leases).map(SampoLease::checkLease).containsExactly(false, true);
  }

  private void allowOnly(String from, String to) {
    var auth = member.services().auth();
    var inside = Caller.inside(Runnable::run);
    get(auth.addRole(AuthRoleAddRequest.newBuilder().setName("shop").build(), inside));
    var range =
        Permission.newBuilder()
            .setPermType(Permission.Type.READWRITE)
            .setKey(ByteString.copyFromUtf8(from))
            .setRangeEnd(ByteString.copyFromUtf8(to));
    var grant = AuthRoleGrantPermissionRequest.newBuilder().setName("shop").setPerm(range);
    get(auth.grantPermission(grant.build(), inside));
    for (String name : List.of("root", "shop")) {
      get(
          auth.addUser(
              AuthUserAddRequest.newBuilder().setName(name).setPassword("pw").build(), inside));
      get(
          auth.grantRole(
              AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name).build(), inside));
    }
    get(auth.enable(AuthEnableRequest.getDefaultInstance(), inside));
  }
}
