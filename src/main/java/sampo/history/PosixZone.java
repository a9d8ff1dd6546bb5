package sampo.history;

import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.TemporalAdjusters;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads a `TZ` in the form of POSIX, such as `GMT+3` or `CET-1CEST,M3.5.0,M10.5.0/3`. Its offsets
/// count westwards. The JDK inverts the sign of the first example, and ignores the rules of the
/// second.
final class PosixZone {

  private static final String NAME = "(?:[A-Za-z]{3,}|<[\\w+-]+>)";
  private static final String TIME = "([+-]?\\d{1,3}(?::\\d\\d){0,2})";
  private static final String RULE = ",M(\\d\\d?)\\.([1-5])\\.([0-6])(?:/" + TIME + ")?";
  private static final Pattern FORM =
      Pattern.compile(":?" + NAME + TIME + "(?:" + NAME + TIME + "?" + RULE + RULE + ")?");

  private PosixZone() {}

  /// Empty if `tz` has another form. A [ZoneId] cannot have rules of its own, so a region with the
  /// same two transitions in `year` stands for rules; the result is also empty if there is none.
  static Optional<ZoneId> parse(String tz, int year) {
    Matcher form = FORM.matcher(tz);
    if (!form.matches()) {
      return Optional.empty();
    }
    try {
      var standard = ZoneOffset.ofTotalSeconds(-seconds(form.group(1), 0));
      if (form.group(3) == null) {
        return Optional.of(standard);
      }
      var summer =
          ZoneOffset.ofTotalSeconds(-seconds(form.group(2), -standard.getTotalSeconds() - 3600));
      Instant begin = transition(form, 3, year, standard);
      Instant end = transition(form, 7, year, summer);
      return ZoneId.getAvailableZoneIds().stream()
          .sorted()
          .map(ZoneId::of)
          .filter(zone -> changes(zone, begin, standard, summer))
          .filter(zone -> changes(zone, end, summer, standard))
          .findFirst();
    } catch (DateTimeException outOfRange) {
      return Optional.empty();
    }
  }

  /// @param group the first of the four groups of a [#RULE]
  private static Instant transition(Matcher form, int group, int year, ZoneOffset before) {
    int week = Integer.parseInt(form.group(group + 1));
    var weekday = DayOfWeek.SUNDAY.plus(Integer.parseInt(form.group(group + 2)));
    return LocalDate.of(year, Integer.parseInt(form.group(group)), 1)
        .with(TemporalAdjusters.dayOfWeekInMonth(week == 5 ? -1 : week, weekday))
        .atStartOfDay()
        .plusSeconds(seconds(form.group(group + 3), 7200))
        .toInstant(before);
  }

  private static boolean changes(ZoneId zone, Instant at, ZoneOffset before, ZoneOffset after) {
    var rules = zone.getRules();
    return rules.getOffset(at.minusSeconds(1)).equals(before) && rules.getOffset(at).equals(after);
  }

  private static int seconds(@Nullable String time, int otherwise) {
    if (time == null) {
      return otherwise;
    }
    int seconds = 0;
    int unit = 3600;
    for (String field : time.split(":", -1)) {
      seconds += Math.abs(Integer.parseInt(field)) * unit;
      unit /= 60;
    }
    return time.startsWith("-") ? -seconds : seconds;
  }
}
