package actors;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import sampo.state.lease.LeaseAnswer;
import sampo.state.lease.LeaseQuestion;

/// How a lessor renews and expires leases while its member is the leader.
final class LessorStateTest extends LeaseSteps {

  @Test
  void answersARenewalOnlyAfterAQuorumHasConfirmedTheLeader() {
    lead(1);
    grant(5, 10);
    confirm();
    var renewal = renew(5);
    assertThat(renewal).isNotDone();
    confirm();
    assertThat(renewal).isCompletedWithValue(new LeaseAnswer.Alive(10, 10));
  }

  @Test
  void aRoundServesOnlyQuestionsThatArrivedBeforeIt() {
    lead(1);
    grant(5, 10);
    confirm();
    var first = renew(5);
    var second = renew(5);
    var third = renew(404);
    assertThat(rounds).hasSize(1);
    confirm();
    assertThat(first).isDone();
    assertThat(second).isNotDone();
    confirm();
    assertThat(second).isDone();
    assertThat(third).isCompletedWithValue(GONE);
    assertThat(rounds).isEmpty();
  }

  /// A leader that was replaced may not know it yet. In etcd it could still renew leases (issue
  /// 20615).
  @Test
  void aLeaderReplacedDuringTheRoundAnswersNoRenewal() {
    lead(1);
    grant(5, 10);
    confirm();
    var renewal = renew(5);
    follow(OTHER, 2);
    confirm();
    assertThat(renewal).isNotDone();
    pass(0.1);
    assertThat(sent).extracting(Sent::to).contains(OTHER);
  }

  /// The round needs entries to be applied, so it does not end while the disk stalls.
  @Test
  void aFormerLeaderForwardsRenewalsWithoutWaitingForItsRound() {
    lead(1);
    grant(5, 10);
    confirm();
    var renewal = renew(5);
    follow(OTHER, 2);
    assertThat(sent).extracting(Sent::to).containsExactly(OTHER);
    answer(new LeaseAnswer.Alive(10, 10));
    assertThat(renewal).isCompletedWithValue(new LeaseAnswer.Alive(10, 10));
  }

  /// This member was the leader before and is the leader again, but another one may have been the
  /// leader in between.
  @Test
  void aRoundOfAnEarlierTermDoesNotCount() {
    lead(1);
    grant(5, 10);
    confirm();
    var renewal = renew(5);
    lead(3);
    confirm();
    assertThat(renewal).isNotDone();
    pass(0.1);
    confirm();
    assertThat(renewal).isCompletedWithValue(new LeaseAnswer.Alive(10, 10));
  }

  @Test
  void expiresLeasesOnlyAfterAQuorumHasConfirmedTheLeader() {
    lead(1);
    confirm();
    grant(5, 10);
    pass(10.2);
    assertThat(proposed).isEmpty();
    confirm();
    assertThat(ended()).containsExactly(5L);
    assertThat(proposed.getFirst().term()).isEqualTo(1);
  }

  @Test
  void expiresNoLeaseWithoutAQuorum() {
    lead(1);
    confirm();
    grant(5, 10);
    for (int i = 0; i < 20; i++) {
      pass(1);
      fail();
    }
    assertThat(proposed).isEmpty();
    confirmOnceBegun();
    assertThat(ended()).containsExactly(5L);
  }

  /// After an interruption, all clients send their renewals at the same time.
  @Test
  void aRenewalThatArrivesBeforeTheConfirmationPreventsTheExpiry() {
    lead(1);
    confirm();
    grant(5, 10);
    pass(10.2);
    var late = renew(5);
    confirm();
    assertThat(proposed).isEmpty();
    confirm();
    assertThat(late).isCompletedWithValue(new LeaseAnswer.Alive(10, 10));
    pass(9.8);
    assertThat(rounds).isEmpty();
  }

