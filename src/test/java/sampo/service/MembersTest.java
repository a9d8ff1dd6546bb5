package sampo.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.Member;
import sampo.etcd.etcdserverpb.MemberAddRequest;
import sampo.etcd.etcdserverpb.MemberListRequest;
import sampo.etcd.etcdserverpb.MemberPromoteRequest;
import sampo.etcd.etcdserverpb.MemberRemoveRequest;
import sampo.etcd.etcdserverpb.MemberUpdateRequest;
import sampo.fixture.JvmCluster;
import sampo.fixture.JvmMember;
import sampo.monitoring.metrics.Metrics;
import sampo.monitoring.metrics.PromotionMetrics;
import sampo.raft.MemberId;
import sampo.service.request.Caller;

/// The list of the members, and changes that are rejected before they are proposed.
final class MembersTest {

  private static final Caller CALLER = Caller.inside(Runnable::run);

  /// The members with which this one is connected.
  private final Set<MemberId> connected = new HashSet<>(List.of(new MemberId(2), new MemberId(3)));

  private final JvmMember lone = JvmMember.start();
  private final long self = lone.context().memberId();
  private List<Member> list = List.of(member(self, "a"), member(2, "b"), member(3, "c"));
  private final Metrics metrics = new Metrics();
  private final Members members =
      new Members(
          lone.context(),
          lone.raftRequests(),
          () -> list,
          new Members.Rules(
              true,
              1,
              id -> id.value() != 3,
              connected::contains,
              () -> 0,
              new PromotionMetrics(metrics)));

  @AfterEach
  void close() {
    lone.close();
  }

  private static Member member(long id, String name) {
    return Member.newBuilder().setID(id).setName(name).addPeerURLs("http://m" + id + ":1").build();
  }

  private static void assertRefused(EtcdError error, CompletableFuture<?> answer) {
    assertThatThrownBy(answer::join).hasMessageContaining(error.text());
  }

  private CompletableFuture<?> add(String... urls) {
    return members.add(MemberAddRequest.newBuilder().addAllPeerURLs(List.of(urls)).build(), CALLER);
  }

  private CompletableFuture<?> remove(long id) {
    return members.remove(MemberRemoveRequest.newBuilder().setID(id).build(), CALLER);
  }

  @Test
  void membersAreListedByIdWithoutARevision() {
    lone.cluster().add(new MemberId(-1));
    lone.cluster().add(new MemberId(3));
    var list = lone.members().list(MemberListRequest.getDefaultInstance(), CALLER).join();
    assertThat(list.getMembersList())
        .extracting(Member::getID)
        .containsExactly(3L, JvmCluster.FIRST.value(), -1L);
    assertThat(list.getHeader().getRevision()).isZero();
    assertThat(list.getHeader().getRaftTerm()).isOne();
  }

  @Test
  void aLinearizableListWaitsForAQuorum() {
    lone.fallSilent();
    var request = MemberListRequest.newBuilder().setLinearizable(true).build();
    var list = lone.members().list(request, CALLER);
    assertThat(list).isNotDone();
    lone.goOn();
    assertThat(list.join().getMembersCount()).isOne();
  }

  @Test
  void badUrlsAreRefused() {
    assertRefused(EtcdError.MEMBER_BAD_URLS, add());
    assertRefused(EtcdError.MEMBER_BAD_URLS, add("c:3"));
    assertRefused(EtcdError.MEMBER_BAD_URLS, add("ftp://c:3"));
    assertRefused(EtcdError.MEMBER_BAD_URLS, add("http://c"));
    assertRefused(EtcdError.MEMBER_BAD_URLS, add("http://c:3/path"));
    assertRefused(EtcdError.MEMBER_BAD_URLS, add("http://c:3", ":"));
    assertRefused(EtcdError.MEMBER_BAD_URLS, add("unix://socket"));
    var update = MemberUpdateRequest.newBuilder().setID(2).addPeerURLs("http://c").build();
    assertRefused(EtcdError.MEMBER_BAD_URLS, members.update(update, CALLER));
  }

  @Test
  void promotionsAreCountedByTheirOutcome() {
    lone.cluster().add(new MemberId(2)).becomeLearner();
    var request = MemberPromoteRequest.newBuilder().setID(2).build();
    members.promote(request, CALLER).join();
    lone.raftRequests().stop();
    assertRefused(EtcdError.STOPPED, members.promote(request, CALLER));
    assertThat(new String(metrics.scrape(), StandardCharsets.UTF_8))
        .contains(
            "etcd_server_learner_promote_successes 1",
            "etcd_server_learner_promote_failures{Reason=\"" + EtcdError.STOPPED.text() + "\"} 1");
  }

  /// Two new members with empty logs could elect a leader if they took themselves for voters.
  @Test
  void aProcessThatJoinsLearnsWhoVotesNow() {
    assertThat(members.membership().getMembersList())
        .filteredOn(Member::getIsLearner)
        .containsExactly(list.get(2).toBuilder().setIsLearner(true).build());
  }

  @Test
  void aRunningMemberIsNotRemovedIfTheOthersWouldBeNoQuorum() {
    connected.remove(new MemberId(3));
    assertRefused(EtcdError.UNHEALTHY, remove(2));
    list = List.of(member(self, "a"), member(2, "b"), member(3, ""));
    assertRefused(EtcdError.MEMBER_NOT_ENOUGH_STARTED, remove(2));
  }

  @Test
  void noMemberIsAddedWhileTooFewRun() {
    connected.clear();
    assertRefused(EtcdError.UNHEALTHY, add("http://d:1"));
    list = List.of(member(self, "a"), member(2, ""), member(3, ""));
    assertRefused(EtcdError.MEMBER_NOT_ENOUGH_STARTED, add("http://d:1"));
  }
}
