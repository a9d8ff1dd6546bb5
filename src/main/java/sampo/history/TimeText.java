package sampo.history;

import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.MonthDay;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads one time as `date`, logs and databases print it. They have the same components in many
/// orders, so each component is cut out of the text, and nothing may remain. A date with the day
/// and the month as numbers before the year is rejected, because countries differ in their order.
final class TimeText {

  private static final String MONTH =
      "(?<month>(?:jan|feb|ma[ry]|apr|ju[nl]|aug|sep|oct|nov|dec)[a-z]*)";
  private static final String DAY = "(?<day>\\d\\d?)";
  private static final String OFFSET = "([+-])(\\d\\d?)(?::?(\\d\\d))?";

  /// The abbreviations that mean one offset, in hours. Others count only in their own time zone.
  private static final Map<Integer, List<String>> ABBREVIATIONS =
      Map.ofEntries(
          Map.entry(-8, List.of("PST")),
          Map.entry(-7, List.of("PDT", "MST")),
          Map.entry(-6, List.of("MDT")),
          Map.entry(-5, List.of("EST")),
          Map.entry(-4, List.of("EDT")),
          Map.entry(0, List.of("Z", "UTC", "GMT", "WET")),
          Map.entry(1, List.of("CET", "WEST")),
          Map.entry(2, List.of("CEST", "EET")),
          Map.entry(3, List.of("EEST", "MSK")),
          Map.entry(9, List.of("JST", "KST")),
          Map.entry(10, List.of("AEST")),
          Map.entry(11, List.of("AEDT")));

  private final String text;
  private final ZonedDateTime now;

  /// The text without the components that are read.
  private String rest;

  private TimeText(String text, ZonedDateTime now) {
    this.text = text;
    this.now = now;
    this.rest =
        text.replaceFirst(
                "(?i)^(\\d{4})(\\d\\d)(\\d\\d)T(\\d\\d)(\\d\\d)(\\d\\d)", "$1-$2-$3T$4:$5:$6")
            .replaceFirst("^[IWEF](\\d\\d)(\\d\\d) ", "--$1-$2 ");
  }

  /// @param now supplies the zone, the day and the year if the text has none
  /// @throws DateTimeException if the text is no time
  /// @throws IllegalArgumentException if it is not exactly one instant; the message is for the user
  static Instant parse(String text, ZonedDateTime now) {
    return new TimeText(text, now).instant();
  }

  private Instant instant() {
    Matcher weekday = cut("^((?:mon|tue|wed|thu|fri|sat|sun)[a-z]*)");
    Matcher date = cutDate();
    LocalTime time = cutTime();
    Matcher year = date == null ? null : cut("(?<![\\w+:-])(\\d{4})(?!\\w)");
    Matcher offset = cut("(?:utc|gmt)?" + OFFSET + "(?: \\([a-z ]+\\)| [a-z]{3,5}| [+-]\\d+)?");
    Matcher name = offset == null ? cut("[a-z][\\w/+-]*") : null;
    if (!rest.matches("[ ,]*") || (date == null && (time == null || weekday != null))) {
      throw new DateTimeException(text);
    }
    LocalTime clock = time == null ? LocalTime.MIDNIGHT : time;
    ZoneId zone = offset == null ? now.getZone() : offset(offset);
    if (name != null) {
      zone = zone(name.group(), date(date, year, zone).atTime(clock));
    }
    LocalDate day = date(date, year, zone);
    if (weekday != null && named(DayOfWeek.values(), weekday.group()) != day.getDayOfWeek()) {
      throw new IllegalArgumentException("%s has the wrong weekday for %s".formatted(text, day));
    }
    return in(zone, day.atTime(clock));
  }

  private @Nullable Matcher cut(String regex) {
    Matcher found = Pattern.compile(regex, Pattern.CASE_INSENSITIVE).matcher(rest);
    if (!found.find()) {
      return null;
    }
    rest = rest.substring(0, found.start()) + " " + rest.substring(found.end());
    return found;
  }

