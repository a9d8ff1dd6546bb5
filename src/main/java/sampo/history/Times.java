package sampo.history;

import java.time.Instant;
import java.time.Year;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/// Prints times so that [Moment#parse] accepts them.
public final class Times {

  private static final ZoneId LOCAL_ZONE =
      Optional.ofNullable(System.getenv("TZ"))
          .flatMap(tz -> PosixZone.parse(tz, Year.now(ZoneOffset.UTC).getValue()))
          .orElseGet(ZoneId::systemDefault);

  private Times() {}

  /// The time zone of this process, as `date` understands it.
  public static ZoneId localZone() {
    return LOCAL_ZONE;
  }

  /// RFC 3339 with the offset of `zone`, to a second.
  public static String format(Instant time, ZoneId zone) {
    return DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(
        time.truncatedTo(ChronoUnit.SECONDS).atZone(zone));
  }

  /// RFC 3339 in the time zone of this process.
  public static String format(Instant time) {
    return format(time, LOCAL_ZONE);
  }
}
