package process.availability;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The checker finds each kind of fault. The events `e1` to `e4` are sent, and `e2` has an unknown
/// outcome.
final class LedgersTest {

  private static final String ID = "whole-0";
  private static final Instant EARLY = Instant.EPOCH;
  private static final Instant LATE = EARLY.plusSeconds(60);

  private final Ledgers ledgers = new Ledgers();

  @BeforeEach
  void send() {
    ledgers.acknowledged(ID, ledgers.begin(ID, EARLY), "e1", EARLY);
    ledgers.begin(ID, EARLY);
    ledgers.acknowledged(ID, ledgers.begin(ID, LATE), "e1 e2 e3", LATE);
    ledgers.begin(ID, LATE);
  }

  @ParameterizedTest
  @CsvSource({"e1 e2 e3 e4,0", "e1 e2 e4,1", "e1 e2 e3 e3 e4,1", "e1 e2 e3 e9 e4,1", "e1 e2 e3,1"})
  void ofAState(String reply, int violations) {
    ledgers.acknowledged(ID, "e4", reply, LATE);
    assertThat(ledgers.violations()).hasSize(violations);
  }

  @ParameterizedTest
  @CsvSource({"1 e1;2 e2;3 e3,0", "1 e1;3 e3,1", "2 e2;3 e3,1", "1 e1;2 e2,1", "1 e1;2 e3;3 e2,1"})
  void ofAJournal(String stream, int violations) {
    ledgers.stored(ID, List.of(stream.split(";")), 3);
    assertThat(ledgers.violations()).hasSize(violations);
  }

  @Test
  void ofARestore() {
    ledgers.restoredTo(EARLY.plusSeconds(30));
    int ofOtherEntities = ledgers.violations().size();
    ledgers.acknowledged(ID, ledgers.begin(ID, LATE), "e1 e2 e5", LATE);
    assertThat(ledgers.violations()).hasSize(ofOtherEntities);
    ledgers.acknowledged(ID, ledgers.begin(ID, LATE), "e1 e2 e5 e3 e6", LATE);
    assertThat(ledgers.violations()).hasSize(ofOtherEntities + 1);
  }
}
