package sampo.state.apply;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import sampo.config.InitialCluster;
import sampo.etcd.etcdserverpb.Member;
import sampo.fixture.Defaults;
import sampo.raft.Entry;
import sampo.raft.proposal.wire.ClusterMember;
import sampo.raft.proposal.wire.MemberChange;
import sampo.raft.proposal.wire.Proposal;
import sampo.raft.proposal.wire.PublishMember;
import sampo.state.auth.AuthStore;
import sampo.state.lease.LeaseListener;
import sampo.state.lease.LeaseTable;
import sampo.state.mvcc.Store;
import sampo.storage.MemoryBackend;

/// The state machine alone keeps the member list up to date: nothing else of a member runs here,
/// and no metrics.
final class MemberTableTest {

  private static final InitialCluster CLUSTER =
      InitialCluster.parse("a=http://10.0.0.1:2380,b=http://10.0.0.2:2380", "test");

  private final LeaseTable leases = new LeaseTable(LeaseListener.NONE);
  private final Store store = Store.open(new MemoryBackend(), Defaults.storeLimits(), leases);
  private final MemberTable members = new MemberTable();
  private final StateMachine machine =
      new StateMachine(
          leases,
          new AlarmMachine(),
          members,
          AuthMachine.restore(store, AuthStore.fresh()),
          WriterTable.of(store));
  private long index;

  private static PublishMember published(String name, String clientUrl) {
    return PublishMember.newBuilder()
        .setMemberId(CLUSTER.memberId(name).value())
        .setName(name)
        .addClientUrls(clientUrl)
        .build();
  }

  /// Applies proposals in one batch, as the applier does.
  private void apply(PublishMember... proposals) {
    var batch = store.begin();
    for (var proposal : proposals) {
      machine.apply(batch, Proposal.newBuilder().setPublishMember(proposal).build());
    }
    batch.commit(++index, 1);
    machine.committed();
  }

  private static Member member(List<Member> list, String name) {
    long id = CLUSTER.memberId(name).value();
    return list.stream().filter(member -> member.getID() == id).findFirst().orElseThrow();
  }

  @Test
  void aPublishedMemberIsInTheListWithItsNameAndUrls() {
    apply(published("a", "http://10.0.0.1:2379"));
    var a = member(members.list(CLUSTER.membership()), "a");
    assertThat(a.getName()).isEqualTo("a");
    assertThat(a.getClientURLsList()).containsExactly("http://10.0.0.1:2379");
    assertThat(a.getPeerURLsList()).containsExactly("http://10.0.0.1:2380");
    assertThat(members.hasJoined(CLUSTER.memberId("a"))).isTrue();
  }

  @Test
  void aMemberThatHasNotPublishedHasOnlyItsPeerUrls() {
    apply(published("a", "http://10.0.0.1:2379"));
    var b = member(members.list(CLUSTER.membership()), "b");
    assertThat(b.getName()).isEmpty();
    assertThat(b.getClientURLsList()).isEmpty();
    assertThat(b.getPeerURLsList()).containsExactly("http://10.0.0.2:2380");
    assertThat(members.hasJoined(CLUSTER.memberId("b"))).isFalse();
  }

  @Test
  void theLastProposalOfABatchWins() {
    var last = published("a", "http://10.0.0.1:3379");
    apply(published("a", "http://10.0.0.1:2379"), last);
    assertThat(members.contains(last)).isTrue();
  }

  @Test
  void aMemberIsVisibleOnceItsBatchIsCommitted() {
    var self = published("a", "http://10.0.0.1:2379");
    var batch = store.begin();
    machine.apply(batch, Proposal.newBuilder().setPublishMember(self).build());
    assertThat(members.contains(self)).isFalse();
    batch.commit(1, 1);
    machine.committed();
    assertThat(members.contains(self)).isTrue();
  }

  @Test
  void anEntryReplacesTheFirstMembers() {
    apply(published("a", "http://10.0.0.1:2379"));
    var change =
        MemberChange.newBuilder()
            .setKind(MemberChange.Kind.REMOVE)
            .addMembers(
                ClusterMember.newBuilder()
                    .setId(CLUSTER.memberId("b").value())
                    .addPeerUrls("http://10.0.0.3:2380"))
            .build();
    var entry =
        Entry.membership(
            2, 1, Proposal.newBuilder().setMemberChange(change).build().toByteString());
    var batch = store.begin();
    machine.applyMembership(batch, entry);
    assertThat(members.membership()).isNull();
    batch.commit(++index, 1);
    machine.committed();
    for (var table : List.of(members, MemberTable.of(store.rows(MemberTable.TABLE)))) {
      assertThat(table.membership()).isEqualTo(entry);
      assertThat(table.isRemoved(CLUSTER.memberId("a"))).isTrue();
      assertThat(table.isRemoved(CLUSTER.memberId("b"))).isFalse();
      assertThat(table.list(CLUSTER.membership()))
          .singleElement()
          .satisfies(b -> assertThat(b.getPeerURLsList()).containsExactly("http://10.0.0.3:2380"));
    }
  }

  @Test
  void theStoreRestoresTheTable() {
    apply(published("a", "http://10.0.0.1:2379"), published("b", "http://10.0.0.2:2379"));
    var restored = MemberTable.of(store.rows(MemberTable.TABLE));
    assertThat(restored.list(CLUSTER.membership())).isEqualTo(members.list(CLUSTER.membership()));
  }

  /// An unknown process may be a member that was removed, once the members have changed.
  @Test
  void theMembersAreTheFirstOnesUntilTheyChange() {
    for (var kind : List.of(MemberChange.Kind.FIRST, MemberChange.Kind.REMOVE)) {
      var change = MemberChange.newBuilder().setKind(kind);
      change.addAllMembers(CLUSTER.membership().encode());
      var proposal = Proposal.newBuilder().setMemberChange(change).build();
      var batch = store.begin();
      members.change(batch, Entry.membership(++index, 1, proposal.toByteString()));
      batch.commit(index, 1);
      members.committed();
      assertThat(members.areFirst()).isEqualTo(kind == MemberChange.Kind.FIRST);
    }
  }
}
