package sampo.api.grpc;

import java.util.List;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/// Sends the logs of gRPC, and of the libraries that it uses, to SLF4J, so that the log settings of
/// the member apply to them. They would print to stderr, with a stack trace for each client that
/// disconnects or sends too much.
///
/// An error is one line; its stack trace is logged at level DEBUG.
public final class GrpcLog extends Handler {

  private static final org.slf4j.Logger LOGGER = LoggerFactory.getLogger(GrpcLog.class);

  /// The parents of all loggers of these libraries. They are held here because java.util.logging
  /// forgets the settings of a logger that is not referenced.
  private static final List<Logger> LIBRARIES =
      Stream.of("io.grpc", "com.google.common", "com.github.benmanes.caffeine")
          .map(Logger::getLogger)
          .toList();

  private final SimpleFormatter formatter = new SimpleFormatter();

  private GrpcLog() {}

  /// Takes over the logs of the whole JVM, and so is only for a process that has nothing but
  /// members. Further calls have no effect.
  public static synchronized void install() {
    for (var library : LIBRARIES) {
      if (Stream.of(library.getHandlers()).anyMatch(GrpcLog.class::isInstance)) {
        return;
      }
      library.addHandler(new GrpcLog());
      library.setUseParentHandlers(false);
      // The warnings are about single connections.
      library.setLevel(LOGGER.isDebugEnabled() ? Level.WARNING : Level.SEVERE);
    }
  }

  @Override
  public void publish(LogRecord line) {
    var cause = line.getThrown();
    var text = formatter.formatMessage(line);
    if (line.getLevel().intValue() >= Level.SEVERE.intValue()) {
      LOGGER.warn("gRPC: {}{}", text, cause == null ? "" : ": " + cause);
    }
    LOGGER.debug("gRPC: {}", text, cause);
  }

  @Override
  public void flush() {}

  @Override
  public void close() {}
}
