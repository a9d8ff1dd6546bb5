package process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Bytes;
import process.fixture.Cluster;
import process.fixture.Member;
import process.fixture.WatchStream;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.etcd.etcdserverpb.MemberAddRequest;
import sampo.etcd.etcdserverpb.MemberListRequest;
import sampo.etcd.etcdserverpb.MoveLeaderRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.WatchCreateRequest;

/// The roles of members at other sites: a voter that does not lead, and a learner that serves.
@Tag("process")
final class SiteRolesTest {

  @RegisterExtension
  static final Cluster cluster =
      Cluster.of(2).withElections().with("--leader-priority=m1=0,m3=9", "--serve-as-learner");

  private static ConditionFactory await(String what) {
    return Awaitility.await(what).ignoreExceptions();
  }

  @Test
  void priorityZeroHandsOnAndALearnerServes() {
    Member small = cluster.member(0);
    Member main = cluster.member(1);
    await("a handover by priority")
        .until(() -> {
          if (small.log().stream().anyMatch(line -> line.contains("higher --leader-priority"))) {
            return main.leads();
          }
          var to = MoveLeaderRequest.newBuilder();
          to.setTargetID(small.status().getHeader().getMemberId());
          var _ = MaintenanceGrpc.newBlockingStub(main.channel()).moveLeader(to.build());
          return false;
        });

    Member learner = cluster.prepare("m3");
    var add = MemberAddRequest.newBuilder().setIsLearner(true);
    add.addPeerURLs(learner.flags().peerUrl());
    await("the addition")
        .untilAsserted(() -> {
          var members = MemberListRequest.newBuilder().setLinearizable(true).build();
          if (main.cluster().memberList(members).getMembersCount() < 3) {
            var _ = main.cluster().memberAdd(add.build());
          }
        });
    learner.start();
    var key = Bytes.of("key");
    var read = RangeRequest.newBuilder().setKey(key).build();
    await("a linearizable read").until(() -> learner.kv(Member.TIMEOUT).range(read).hasHeader());
    try (var watch = new WatchStream(learner)) {
      var _ = watch.create(WatchCreateRequest.newBuilder().setKey(key).build());
      var put = PutRequest.newBuilder().setKey(key).build();
      for (Member at : List.of(main, learner)) {
        await("a put at " + at).until(() -> at.kv(Member.TIMEOUT).put(put).hasHeader());
      }
      assertThat(watch.events(2)).hasSizeGreaterThanOrEqualTo(2);
    }
    assertThat(learner.status().getIsLearner()).isTrue();
  }
}
