package sampo.tools.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import process.fixture.Bytes;
import sampo.etcd.authpb.Permission;
import sampo.etcd.etcdserverpb.AuthDisableRequest;
import sampo.etcd.etcdserverpb.AuthEnableRequest;
import sampo.etcd.etcdserverpb.AuthGrpc;
import sampo.etcd.etcdserverpb.AuthenticateRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.WatchRequest;
import sampo.tools.client.Dial;
import sampo.tools.client.Login;

/// Imports into a target that nobody else writes to.
final class CopyTest extends ImportFixture {

  private static Stream<String> keys(int count) {
    return IntStream.range(0, count).mapToObj("key%03d"::formatted);
  }

  @Test
  void copiesWhatDiffersOnly() {
    source.putAll(keys(300), "small");
    Stream.of("key007", "key107", "key207").forEach(key -> source.put(key, "x".repeat(700_000)));
    importOnce();
    assertThat(report.equalKeys).isEqualTo(300);

    assertThat(source.delete("key005")).isTrue();
    source.put("key006", "changed");
    long before = target.revision();
    importOnce();
    assertThat(report.equalKeys).isEqualTo(299);
    var written =
        RangeRequest.newBuilder()
            .setKey(Bytes.of("key"))
            .setRangeEnd(Bytes.of("kez"))
            .setMinModRevision(before + 1);
    assertThat(target.kv.range(written.build()).getKvsList())
        .extracting(each -> each.getKey().toStringUtf8())
        .containsExactly("key006");
  }

  /// After each page, the source changes keys before and behind it, and compacts all history.
  @Test
  void aComparisonOutlastsTheHistoryOfTheSource() {
    source.putAll(keys(200), "old");
    var pages = new AtomicLong();
    report.afterPage =
        _ -> {
          long page = pages.incrementAndGet();
          source.put("a" + page, "new");
          source.put("key199", "new" + page);
          assertThat(source.delete("key%03d".formatted(page))).isTrue();
          assertThat(source.delete("key%03d".formatted(198 - page))).isTrue();
          source.compact();
        };
    try (var copy = begin(false)) {
      copy.copy();
      assertThat(copy.awaitEqual()).as("the source has not changed").isFalse();
    }
    assertThat(pages.get()).isGreaterThan(4);
    assertThat(target.state()).isEqualTo(source.state());
    assertThat(report.equalKeys).isEqualTo(source.keys().size());
  }

  @Test
  void aSourceThatKeepsNoHistoryIsNamedAsTheCause() {
    atSource.onRequest =
        request -> {
          if (request instanceof RangeRequest range && range.getRevision() > 0) {
            source.put("busy", "1");
            source.compact();
          }
        };
    assertThatThrownBy(this::importOnce)
        .hasMessageContainingAll("the source compacts", "--auto-compaction-retention");
  }

  @Test
  void followsKeysAndLeases() {
    source.put("a", "1");
    source.grant(1, 600);
    source.put("leased", "1", 1);
    try (var copy = begin(false)) {
      copy.copy();
      assertThat(source.delete("a")).isTrue();
      source.revoke(1);
      source.grant(2, 700);
      source.put("b", "2", 2);
      source.grant(3, 800);
      followUntil(copy, () -> target.state().equals(source.state()));
      assertThat(report.followed).isEqualTo(source.revision());
    }
  }

  @Test
  void anIdleSourceGetsFewRequestsWhateverItHas() {
    LongStream.rangeClosed(1, 20).forEach(id -> source.grant(id, 600));
    source.addUser("alice");
    try (var copy = begin(false)) {
      copy.copy();
      source.put("later", "1");
      followUntil(copy, () -> target.keys().containsKey("later"));
      var requests = new AtomicLong();
      atSource.onRequest =
          request -> {
            assertThat(request).isNotInstanceOf(WatchRequest.class);
            requests.incrementAndGet();
          };
      long start = System.nanoTime();
      var rounds = new AtomicInteger();
      followUntil(copy, () -> rounds.incrementAndGet() > 25);
      // A slow machine only raises this limit.
      long seconds = Duration.ofNanos(System.nanoTime() - start).toSeconds() + 1;
      assertThat(requests.get()).isBetween(1L, 3 * seconds);
    }
  }

