package actors;

import static actors.TestMember.B;
import static actors.TestMember.C;
import static org.assertj.core.api.Assertions.assertThat;

import actors.Raft.FollowerTimer;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import sampo.raft.EntryId;
import sampo.raft.MemberId;
import sampo.raft.proposal.DeferredRead;
import sampo.raft.proposal.ReadQueue;

/// The requests of a follower's clients, which it forwards to the leader.
final class FollowerClientsTest {

  private final TestMember member = TestMember.fresh(3);

  private void hearLeader(MemberId leader, long term) {
    member.tell(new Raft.Heartbeat(leader, term, 0, 0));
    member.sent();
  }

  private static Raft.Propose propose(String... proposals) {
    return TestMember.propose(
        Stream.of(proposals).map(ByteString::copyFromUtf8).toArray(ByteString[]::new));
  }

  private List<String> forwarded(List<Raft.Rpc> messages) {
    return messages.stream()
        .map(message -> (Raft.ForwardProposals) message)
        .map(forward ->
            String.join(",", forward.proposals().stream().map(ByteString::toStringUtf8).toList()))
        .toList();
  }

  private Raft.ReadIndex question() {
    var sent = member.sentTo(B);
    assertThat(sent).singleElement().isInstanceOf(Raft.ReadIndex.class);
    return (Raft.ReadIndex) sent.getFirst();
  }

  // -- proposals

  @Test
  void forwardsProposalsToTheLeader() {
    hearLeader(B, 1);
    member.tell(propose("a", "b"));

    assertThat(forwarded(member.sentTo(B))).containsExactly("a,b");
  }

  @Test
  void forwardsInMessagesOfBoundedSize() {
    hearLeader(B, 1);
    member.tell(propose("aaa", "bbb", "c", "dddddd", "e"));

    assertThat(forwarded(member.sentTo(B))).containsExactly("aaa,bbb", "c", "dddddd", "e");
  }

  // Proposals are not idempotent, so the leader needs an id to drop copies of a message.
  @Test
  void numbersEveryMessageAnew() {
    hearLeader(B, 1);
    member.tell(propose("a"));
    member.tell(propose("b"));

    assertThat(member.sentTo(B))
        .extracting(message -> ((Raft.ForwardProposals) message).forwardId())
        .doesNotHaveDuplicates();
  }

  @Test
  void forwardsNothingWhenNothingWaits() {
    hearLeader(B, 1);
    member.tell(propose());

    assertThat(member.sent()).isEmpty();
  }

  @Test
  void keepsProposalsUntilALeaderIsHeard() {
    member.tell(propose("a"));
    assertThat(member.sent()).isEmpty();

    member.tell(new Raft.Committed(B, 1, 0));

    assertThat(forwarded(member.sentTo(B))).containsExactly("a");
  }

  @Test
  void keepsProposalsThroughAnElection() {
    member.tell(propose("a"));
    member.stand();
    member.flush();
    member.sent();

    member.tell(new Raft.Committed(C, 1, 0));

    assertThat(forwarded(member.sentTo(C))).containsExactly("a");
  }

  // -- reads (thesis §6.4)

  @Test
  void asksTheLeaderForAReadIndex() {
    hearLeader(B, 1);
    member.tell(TestReads.read("x"));

    assertThat(question().term()).isEqualTo(1);
    assertThat(member.timers()).containsKey(FollowerTimer.READ_RETRY_TIMEOUT);
  }

  @Test
  void servesReadsAtTheIndexItWasTold() {
    hearLeader(B, 1);
    member.tell(TestReads.read("x"));
    member.tell(new Raft.ReadIndexReply(B, 1, question().readId(), 8));

    assertThat(member.applier()).containsExactly(TestReads.servedAt(8, "x"));
    assertThat(member.timers()).doesNotContainKey(FollowerTimer.READ_RETRY_TIMEOUT);
  }

  @Test
  void forgetsReadsThatHaveTimedOutWithoutAReadIndex() {
    hearLeader(B, 1);
    var nanos = new AtomicLong();
    var queue = new ReadQueue(4, Duration.ofSeconds(7), nanos::get, () -> {});
    queue.submit(new DeferredRead<>(() -> 1, Runnable::run));
    member.tell(new Raft.Read(queue::take));
    var _ = question();
    member.fire(FollowerTimer.READ_RETRY_TIMEOUT);
    nanos.set(Duration.ofSeconds(8).toNanos());
    member.tell(TestReads.read("y"));
    member.tell(new Raft.ReadIndexReply(B, 1, question().readId(), 8));

    assertThat(member.applier()).containsExactly(TestReads.servedAt(8, "y"));
  }

