package sampo.history;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.regex.Pattern;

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

  /// Parses one of the [#FORMS]. A date and time without an offset is local too.
  ///
  /// @param now the present, in the user's time zone
  /// @throws IllegalArgumentException if the text is not understood, is ambiguous or names the
  ///   future; the message is for the user
  static Moment parse(String text, ZonedDateTime now) {
    try {
      if (text.matches("[1-9]\\d*")) {
        return new Revision(Long.parseLong(text));
      }
      if (text.matches("(?=.)(\\d+d)?(\\d+h)?(\\d+m)?(\\d+s)?")) {
        return new Ago(age(text));
      }
      Instant time = instant(text, now);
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

  private static Duration age(String text) {
    Duration age = Duration.ZERO;
    for (var term = Pattern.compile("(\\d+)(.)").matcher(text); term.find(); ) {
      var unit =
          switch (term.group(2)) {
            case "d" -> ChronoUnit.DAYS;
            case "h" -> ChronoUnit.HOURS;
            case "m" -> ChronoUnit.MINUTES;
            default -> ChronoUnit.SECONDS;
          };
      age = age.plus(Integer.parseInt(term.group(1)), unit);
    }
    return age;
  }

  private static Instant instant(String text, ZonedDateTime now) {
    String iso = text.toUpperCase(Locale.ROOT).replaceFirst("^(\\d{4}-\\d\\d-\\d\\d) ", "$1T");
    if (iso.matches("\\d{4}-.*T.*(Z|[+-]\\d\\d:\\d\\d)")) {
      return OffsetDateTime.parse(iso).toInstant();
    }
    LocalDateTime local =
        iso.matches("\\d{4}-.*")
            ? LocalDateTime.parse(iso)
            : LocalTime.parse(iso.replaceFirst("^\\d:", "0$0")).atDate(now.toLocalDate());
    var offsets = now.getZone().getRules().getValidOffsets(local);
    if (offsets.isEmpty()) {
      throw new IllegalArgumentException(
          "%s does not exist in %s, whose clocks were set forward: give a time with its offset"
              .formatted(text, now.getZone()));
    }
    if (offsets.size() > 1) {
      throw new IllegalArgumentException(
          "%s is ambiguous in %s, whose clocks were set back: give %s or %s"
              .formatted(
                  text,
                  now.getZone(),
                  Times.format(local.toInstant(offsets.getFirst()), offsets.getFirst()),
                  Times.format(local.toInstant(offsets.getLast()), offsets.getLast())));
    }
    return local.toInstant(offsets.getFirst());
  }
}
