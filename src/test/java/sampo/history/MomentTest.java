package sampo.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class MomentTest {

  /// The afternoon of the day on which daylight saving time ends.
  private static final ZonedDateTime NOW =
      ZonedDateTime.parse("2026-10-25T15:00+01:00[Europe/Berlin]");

  @ParameterizedTest
  @CsvSource({
    "14:01, 2026-10-25T13:01:00Z",
    "1:30:05, 2026-10-24T23:30:05Z",
    "2026-07-01 14:01, 2026-07-01T12:01:00Z",
    "2026-07-01T14:01:02-07:00, 2026-07-01T21:01:02Z",
    "2026-07-01 14:01:02+00:00, 2026-07-01T14:01:02Z",
    "2026-07-01t14:01:02.25z, 2026-07-01T14:01:02.250Z"
  })
  void timeIsLocalUnlessItHasAnOffset(String text, Instant time) {
    assertThat(Moment.parse(text, NOW)).isEqualTo(new Moment.At(time));
  }

  @Test
  void numberIsRevisionUnlessItHasUnits() {
    assertThat(Moment.parse("1401", NOW)).isEqualTo(new Moment.Revision(1401));
    assertThat(Moment.parse("1d2h3m4s", NOW))
        .isEqualTo(new Moment.Ago(Duration.parse("P1DT2H3M4S")));
  }

  @ParameterizedTest
  @CsvSource({
    "15:01, in the future",
    "2027-01-01T00:00:00Z, in the future",
    "02:30, give 2026-10-25T02:30:00+02:00 or 2026-10-25T02:30:00+01:00",
    "2026-03-29T02:30, does not exist"
  })
  void timeThatIsNotOnePastInstantIsRejected(String text, String why) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Moment.parse(text, NOW))
        .withMessageContaining(why);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "0",
        "0930",
        "-5",
        "-5m",
        "10ms",
        "1m1h",
        "1.5h",
        "24:30",
        "2026-10-01",
        "2026-02-30T10:00:00Z",
        "now",
        "99999999999999999999",
        "99999999999d",
        "١٢"
      })
  void otherTextIsRejectedWithTheForms(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Moment.parse(text, NOW))
        .withMessageContaining(Moment.FORMS);
  }
}