  /// Sampo rejects the first size, and gRPC the second one.
  @ParameterizedTest
  @ValueSource(ints = {1_600_000, 3_000_000})
  void aValueThatIsTooLargeIsNamed(int size) {
    source.put("a", "1");
    source.put("large", "x".repeat(size));
    assertThatThrownBy(this::importOnce)
        .hasMessageContainingAll("\"large\"", "--max-request-bytes");
  }

  @Test
  void transactionsShrinkToTheLimitsOfTheTarget() throws Exception {
    source.putAll(keys(60), "x".repeat(3_000));
    try (var small = TestCluster.start("--max-request-bytes=20000", "--max-txn-ops=16");
        var copy =
            Copy.begin(atSource.to(source.endpoint), atTarget.to(small.endpoint), false, report)) {
      copy.copy();
      assertThat(small.state()).isEqualTo(source.state());
    }
  }

  @Test
  void aClusterIsNotCopiedIntoItself() {
    long before = source.revision();
    var from = atSource.to(source.endpoint);
    assertThatThrownBy(() -> Copy.begin(from, from, false, report))
        .hasMessageContaining("the same cluster");
    assertThat(source.revision()).isEqualTo(before);
    assertThat(source.leaseIds()).isEmpty();
  }

  @Test
  @Tag("slow")
  void leasesKeepTheirGrantedTtl() {
    source.grant(1, 600);
    source.put("leased", "1", 1);
    await().until(() -> source.timeToLive(1).getTTL() <= 597);
    importOnce();
    assertThat(target.leases()).isEqualTo(Map.of(1L, "600 [leased]"));

    source.revoke(1);
    source.grant(1, 900);
    source.put("leased", "1", 1);
    importOnce();
    source.revoke(1);
    importOnce();
    assertThat(target.leases()).isEmpty();
  }

  /// The first lease is older than its TTL when the second one has expired.
  @Test
  @Tag("slow") // the lease expires in real time
  void aLeaseLivesAtTheTargetAsLongAsAtTheSource() {
    try (var client = new ClusterClient("the source", new Traffic().to(source.endpoint));
        var copy = begin(false)) {
      copy.copy();
      source.grant(1, 30);
      source.put("renewed", "1", 1);
      followUntil(copy, () -> client.renew(1) && target.keys().containsKey("renewed"));
      source.grant(2, 31);
      source.put("abandoned", "1", 2);
      report.afterPage = _ -> fail("a key was lost, and is copied again");
      followUntil(copy, () -> client.renew(1) && !source.leaseIds().contains(2L));
      followUntil(copy, () -> client.renew(1) && !target.leaseIds().contains(2L));
      assertThat(target.state()).isEqualTo(source.state());
    }
  }

  /// So many entries do not fit into the marker.
  @Test
  @Tag("slow")
  void manyLeasesAreRecordedAndRevoked() {
    int count = Ledger.MAX_INLINE + 110;
    LongStream.rangeClosed(1, count).forEach(id -> source.grant(id, 600 + id));
    source.addUser("alice");
    importOnce();
    importOnce();
    source.clear();
    importOnce();
    assertThat(target.leaseIds()).hasSize(1);
    assertThat(target.timeToLive(target.leaseIds().getFirst()).getKeysList())
        .containsExactly(ImportMarker.KEY);
  }

