package sampo.history;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;

/// Prints times so that [Moment#parse] accepts them.
public final class Times {

  private Times() {}

  /// RFC 3339 with the offset of `zone`, to a second.
  public static String format(Instant time, ZoneId zone) {
    return DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(
        time.truncatedTo(ChronoUnit.SECONDS).atZone(zone));
  }

  /// RFC 3339 in the time zone of this process.
  public static String format(Instant time) {
    return format(time, ZoneId.systemDefault());
  }
}