  private @Nullable Matcher cutDate() {
    for (String form :
        List.of(
            "(?:(?<year>\\d{4})|^-)[-/](?<month>\\d\\d?)[-/]" + DAY + "(?:t|\\b)",
            "(?<![\\w:.+-])" + DAY + "[ /-]" + MONTH + "(?:[/-](?<year>\\d{4}):?)?",
            "\\b" + MONTH + " " + DAY + "(?![\\w:])(?: (?<year>\\d{4})\\b)?")) {
      Matcher date = cut(form);
      if (date != null) {
        return date;
      }
    }
    return null;
  }

  private @Nullable LocalTime cutTime() {
    Matcher time =
        cut("(?<![\\d:+-])(\\d\\d?):(\\d\\d)(?::(\\d\\d)(?:[.,](\\d{1,9}))?)?(?: ?([ap])m\\b)?");
    if (time == null) {
      return null;
    }
    int hour = number(time.group(1));
    if (time.group(5) != null) {
      if (hour < 1 || hour > 12) {
        throw new DateTimeException(text);
      }
      hour = hour % 12 + (time.group(5).equalsIgnoreCase("p") ? 12 : 0);
    }
    int nanos = time.group(4) == null ? 0 : number((time.group(4) + "00000000").substring(0, 9));
    return LocalTime.of(hour, number(time.group(2)), number(time.group(3)), nanos);
  }

  /// Without a date it is today, and without a year the last day with that date.
  private LocalDate date(@Nullable Matcher date, @Nullable Matcher year, ZoneId zone) {
    LocalDate today = now.withZoneSameInstant(zone).toLocalDate();
    if (date == null) {
      return today;
    }
    String name = date.group("month");
    Month month = name.matches("\\d+") ? Month.of(number(name)) : named(Month.values(), name);
    int day = number(date.group("day"));
    if (year != null && date.group("year") != null) {
      throw new DateTimeException(text);
    }
    String given = year == null ? date.group("year") : year.group();
    int recent = today.getYear() - (MonthDay.of(month, day).isAfter(MonthDay.from(today)) ? 1 : 0);
    return LocalDate.of(given == null ? recent : number(given), month, day);
  }

  private static ZoneOffset offset(Matcher offset) {
    int sign = offset.group(1).equals("-") ? -1 : 1;
    return ZoneOffset.ofHoursMinutes(
        sign * number(offset.group(2)), sign * number(offset.group(3)));
  }

  private ZoneId zone(String name, LocalDateTime local) {
    if (name.contains("/")) {
      return ZoneId.of(name);
    }
    var abbreviation = DateTimeFormatter.ofPattern("z", Locale.US);
    for (ZoneOffset own : now.getZone().getRules().getValidOffsets(local)) {
      if (abbreviation.format(ZonedDateTime.ofLocal(local, now.getZone(), own)).equals(name)) {
        return own;
      }
    }
    for (var known : ABBREVIATIONS.entrySet()) {
      if (known.getValue().contains(name.toUpperCase(Locale.ROOT))) {
        return ZoneOffset.ofHours(known.getKey());
      }
    }
    if (!name.matches("[A-Z]{3,5}")) {
      throw new DateTimeException(text);
    }
    throw new IllegalArgumentException(
        "%s in \"%s\" does not name one time zone: give its offset, such as +01:00"
            .formatted(name, text));
  }

  private Instant in(ZoneId zone, LocalDateTime local) {
    var offsets = zone.getRules().getValidOffsets(local);
    if (offsets.isEmpty()) {
      throw new IllegalArgumentException(
          "%s does not exist in %s, whose clocks were set forward: give a time with its offset"
              .formatted(text, zone));
    }
    if (offsets.size() > 1) {
      throw new IllegalArgumentException(
          "%s is ambiguous in %s, whose clocks were set back: give %s or %s"
              .formatted(
                  text,
                  zone,
                  Times.format(local.toInstant(offsets.getFirst()), offsets.getFirst()),
                  Times.format(local.toInstant(offsets.getLast()), offsets.getLast())));
    }
    return local.toInstant(offsets.getFirst());
  }

  /// The month or the weekday whose English name begins with `prefix`.
  private <E extends Enum<E>> E named(E[] values, String prefix) {
    return Arrays.stream(values)
        .filter(each -> each.name().startsWith(prefix.toUpperCase(Locale.ROOT)))
        .findAny()
        .orElseThrow(() -> new DateTimeException(text));
  }

  private static int number(@Nullable String digits) {
    return digits == null ? 0 : Integer.parseInt(digits);
  }
}
