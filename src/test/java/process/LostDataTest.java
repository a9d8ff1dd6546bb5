package process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Bytes;
import process.fixture.Cluster;
import process.fixture.DamagedMembers;
import process.fixture.Folders;
import process.fixture.Member;
import process.fixture.MemberFlags;
import process.fixture.Processes;
import process.fixture.Program;
import sampo.etcd.etcdserverpb.MemberAddRequest;
import sampo.etcd.etcdserverpb.MemberRemoveRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;

/// A member that has lost its data must not vote as if it were new. It takes the data of the
/// others, or an operator replaces it. This class finds a real data directory or journal whose loss
/// a member does not notice.
@Tag("process")
@Tag("slow")
final class LostDataTest {

  @RegisterExtension static final Cluster cluster = Cluster.sharedWithElections();

  private static Processes.Result start(MemberFlags flags) {
    return Processes.run(Map.of(), "", Program.SAMPO.command(flags.words()));
  }

  private static void put(Member member, String key) {
    var _ =
        member
            .kv(Member.TIMEOUT)
            .put(PutRequest.newBuilder().setKey(Bytes.of(key)).setValue(Bytes.of("1")).build());
  }

  @Test
  void anEmptiedMemberTakesTheDataOfTheOthersAndRejoins() throws IOException {
    Member leader = cluster.awaitLeader();
    Member victim = cluster.awaitFollower();
    put(victim, "before");
    victim.kill();
    Folders.delete(victim.flags().dataDir());
    put(leader, "meanwhile");

    assertRejoins(victim);
  }

  /// Checks that a member has all keys again, and can lead.
  private static void assertRejoins(Member victim) {
    victim.start();
    victim.awaitServing();
    put(victim, "after");
    for (String key : new String[] {"before", "meanwhile", "after"}) {
      var read = RangeRequest.newBuilder().setKey(Bytes.of(key)).setSerializable(true).build();
      assertThat(victim.kv(Member.TIMEOUT).range(read).getCount()).as(key).isEqualTo(1);
    }
    cluster.moveLeadership(victim);
  }

  @Test
  void aMemberWithADamagedJournalTakesTheLogOfTheOthersAndRejoins() throws IOException {
    Member leader = cluster.awaitLeader();
    Member victim = cluster.awaitFollower();
    put(victim, "before");
    victim.kill();
    DamagedMembers.damageJournal(victim);
    put(leader, "meanwhile");

    assertRejoins(victim);
    assertThat(victim.log()).anyMatch(line -> line.contains("are kept as"));
    assertThat(victim.flags().dataDir().resolve("member/journal.damaged")).isNotEmptyDirectory();
  }

  /// The way of etcd: the member is removed, and added again.
  @Test
  @Tag("long")
  void anEmptiedMemberThatMayNotRejoinIsReplacedByHand() throws IOException {
    Member leader = cluster.awaitLeader();
    Member victim = cluster.awaitFollower();
    long id = victim.status().getHeader().getMemberId();
    put(victim, "before");
    victim.kill();
    Folders.delete(victim.flags().dataDir());
    put(leader, "meanwhile");

    MemberFlags manual = victim.flags().with("-Dsampo.raft.rejoin-after-loss=off");
    Processes.Result refused = start(manual);
    assertThat(refused.exitCode()).as("%s", refused).isEqualTo(1);
    assertThat(refused.out() + refused.err())
        .contains("has no data, and has been in the cluster before", "docs/operations.md");

    Folders.delete(victim.flags().dataDir());
    var _ = leader.cluster().memberRemove(MemberRemoveRequest.newBuilder().setID(id).build());
    var _ =
        leader
            .cluster()
            .memberAdd(MemberAddRequest.newBuilder().addPeerURLs(victim.flags().peerUrl()).build());
    MemberFlags existing = manual.with("--initial-cluster-state=existing");
    Member back = new Member(Program.SAMPO, existing, cluster.folder().resolve("back.log"));
    back.start();
    back.awaitServing();
    put(back, "after");
    for (String key : new String[] {"before", "meanwhile", "after"}) {
      var read = RangeRequest.newBuilder().setKey(Bytes.of(key)).setSerializable(true).build();
      assertThat(back.kv(Member.TIMEOUT).range(read).getCount()).as(key).isEqualTo(1);
    }
    back.terminate();
    assertThat(back.awaitExit()).isZero();
    victim.start();
    victim.awaitServing();
  }

  @Test
  @Tag("long")
  void theFirstStartOfAClusterNeedsNoMoreThanAQuorum() throws IOException {
    var flags = Stream.of("n1", "n2", "n3").map(name -> MemberFlags.alone(cluster.folder(), name));
    var members = MemberFlags.together(flags.toList()).stream().map(Member::new).toList();
    try {
      members.get(0).start();
      members.get(1).start();
      members.get(1).awaitServing();
      put(members.get(0), "of two");
      members.get(2).start();
      members.get(2).awaitServing();
    } finally {
      members.forEach(Member::close);
    }
  }
}
