package process;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Cluster;
import process.fixture.Etcdctl;
import process.fixture.Member;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.etcd.etcdserverpb.LeaseLeasesRequest;
import sampo.etcd.etcdserverpb.LeaseStatus;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveRequest;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveResponse;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;

/// Leases of real members, used through etcdctl and gRPC. This class finds a lease that is lost in
/// a restart, or never expires after one.
@Tag("process")
@Tag("slow")
final class LeaseTest {

  @RegisterExtension static final Cluster cluster = Cluster.sharedWithElections();

  private static Etcdctl ctl() {
    return new Etcdctl(cluster.endpoints());
  }

  private static List<String> ctl(String... words) {
    return ctl().lines(words);
  }

  @Test
  void etcdctlGrantsAndRevokes() {
    Etcdctl.assumeInstalled();
    String granted = ctl("lease", "grant", "600").getFirst();
    assertThat(granted).matches("lease [0-9a-f]{16} granted with TTL\\(600s\\)");
    String id = granted.split(" ")[1];
    ctl("put", "ctl-lease/b", "2", "--lease=" + id);
    ctl("put", "ctl-lease/a", "1", "--lease=" + id);
    assertThat(ctl("lease", "list")).contains(id);
    assertThat(ctl("lease", "timetolive", id, "--keys").getFirst())
        .startsWith("lease " + id + " granted with TTL(600s), remaining(")
        .contains("ctl-lease/a", "ctl-lease/b");
    assertThat(ctl("lease", "keep-alive", "--once", id))
        .containsExactly("lease " + id + " keepalived with TTL(600)");
    assertThat(ctl("lease", "revoke", id)).containsExactly("lease " + id + " revoked");
    assertThat(ctl("get", "ctl-lease/", "--prefix")).isEmpty();
    assertThat(ctl("lease", "timetolive", id)).containsExactly("lease " + id + " already expired");
  }

  @Test
  void everyMemberReportsTheRemainingTime() {
    long id = lease(cluster.member(0)).leaseGrant(grant(0, 600)).getID();
    for (Member member : cluster.members()) {
      LeaseTimeToLiveResponse live = timeToLive(member, id);
      assertThat(live.getTTL()).as("%s", member).isBetween(500L, 600L);
      assertThat(live.getGrantedTTL()).isEqualTo(600);
      assertThat(live.getHeader().getMemberId())
          .isEqualTo(member.status().getHeader().getMemberId());
      assertThat(timeToLive(member, 404).getTTL()).isEqualTo(-1);
      assertThat(
              lease(member)
                  .leaseLeases(LeaseLeasesRequest.getDefaultInstance())
                  .getLeasesList()
                  .stream()
                  .map(LeaseStatus::getID))
          .contains(id);
    }
  }

  /// Leases and their keys survive the end of all processes, and a new leader lets leases expire
  /// that are not renewed.
  @Test
  @Tag("slow")
  void leasesSurviveTheirLeaderAndRestarts() {
    Member leader = cluster.awaitLeader();
    long lasting = lease(leader).leaseGrant(grant(0, 600)).getID();
    put(leader, "lasting", lasting);
    long brief = lease(leader).leaseGrant(grant(0, 5)).getID();
    put(leader, "brief", brief);
    leader.kill();
    try {
      Member next = cluster.awaitLeader();
      await("the end of the lease").until(() -> count(next, "brief") == 0);
      assertThat(timeToLive(next, lasting).getTTL()).isBetween(500L, 601L);
      cluster.members().forEach(Member::kill);
    } finally {
      cluster.heal();
    }
    Member last = cluster.awaitFollower();
    assertThat(timeToLive(last, lasting).getKeysList())
        .containsExactly(ByteString.copyFromUtf8("lasting"));
    assertThat(timeToLive(last, brief).getTTL()).isEqualTo(-1);
  }

  /// etcd issue 15247: a leader that was suspended must not revoke leases that another leader has
  /// renewed meanwhile. The simulator has this rule as `OnlyTheLeaderEndsLeases`.
  @Test
  @Tag("long")
  void aResumedLeaderRevokesNoLeaseThatAnotherLeaderRenewed() {
    Member leader = cluster.awaitLeader();
    Member other = cluster.awaitFollower();
    long id = lease(leader).leaseGrant(grant(0, 3)).getID();
    put(leader, "suspended", id);
    leader.pause();
    long paused = System.nanoTime();
    Etcdctl.assumeInstalled();
    var ctl = new Etcdctl(other.endpoint());
    String hex = "%016x".formatted(id);
    await("renewals through another member, and the end of the pause")
        .until(() -> {
          assertThat(ctl.lines("lease", "keep-alive", "--once", hex).getFirst())
              .contains("keepalived with TTL(3)");
          return System.nanoTime() - paused > Duration.ofSeconds(6).toNanos();
        });
    leader.resume();
    for (int i = 0; i < 10; i++) {
      assertThat(ctl.lines("lease", "keep-alive", "--once", hex).getFirst())
          .contains("keepalived with TTL(3)");
    }
    assertThat(count(other, "suspended")).isEqualTo(1);
  }

  private static ConditionFactory await(String what) {
    return Awaitility.await(what).pollInterval(Duration.ofMillis(50));
  }

  private static LeaseGrpc.LeaseBlockingStub lease(Member member) {
    return LeaseGrpc.newBlockingStub(member.channel())
        .withDeadlineAfter(Member.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  private static LeaseGrantRequest grant(long id, long ttl) {
    return LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl).build();
  }

  private static LeaseTimeToLiveResponse timeToLive(Member member, long id) {
    return lease(member)
        .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build());
  }

  private static void put(Member member, String key, long lease) {
    member
        .kv(Member.TIMEOUT)
        .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setLease(lease).build());
  }

  private static long count(Member member, String key) {
    return member
        .kv(Member.TIMEOUT)
        .range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build())
        .getCount();
  }
}
