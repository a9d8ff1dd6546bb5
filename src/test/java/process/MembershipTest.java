package process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Bytes;
import process.fixture.Cluster;
import process.fixture.Member;
import process.fixture.MemberFlags;
import process.fixture.Ports;
import process.fixture.Program;
import sampo.etcd.etcdserverpb.MemberAddRequest;
import sampo.etcd.etcdserverpb.MemberListRequest;
import sampo.etcd.etcdserverpb.MemberRemoveRequest;
import sampo.etcd.etcdserverpb.MemberUpdateRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;

/// Members that come and go while a cluster of real processes serves clients. This class finds a
/// process that cannot join or move, or runs on after its removal.
@Tag("process")
final class MembershipTest {

  @RegisterExtension static final Cluster cluster = Cluster.of(1).withElections();

  private final List<Member> added = new ArrayList<>();
  private int written;

  @AfterEach
  void stop() {
    added.forEach(Member::close);
  }

  /// Adds a member as an operator does: first to the cluster, then its process. Writes succeed in
  /// between, although the new member does not run yet.
  private Member add(String name, Member by, String others) {
    var flags = MemberFlags.alone(cluster.folder(), name);
    var _ =
        by.cluster().memberAdd(MemberAddRequest.newBuilder().addPeerURLs(flags.peerUrl()).build());
    put(by);
    var member =
        new Member(
            Program.underTest(),
            flags
                .inCluster(name + "=" + flags.peerUrl() + "," + others)
                .with("--initial-cluster-state=existing"),
            cluster.folder().resolve(name + ".log"));
    added.add(member);
    member.start();
    if (Program.underTest() == Program.SAMPO) {
      Awaitility.await(name + " says that it is ready")
          .until(() -> member.log().stream().anyMatch(line -> line.contains("is ready to serve")));
      assertThat(member.status().getIsLearner()).as("a learner refuses most requests").isFalse();
    }
    Awaitility.await(name + " votes")
        .ignoreExceptions()
        .until(() -> member.status().getLeader() != 0 && !member.status().getIsLearner());
    return member;
  }

  private static String named(Member member) {
    return member.name() + "=" + member.flags().peerUrl();
  }

  private void put(Member by) {
    var _ =
        by.kv(Member.TIMEOUT)
            .put(PutRequest.newBuilder().setKey(Bytes.of("k" + written++)).build());
  }

  private static long id(Member member) {
    return member.status().getHeader().getMemberId();
  }

  private static void remove(Member member, Member by) {
    var _ = by.cluster().memberRemove(MemberRemoveRequest.newBuilder().setID(id(member)).build());
  }

  private void assertHasAll(Member member) {
    var all =
        RangeRequest.newBuilder()
            .setKey(Bytes.of("k"))
            .setRangeEnd(Bytes.of("l"))
            .setCountOnly(true);
    assertThat(member.kv(Member.TIMEOUT).range(all.build()).getCount()).isEqualTo(written);
  }

  @Test
  @Tag("slow")
  void aClusterGrowsMovesAndLosesItsLeaderWithoutLosingAWrite() {
    var first = cluster.member(0);
    put(first);
    // The list of the second member has a member that never existed, and another order.
    var second = add("m2", first, "gone=http://127.0.0.1:" + Ports.free() + "," + named(first));
    var third = add("m3", first, named(second) + "," + named(first));
    assertHasAll(second);
    assertHasAll(third);

    var moved = third.flags();
    var there =
        new MemberFlags("m3", moved.dataDir(), moved.clientPort(), Ports.free(), "", List.of());
    var _ =
        first
            .cluster()
            .memberUpdate(
                MemberUpdateRequest.newBuilder()
                    .setID(id(third))
                    .addPeerURLs(there.peerUrl())
                    .build());
    third.kill();
    var again =
        new Member(
            Program.underTest(),
            there.inCluster("m3=" + there.peerUrl()),
            cluster.folder().resolve("m3-moved.log"));
    added.add(again);
    again.start();
    again.awaitServing();
    put(again);

    // A member that does not run when it is removed hears it from the others at its next start.
    var away = add("m4", second, named(second));
    long id = id(away);
    away.kill();
    var unheard = second.cluster().memberRemove(MemberRemoveRequest.newBuilder().setID(id).build());
    assertThat(unheard.getMembersList()).hasSize(3);
    away.start();
    assertThat(away.awaitExit()).isEqualTo(1);
    assertThat(away.logLines("has been permanently removed")).isNotEmpty();
    assertThat(away.logLines("with the same --initial-cluster")).isEmpty();

    remove(first, first);
    assertThat(first.awaitExit()).isEqualTo(1);
    assertThat(first.log())
        .anyMatch(line -> line.contains("has been permanently removed from the cluster"));
    put(second);
    assertHasAll(again);
    assertThat(second.cluster().memberList(MemberListRequest.getDefaultInstance()).getMembersList())
        .hasSize(2);

    first.start();
    assertThat(first.awaitExit()).isEqualTo(1);
    put(second);
  }
}