  @Test
  void asksNothingForNoReads() {
    hearLeader(B, 1);
    member.tell(TestReads.nothing());

    assertThat(member.sent()).isEmpty();
  }

  // The answer to an earlier request proves nothing about reads that began after it.
  @Test
  void laterReadsWaitForAQuestionOfTheirOwn() {
    hearLeader(B, 1);
    member.tell(TestReads.read("x"));
    var first = question();
    member.tell(TestReads.read("y"));
    assertThat(member.sent()).isEmpty();

    member.tell(new Raft.ReadIndexReply(B, 1, first.readId(), 8));
    assertThat(member.applier()).containsExactly(TestReads.servedAt(8, "x"));

    var second = question();
    assertThat(second.readId()).isNotEqualTo(first.readId());
    member.tell(new Raft.ReadIndexReply(B, 1, second.readId(), 9));
    assertThat(member.applier()).containsExactly(TestReads.servedAt(9, "y"));
  }

  @Test
  void anAnswerServesOnce() {
    hearLeader(B, 1);
    member.tell(TestReads.read("x"));
    var answer = new Raft.ReadIndexReply(B, 1, question().readId(), 8);
    member.tell(answer);
    member.applier();

    member.tell(answer);

    assertThat(member.applier()).isEmpty();
  }

  /// On a slow link, every response comes after the retry.
  @Test
  void aResponseStillServesAfterItsRequestWasRetried() {
    hearLeader(B, 1);
    member.tell(TestReads.read("x"));
    var slow = question();

    member.fire(FollowerTimer.READ_RETRY_TIMEOUT);
    member.fire(FollowerTimer.READ_RETRY_TIMEOUT);

    assertThat(question()).isEqualTo(slow);
    member.tell(new Raft.ReadIndexReply(B, 1, slow.readId(), 3));
    assertThat(member.applier()).containsExactly(TestReads.servedAt(3, "x"));
  }

  @Test
  void laterReadsDoNotWaitForASlowResponseAndAreNotServedByIt() {
    hearLeader(B, 1);
    member.tell(TestReads.read("x"));
    var slow = question();
    member.tell(TestReads.read("y"));

    member.fire(FollowerTimer.READ_RETRY_TIMEOUT);

    var later = question();
    member.tell(new Raft.ReadIndexReply(B, 1, slow.readId(), 3));
    assertThat(member.applier()).containsExactly(TestReads.servedAt(3, "x"));
    member.tell(new Raft.ReadIndexReply(B, 1, later.readId(), 4));
    assertThat(member.applier()).containsExactly(TestReads.servedAt(4, "y"));
  }

  @Test
  void aResponseServesTheReadsOfEarlierRequestsThatWereLost() {
    hearLeader(B, 1);
    member.tell(TestReads.read("x"));
    question();
    member.fire(FollowerTimer.READ_RETRY_TIMEOUT);
    member.tell(TestReads.read("y"));

    member.tell(new Raft.ReadIndexReply(B, 1, question().readId(), 4));

    assertThat(member.applier()).containsExactly(TestReads.servedAt(4, "x", "y"));
  }

  @Test
  void asksTheNextLeaderWhatTheLastDidNotAnswer() {
    hearLeader(C, 1);
    member.tell(TestReads.read("x"));
    member.sent();

    member.tell(new Raft.Committed(B, 2, 0));

    assertThat(question().term()).isEqualTo(2);
  }

  @Test
  void asksAgainWhenASilentLeaderComesBack() {
    hearLeader(B, 1);
    member.tell(TestReads.read("x"));
    var lost = question();
    member.fire(FollowerTimer.LEADER_SILENT);
    assertThat(member.sent()).isEmpty();

    member.tell(new Raft.Committed(B, 1, 0));

    assertThat(question().readId()).isNotEqualTo(lost.readId());
  }

  @Test
  void keepsReadsThroughAnElectionItIsToldToHold() {
    hearLeader(C, 1);
    member.tell(TestReads.read("x"));
    member.tell(new Raft.TimeoutNow(C, 1));
    assertThat(member.role()).isEqualTo("candidate");
    member.flush();
    member.sent();

    member.tell(new Raft.AppendEntries(B, 2, EntryId.ZERO, List.of(), 0));

    assertThat(question().term()).isEqualTo(2);
  }
}