  @Test
  void aWaitingRenewalOfAFollowerPreventsTheExpiry() {
    lead(1);
    confirm();
    grant(5, 10);
    grant(6, 10);
    pass(10.2);
    var renewal = new LeaseQuestion(LeaseQuestion.Kind.RENEW, 5);
    var timeToLive = new LeaseQuestion(LeaseQuestion.Kind.TIME_TO_LIVE, 6);
    tell(new Lessor.Questions(OTHER, 9, List.of(renewal, timeToLive)));
    confirm();
    assertThat(ended()).containsExactly(6L);
    confirm();
    assertThat(((Lessor.Answers) sent.getLast().message()).answers())
        .startsWith(new LeaseAnswer.Alive(10, 10));
  }

  @Test
  void aRenewalAfterTheProposedExpiryIsRefusedOnceItIsApplied() {
    lead(1);
    confirm();
    grant(5, 10);
    pass(10.2);
    confirm();
    var late = renew(5);
    confirm();
    assertThat(late).isNotDone();
    applyProposed();
    confirm();
    assertThat(late).isCompletedWithValue(GONE);
  }

  @Test
  void aNewLeaderGivesEveryLeaseItsFullTime() {
    lead(1);
    confirm();
    grant(5, 10);
    pass(9);
    follow(OTHER, 2);
    pass(60);
    lead(3);
    confirm();
    pass(10.8);
    assertThat(rounds).isEmpty();
    pass(0.3);
    confirm();
    assertThat(ended()).containsExactly(5L);
  }

  /// The lessor reads the status only with its next message, so it can miss the term in between.
  @Test
  void theDeadlinesOfAnEarlierTermDoNotCount() {
    lead(1);
    confirm();
    grant(5, 10);
    pass(9);
    lead(3);
    confirm();
    pass(10.8);
    assertThat(rounds).isEmpty();
  }

  @Test
  void aRoundFromBeforeARestartConfirmsNoRenewal() {
    lead(1);
    grant(5, 10);
    restart();
    var renewal = renew(5);
    rounds.removeFirst().complete(true);
    drain();
    assertThat(renewal).isNotDone();
    confirm();
    assertThat(renewal).isCompletedWithValue(new LeaseAnswer.Alive(10, 10));
  }

  @Test
  void aRenewalResetsTheCheckpointOfItsLeaseThroughTheLog() {
    lead(1);
    confirm();
    grant(5, 900);
    pass(300.1);
    applyProposed();
    assertThat(table.get(5).remaining()).isEqualTo(600);
    var renewal = renew(5);
    confirm();
    assertThat(renewal).isNotDone();
    applyProposed();
    confirm();
    assertThat(table.get(5).remaining()).isZero();
    assertThat(renewal).isCompletedWithValue(new LeaseAnswer.Alive(900, 900));
  }

  /// Otherwise they would take the room of the renewals in a later term.
  @Test
  void aFormerLeaderRefusesAndForgetsTheQuestionsThatWait() {
    var full = Collections.nCopies(4, new LeaseQuestion(LeaseQuestion.Kind.RENEW, 5));
    lead(1);
    tell(new Lessor.Questions(OTHER, 8, full));
    follow(THIRD, 2);
    fail();
    lead(3);
    confirm();
    tell(new Lessor.Questions(OTHER, 9, full));
    confirm();
    assertThat(sent)
        .extracting(Sent::message)
        .containsExactly(
            new Lessor.NotLeading(SELF, 8),
            new Lessor.Answers(SELF, 9, Collections.nCopies(4, GONE)));
  }

  @Test
  void eachOfManyRenewalsWaitsForItsRoundAndExtendsTheLease() {
    lead(1);
    confirm();
    grant(5, 2);
    var alive = new LeaseAnswer.Alive(2, 2);
    var questions = List.of(new LeaseQuestion(LeaseQuestion.Kind.RENEW, 5));
    for (int i = 0; i < LongRunTest.TIMES; i++) {
      pass(1.9);
      var renewal = renew(5);
      assertThat(renewal).isNotDone();
      confirm();
      assertThat(renewal).isCompletedWithValue(alive);
      pass(1.9);
      tell(new Lessor.Questions(OTHER, i, questions));
      assertThat(sent).isEmpty();
      confirm();
      assertThat(sent.removeLast().message())
          .isEqualTo(new Lessor.Answers(SELF, i, List.of(alive)));
    }
    assertThat(proposed).isEmpty();
  }
}
