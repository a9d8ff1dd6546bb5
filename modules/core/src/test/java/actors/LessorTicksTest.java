package actors;

import static org.assertj.core.api.Assertions.assertThat;

import actors.Lessor.Message;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.testkit.typed.Effect;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.junit.jupiter.api.Test;
import sampo.state.lease.LeaseQuestion;

/// How often a lessor wakes up: the delays of its timer, in milliseconds.
final class LessorTicksTest extends LeaseSteps {

  private final BehaviorTestKit<Message> lessor = BehaviorTestKit.create(Lessor.create(_ -> state));

  private List<Long> ticksAfter(Message message) {
    lessor.getAllEffects();
    lessor.run(message);
    return ticks();
  }

  private List<Long> ticks() {
    return lessor.getAllEffects().stream()
        .filter(Effect.TimerScheduled.class::isInstance)
        .map(effect -> ((Effect.TimerScheduled<?>) effect).delay().toMillis())
        .toList();
  }

  private static Lessor.Ask ask() {
    var question = new LeaseQuestion(LeaseQuestion.Kind.RENEW, 5);
    return new Lessor.Ask(question, new CompletableFuture<>());
  }

  @Test
  void ticksSeldomUntilAQuestionWaits() {
    assertThat(ticks()).containsExactly(100L);
    follow(OTHER, 1);
    assertThat(ticksAfter(Lessor.Timer.TICK)).containsExactly(500L);
    assertThat(ticksAfter(Lessor.Timer.TICK)).isEmpty();
    assertThat(ticksAfter(ask())).containsExactly(100L);
    assertThat(ticksAfter(ask())).isEmpty();
  }

  @Test
  void ticksOftenWhileItsMemberLeadsAndThereAreLeases() {
    lead(1);
    confirm();
    assertThat(ticksAfter(Lessor.Timer.TICK)).containsExactly(500L);
    grant(5, 10);
    assertThat(ticksAfter(Lessor.Timer.TICK)).containsExactly(100L);
    assertThat(ticksAfter(Lessor.Timer.TICK)).isEmpty();
  }
}
