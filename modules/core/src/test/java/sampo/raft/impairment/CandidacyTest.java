package sampo.raft.impairment;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class CandidacyTest {

  private final Candidacy candidacy = new Candidacy();

  @Test
  void aStoppingMemberDoesNotOfferToLead() {
    assertThat(candidacy.offersToLead(-1)).isTrue();
    candidacy.noteStopping();
    assertThat(candidacy.offersToLead(MINUTES.toNanos(60))).isFalse();
  }

  @Test
  void eachStallDoublesTheWait() {
    long nanos = 0;
    for (int minutes : new int[] {5, 10, 20}) {
      candidacy.noteStall(nanos);
      nanos += MINUTES.toNanos(minutes);
      assertThat(candidacy.offersToLead(nanos - 1)).isFalse();
      assertThat(candidacy.offersToLead(nanos)).isTrue();
    }
  }
}
