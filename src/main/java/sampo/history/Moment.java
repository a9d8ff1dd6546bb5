package sampo.history;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.Optional;
import sampo.util.text.Durations;

/// A point in the history of a store, as a user names it.
public sealed interface Moment {

  /// The accepted forms, for help texts and errors.
  String FORMS =
      "a time (2026-03-01T14:01:00+01:00), a local time of today (14:01), an age (10m, 1h30m, 2d)"
          + " or a revision (423)";

  /// The state after this revision was applied.
  record Revision(long revision) implements Moment {}

  /// The state when the leader's clock showed this time.
  record At(Instant time) implements Moment {}

  /// The state this long before the present.
  record Ago(Duration age) implements Moment {}

  /// As [#parse(String, ZonedDateTime)], for the user of this process.
  static Moment parse(String text) {
    return parse(text, ZonedDateTime.now(Times.localZone()));
  }

  /// Parses one of the [#FORMS]. A bare number is always a revision. [TimeText] reads the times.
  ///
  /// @param now the present, in the user's time zone
  /// @throws IllegalArgumentException if the text is not understood, is ambiguous or names the
  ///   future; the message is for the user
  static Moment parse(String text, ZonedDateTime now) {
    // A pasted time can have the quotes or brackets of its log, and spaces of any kind.
    String bare =
        text.replaceAll("[\\h\\v]+", " ").strip().replaceFirst("^[\"'\\[](.*)[\"'\\]]$", "$1");
    try {
      if (bare.matches("[1-9]\\d*")) {
        return new Revision(Long.parseLong(bare));
      }
      Optional<Duration> age = age(bare);
      if (age.isPresent()) {
        return new Ago(age.get());
      }
      Instant time =
          bare.matches("@\\d+(\\.\\d+)?")
              ? Instant.ofEpochMilli(
                  new BigDecimal(bare.substring(1))
                      .movePointRight(3)
                      .toBigInteger()
                      .longValueExact())
              : TimeText.parse(bare, now);
      if (time.isAfter(now.toInstant().plusSeconds(1))) {
        throw new IllegalArgumentException(
            "%s is in the future: it is %s. For an earlier day, give the date too"
                .formatted(text, Times.format(now.toInstant(), now.getZone())));
      }
      return new At(time);
    } catch (DateTimeException | NumberFormatException | ArithmeticException malformed) {
      throw new IllegalArgumentException("\"%s\" is not %s".formatted(text, FORMS), malformed);
    }
  }

  /// Reads a duration, also as `-10m`, `10m ago` or `1 hour 30 minutes ago`.
  private static Optional<Duration> age(String text) {
    String units =
        text.replaceFirst("^-|(?i) ago$", "")
            .replaceAll("(?i) ?(?=(.))(?:sec(?:ond)?|min(?:ute)?|hour|day|week)s?\\b ?", "$1")
            .replaceAll("(?<=[a-z]) (?=\\d)", "");
    return units.matches("[\\d.].*[a-z]") ? Durations.tryParse(units) : Optional.empty();
  }
}
