package actors;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import sampo.etcd.EtcdError;
import sampo.state.lease.LeaseAnswer;
import sampo.state.lease.LeaseQuestion;

/// How a lessor forwards questions to the leader, and answers those of other members.
final class LeaseForwardingTest extends LeaseSteps {

  // -- between members

  @Test
  void aFollowerSendsWaitingQuestionsInOneMessage() {
    follow(OTHER, 1);
    var first = renew(5);
    var second = renew(6);
    var third = timeToLive(7);
    assertThat(sent).hasSize(1);
    answer(new LeaseAnswer.Alive(10, 10));
    assertThat(first).isCompletedWithValue(new LeaseAnswer.Alive(10, 10));
    assertThat(questions())
        .isEqualTo(
            new Lessor.Questions(
                SELF,
                2,
                List.of(
                    new LeaseQuestion(LeaseQuestion.Kind.RENEW, 6),
                    new LeaseQuestion(LeaseQuestion.Kind.TIME_TO_LIVE, 7))));
    answer(LeaseAnswer.Busy.BUSY, GONE);
    assertThat(second).isNotDone();
    assertThat(third).isCompletedWithValue(GONE);
    pass(0.1);
    answer(GONE);
    assertThat(second).isCompletedWithValue(GONE);
  }

  @Test
  void retriesAQuestionAndTakesTheLateResponseToItsFirstCopy() {
    follow(OTHER, 1);
    var renewal = renew(5);
    pass(0.7);
    assertThat(sent).hasSize(2);
    var later = renew(6);
    tell(new Lessor.Answers(OTHER, 1, List.of(new LeaseAnswer.Alive(10, 10))));
    assertThat(renewal).isCompletedWithValue(new LeaseAnswer.Alive(10, 10));
    tell(new Lessor.Answers(OTHER, 1, List.of(GONE)));
    assertThat(later).as("the response to the second copy is not for it").isNotDone();
  }

  @Test
  void ignoresAnAnswerToAQuestionFromBeforeARestart() {
    follow(OTHER, 1);
    var before = renew(5);
    var asking = questions().askId();
    restart();
    var after = renew(6);
    tell(new Lessor.Answers(OTHER, asking, List.of(new LeaseAnswer.Alive(10, 10))));
    assertThat(before).isNotDone();
    assertThat(after).isNotDone();
    answer(GONE);
    assertThat(after).isCompletedWithValue(GONE);
  }

  @Test
  void sendsUnansweredQuestionsToTheNewLeader() {
    follow(OTHER, 1);
    var renewal = renew(5);
    follow(THIRD, 2);
    pass(0.1);
    assertThat(sent.getLast().to()).isEqualTo(THIRD);
    tell(new Lessor.NotLeading(THIRD, 2));
    pass(0.1);
    assertThat(sent).hasSize(3);
    answer(GONE);
    assertThat(renewal).isCompletedWithValue(GONE);
  }

  @Test
  void onlyAConfirmedLeaderAnswersOtherMembers() {
    lead(1);
    confirm();
    grant(5, 10);
    var questions = List.of(new LeaseQuestion(LeaseQuestion.Kind.RENEW, 5));
    tell(new Lessor.Questions(OTHER, 9, questions));
    assertThat(sent).isEmpty();
    confirm();
    assertThat(sent)
        .containsExactly(
            new Sent(OTHER, new Lessor.Answers(SELF, 9, List.of(new LeaseAnswer.Alive(10, 10)))));
    sent.clear();
    tell(new Lessor.Questions(OTHER, 10, questions));
    follow(THIRD, 2);
    fail();
    assertThat(sent).containsExactly(new Sent(OTHER, new Lessor.NotLeading(SELF, 10)));
    tell(new Lessor.Questions(OTHER, 11, questions));
    assertThat(sent.getLast()).isEqualTo(new Sent(OTHER, new Lessor.NotLeading(SELF, 11)));
  }

  // -- limits

  @Test
  void questionsFailAfterTheRequestTimeout() {
    var withoutLeader = renew(5);
    pass(7.2);
    assertThat(withoutLeader).isCompletedExceptionally();
    assertThat(error(withoutLeader)).isEqualTo(EtcdError.NO_LEADER);
    follow(OTHER, 1);
    var withoutAnswer = renew(5);
    pass(7.8);
    assertThat(error(withoutAnswer)).isEqualTo(EtcdError.TIMEOUT);
  }

  @Test
  void refusesQuestionsBeyondTheMaximumNumber() {
    for (int i = 0; i < 4; i++) {
      assertThat(renew(5)).isNotDone();
    }
    assertThat(error(renew(5))).isEqualTo(EtcdError.TOO_MANY_REQUESTS);
  }
}
