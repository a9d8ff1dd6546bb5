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
    "13:01Z, 2026-10-25T13:01:00Z",
    "02:30 CEST, 2026-10-25T00:30:00Z",
    "2026-10-01, 2026-09-30T22:00:00Z",
    "Dec 31 23:00, 2025-12-31T22:00:00Z",
    "1:30:05, 2026-10-24T23:30:05Z",
    "2026-07-01 14:01, 2026-07-01T12:01:00Z",
    "2026-07-01T14:01:02-07:00, 2026-07-01T21:01:02Z",
    "2026-07-01 14:01:02+00:00, 2026-07-01T14:01:02Z",
    "2026-07-01t14:01:02.25z, 2026-07-01T14:01:02.250Z"
  })
  void timeIsLocalUnlessItHasAnOffset(String text, Instant time) {
    assertThat(Moment.parse(text, NOW)).isEqualTo(new Moment.At(time));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2026-07-01T14:01:02+0000",
        "2026-07-01T16:01:02,000000000+02:00",
        "2026-07-01 14:01:02.0+00",
        "2026-07-01 19:31:02+05:30",
        "2026-07-01 9:01:02-05",
        "2026-07-01 14:01:02 UTC",
        "2026-07-01 16:01:02.000 CEST",
        "2026-07-01 16:01:02 +0200 CEST",
        "2026-07-01 17:01:02 +0300 +03",
        "2026-07-01 10:01:02 America/New_York",
        "2026-07-01, 19:46:02 GMT+5:45",
        "2026/07/01 16:01:02",
        "20260701T140102Z",
        "Wed Jul  1 14:01:02 UTC 2026",
        "Wed Jul  1 11:01:02 -03 2026",
        "Wed Jul  1 07:01:02 AM PDT 2026",
        "Wed 01 Jul 2026 04:01:02 PM CEST",
        "Wed  1 Jul 14:01:02 GMT 2026",
        "Wed, 01 Jul 2026 16:01:02 +0200",
        "Wed Jul 1 16:01:02 2026 +0200",
        "Wed Jul 01 2026 16:01:02 GMT+0200 (Central European Summer Time)",
        "Wed 2026-07-01 14:01:02 UTC",
        "July 1, 2026 4:01:02\u202fPM",
        "Jul  1 16:01:02",
        "I0701 16:01:02.000000",
        "[01/Jul/2026:14:01:02 +0000]",
        "\"2026-07-01T14:01:02Z\"\r",
        "@1782914462"
      })
  void timeIsReadAsOtherProgramsPrintIt(String text) {
    assertThat(Moment.parse(text, NOW))
        .isEqualTo(new Moment.At(Instant.parse("2026-07-01T14:01:02Z")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"90m", "1.5h", "-90m", "90m ago", "1h 30m", "1 hour 30 minutes ago"})
  void ageIsADuration(String text) {
    assertThat(Moment.parse(text, NOW)).isEqualTo(new Moment.Ago(Duration.ofMinutes(90)));
  }

  /// The offsets are those of `TZ=... date -d DAY +%:z`.
  @ParameterizedTest
  @CsvSource(
      delimiter = ' ',
      value = {
        "GMT+3 -03:00 -03:00",
        "UTC-5:30 +05:30 +05:30",
        "<+03>-3 +03:00 +03:00",
        "CET-1CEST,M3.5.0,M10.5.0/3 +01:00 +02:00",
        "EST5EDT,M3.2.0,M11.1.0 -05:00 -04:00",
        "AEST-10AEDT,M10.1.0,M4.1.0/3 +11:00 +10:00"
      })
  void zoneOfPosixCountsWestwards(String tz, String january, String july) {
    var rules = PosixZone.parse(tz, 2026).orElseThrow().getRules();
    assertThat(rules.getOffset(Instant.parse("2026-01-15T00:00:00Z"))).hasToString(january);
    assertThat(rules.getOffset(Instant.parse("2026-07-15T00:00:00Z"))).hasToString(july);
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
    "2026-03-29T02:30, does not exist",
    "2026-07-01 14:01 CST, does not name one time zone",
    "Mon Jul 1 14:01:00 UTC 2026, wrong weekday",
    "@1782914462000, in the future"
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
        "+5m",
        "-5m ago",
        "1 month ago",
        "01/02/2026 14:01",
        "2026-07-01 14",
        "2026-07-01 1401",
        "2026-07-01 14:01 14:02",
        "2026-07-01 14:01 2025",
        "2026-07-01 13:01 PM",
        "Mon 14:01",
        "14:01 tomorrow",
        "24:30",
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
