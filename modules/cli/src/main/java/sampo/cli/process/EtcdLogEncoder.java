package sampo.cli.process;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.encoder.EncoderBase;
import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.slf4j.Marker;
import org.slf4j.MarkerFactory;
import org.slf4j.event.KeyValuePair;

/// Writes each event as one line of JSON with the fields of etcd's log, so that the programs which
/// read that can read Sampo's.
///
/// | field | value |
/// |---|---|
/// | `level` | `debug`, `info`, `warn`, `error`, or `fatal` for the reason why the process ends |
/// | `ts` | the time in UTC, with microseconds |
/// | `caller` | the last part of the package, the file and the line |
/// | `msg` | the message |
/// | `error`, `stacktrace` | the exception, if there is one |
///
/// Key-value pairs of an event are further fields.
public final class EtcdLogEncoder extends EncoderBase<ILoggingEvent> {

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSSSS'Z'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  /// A longer message is cut, because some contain text of other processes.
  private static final int MAX_LENGTH = 10_000;

  /// Marks the last event of a process that ends with a failure.
  public static final Marker FATAL = MarkerFactory.getMarker("FATAL");

  @Override
  public byte[] headerBytes() {
    return new byte[0];
  }

  @Override
  public byte[] encode(ILoggingEvent event) {
    var line = new StringWriter();
    try (var json = new JsonWriter(line)) {
      json.setHtmlSafe(false);
      json.beginObject();
      json.name("level").value(level(event));
      json.name("ts").value(TIME.format(event.getInstant()));
      json.name("caller").value(caller(event));
      json.name("msg").value(cut(String.valueOf(event.getFormattedMessage())));
      for (var pair :
          Objects.requireNonNullElse(event.getKeyValuePairs(), List.<KeyValuePair>of())) {
        json.name(pair.key);
        switch (pair.value) {
          case Number number -> json.value(number);
          case Boolean bool -> json.value(bool);
          case Collection<?> list -> {
            json.beginArray();
            for (Object one : list) {
              json.value(cut(String.valueOf(one)));
            }
            json.endArray();
          }
          case null, default -> json.value(cut(String.valueOf(pair.value)));
        }
      }
      var failure = event.getThrowableProxy();
      if (failure != null) {
        json.name("error").value(cut(failure.getClassName() + ": " + failure.getMessage()));
        json.name("stacktrace").value(ThrowableProxyUtil.asString(failure));
      }
      json.endObject();
    } catch (IOException inMemory) {
      throw new UncheckedIOException(inMemory);
    }
    return line.append('\n').toString().getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public byte[] footerBytes() {
    return new byte[0];
  }

  private static String level(ILoggingEvent event) {
    var markers = event.getMarkerList();
    if (markers != null && markers.contains(FATAL)) {
      return "fatal";
    }
    Level level = event.getLevel();
    return level.levelInt < Level.DEBUG_INT ? "debug" : level.toString().toLowerCase(Locale.ROOT);
  }

  private static String caller(ILoggingEvent event) {
    for (var frame : event.getCallerData()) {
      var name = frame.getClassName();
      // A list or a stream may have called the logger.
      if (!name.startsWith("java.")) {
        var parts = name.split("\\.", -1);
        var folder = parts.length > 1 ? parts[parts.length - 2] + "/" : "";
        return folder + frame.getFileName() + ":" + frame.getLineNumber();
      }
    }
    return event.getLoggerName();
  }

  private static String cut(String text) {
    return text.length() > MAX_LENGTH ? text.substring(0, MAX_LENGTH) : text;
  }
}