  @Test
  void accountsAreAddedChangedAndRemoved() {
    source.addRole("r");
    source.grantPermission("r", "a", Permission.Type.READWRITE);
    source.grantPermission("r", "b", Permission.Type.READ);
    source.addRole("root");
    for (String user : List.of("alice", "leaver")) {
      source.addUser(user);
      source.grantRole(user, "r");
      source.grantRole(user, "root");
    }
    importOnce();
    source.deleteUser("leaver");
    source.revokeRole("alice", "root");
    source.grantPermission("r", "a", Permission.Type.READ);
    source.revokePermission("r", "b");
    importOnce();
    source.deleteRole("r");
    importOnce();
    assertThat(target.accounts()).contains("user alice").doesNotContain("role r", "user leaver");
    assertThat(report.users).containsExactly("alice", "leaver");
  }

  @Test
  void changesOfLeasesAndAccountsAfterTheComparisonAreReported() {
    for (Runnable change :
        List.<Runnable>of(() -> source.grant(1, 60), () -> source.addRole("r"))) {
      report.whenEqual = _ -> change.run();
      try (var copy = begin(false)) {
        copy.copy();
        assertThat(copy.awaitEqual()).isFalse();
      }
    }
  }

  @Test
  void bothClustersMayRequireAuthentication() {
    source.put("a", "1");
    source.addUser("alice");
    var from = enableAuthentication(source);
    var to = enableAuthentication(target);
    try {
      assertThatThrownBy(() -> Copy.begin(atSource.to(source.endpoint), to, false, report))
          .hasMessageContainingAll("the source refuses", "role root");
      try (var copy = Copy.begin(from, to, false, report)) {
        copy.copy();
        assertThat(copy.awaitEqual()).isTrue();
      }
      var alice = AuthenticateRequest.newBuilder().setName("alice");
      for (String password : List.of("", "pw")) {
        assertThatThrownBy(() -> target.auth.authenticate(alice.setPassword(password).build()))
            .hasMessageContaining("authentication failed");
      }
    } finally {
      for (var cluster : List.of(from, to)) {
        try (var root = new ClusterClient("a cluster", cluster)) {
          var _ =
              root.call(AuthGrpc.getAuthDisableMethod(), AuthDisableRequest.getDefaultInstance());
        }
      }
    }
    assertThat(target.state()).isEqualTo(source.state());
  }

  private static ClusterEndpoints enableAuthentication(TestCluster cluster) {
    cluster.addUser("root");
    cluster.addRole("root");
    cluster.grantRole("root", "root");
    var _ = cluster.auth.authEnable(AuthEnableRequest.getDefaultInstance());
    var plain = new Traffic().to(cluster.endpoint);
    var dial = new Dial(null, new Login("root", "pw"));
    return new ClusterEndpoints(plain.members(), dial, plain.timeout());
  }

  /// Writes what release 0.2.0 leaves: a lease for each run, and leases with shortened TTLs.
  private void importAsRelease() {
    importOnce();
    var marker = RangeRequest.newBuilder().setKey(ImportMarker.KEY).build();
    String cluster = ImportMarker.parse(target.kv.range(marker).getKvs(0)).cluster();
    target.clear();
    long base = target.revision();
    target.grant(101, 604_800);
    target.grant(102, 604_800);
    target.grant(1, 400);
    target.grant(2, 400);
    target.put("shortened", "1", 1);
    target.put("revoked", "1", 2);
    target.put("deleted", "1");
    target.addUser("alice");
    String json =
        "{\"cluster\":\"%s\",\"from\":[\"%s\"],"
            + "\"base\":%d,\"last\":%d,\"gaps\":[],\"write\":\"w\"}";
    target.put("sampo-import", json.formatted(cluster, source.endpoint, base, base + 3), 102);
  }

  @Test
  void continuesAnImportOfTheLastRelease() {
    importAsRelease();
    source.grant(1, 600);
    source.put("shortened", "1", 1);
    assertThatThrownBy(this::importOnce)
        .as("nothing tells who has added the user")
        .hasMessageContaining("the user \"alice\"");
    source.addUser("alice");
    importOnce();
    source.deleteUser("alice");
    importOnce();
  }
}
