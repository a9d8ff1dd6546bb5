package sampo.cli.process;

import ch.qos.logback.classic.AsyncAppender;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.joran.spi.ConsoleTarget;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.LoggerFactory;
import sampo.config.LogSettings;

/// The log of the program, which is written by logback. etcd's log flags change it.
public final class Logging {

  /// The system property of logback that names a configuration file.
  private static final String FILE = "logback.configurationFile";

  /// The system property or environment variable that sets the level of Sampo's own packages.
  private static final String LEVEL = "SAMPO_LOG";

  /// A message is cut after 10,000 characters, because some contain text of other processes.
  private static final String PATTERN =
      "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX, UTC} %-5level %logger{24} - %.-10000msg%n";

  /// The number of lines that wait for an output which does not take them. Further ones are lost.
  private static final int MAX_WAITING = 10_000;

  /// Netty wants a hardware address only for the ids of channels, and does well without one.
  static final String HARDWARE_ADDRESS = "io.netty.util.internal.MacAddressUtil";

  /// The format of a line if no flag sets it.
  private static final AtomicReference<LogSettings.Format> USUAL =
      new AtomicReference<>(LogSettings.Format.CONSOLE);

  private Logging() {}

  /// Configures the log: stderr has one line for each event. As text, the stack trace of an
  /// exception follows it. Libraries log at WARN. A configuration file that the user has given
  /// takes the place of all this.
  ///
  /// @param format the format of a line, unless a flag sets another one
  ///
  ///   There is no such file in the jar, because to read it takes a tenth of a second, and because
  ///   logback would also use it in applications that embed a member.
  public static void start(LogSettings.Format format) {
    USUAL.set(format);
    if (System.getProperty(FILE) == null
        && LoggerFactory.getILoggerFactory() instanceof LoggerContext logs) {
      logs.reset();
      replaceAppenders(logs, new LogSettings(null, null, List.of()));
      logs.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.WARN);
      logs.getLogger(HARDWARE_ADDRESS).setLevel(Level.ERROR);
      var given = System.getProperty(LEVEL, System.getenv(LEVEL));
      for (String own : List.of("sampo", "actors")) {
        logs.getLogger(own).setLevel(Level.toLevel(given, Level.INFO));
      }
    }
  }

  /// Whether each line of the log is a JSON object by default.
  public static boolean isUsuallyJson() {
    return USUAL.get() == LogSettings.Format.JSON;
  }

  /// Applies the flags that were given.
  public static void configure(LogSettings settings) {
    if (settings.isSilent() || !(LoggerFactory.getILoggerFactory() instanceof LoggerContext logs)) {
      return;
    }
    var level = settings.level();
    if (level != null) {
      setLevel(logs, Level.toLevel(level.name()));
    }
    if (settings.format() != null || !settings.outputs().isEmpty()) {
      replaceAppenders(logs, settings);
    }
  }

  /// Writes the lines on threads of their own from now on, so that a member does not wait for its
  /// outputs: a file on a disk that stalls would hold up heartbeats. [#flush] writes the last
  /// lines.
  public static void writeInBackground() {
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext logs) {
      var root = logs.getLogger(Logger.ROOT_LOGGER_NAME);
      var outputs = new ArrayList<Appender<ILoggingEvent>>();
      root.iteratorForAppenders().forEachRemaining(outputs::add);
      for (var output : outputs) {
        var background = new AsyncAppender();
        background.setContext(logs);
        background.setName(output.getName());
        background.setQueueSize(MAX_WAITING);
        background.setDiscardingThreshold(0);
        background.setNeverBlock(true);
        background.setIncludeCallerData(hasCallers(output));
        background.addAppender(output);
        background.start();
        root.addAppender(background);
        root.detachAppender(output);
      }
    }
  }

  /// Whether an output names the line of code that has logged an event.
  private static boolean hasCallers(Appender<ILoggingEvent> output) {
    return output instanceof OutputStreamAppender<ILoggingEvent> stream
        && stream.getEncoder() instanceof EtcdLogEncoder;
  }

  /// Writes the lines that wait, before the process ends. Later lines are lost. Takes at most a
  /// second for each output, because its disk may stall.
  public static synchronized void flush() {
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext logs) {
      logs.getLogger(Logger.ROOT_LOGGER_NAME).detachAndStopAllAppenders();
    }
  }

  /// Sets the level of Sampo's own packages. These are the loggers that have a level in logback's
  /// configuration and no dot in their names. Names of libraries have dots.
  private static void setLevel(LoggerContext logs, Level level) {
    logs.getLoggerList().stream()
        .filter(logger -> logger.getLevel() != null)
        .filter(logger -> logger.getName().indexOf('.') < 0)
        .filter(logger -> !logger.getName().equals(Logger.ROOT_LOGGER_NAME))
        .forEach(logger -> logger.setLevel(level));
  }

  private static void replaceAppenders(LoggerContext logs, LogSettings settings) {
    var root = logs.getLogger(Logger.ROOT_LOGGER_NAME);
    root.detachAndStopAllAppenders();
    var outputs = settings.outputs().isEmpty() ? List.of("stderr") : settings.outputs();
    var format = Objects.requireNonNullElse(settings.format(), USUAL.get());
    boolean hasStderr =
        outputs.stream()
            .anyMatch(one -> LogSettings.STREAMS.contains(one) && !one.equals("stdout"));
    for (String output : outputs) {
      OutputStreamAppender<ILoggingEvent> appender;
      if (LogSettings.STREAMS.contains(output)) {
        appender =
            console(output.equals("stdout") ? ConsoleTarget.SystemOut : ConsoleTarget.SystemErr);
      } else {
        var stderr = started(console(ConsoleTarget.SystemErr), "stderr", logs, format);
        var file = new LogFile(logs.getLogger("sampo.node"), stderr, hasStderr);
        file.setFile(output);
        appender = file;
      }
      root.addAppender(started(appender, output, logs, format));
    }
  }

  private static Appender<ILoggingEvent> started(
      OutputStreamAppender<ILoggingEvent> appender,
      String name,
      LoggerContext logs,
      LogSettings.Format format) {
    appender.setContext(logs);
    appender.setName(name);
    appender.setEncoder(encoder(logs, format));
    appender.start();
    return appender;
  }

  private static ConsoleAppender<ILoggingEvent> console(ConsoleTarget target) {
    var console = new ConsoleAppender<ILoggingEvent>();
    console.setTarget(target.getName());
    return console;
  }

  private static Encoder<ILoggingEvent> encoder(LoggerContext logs, LogSettings.Format format) {
    var encoder =
        switch (format) {
          case JSON -> new EtcdLogEncoder();
          case CONSOLE -> {
            var text = new PatternLayoutEncoder();
            text.setPattern(PATTERN);
            yield text;
          }
        };
    encoder.setContext(logs);
    encoder.start();
    return encoder;
  }
}
