package sampo.cli.process;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.FileAppender;
import ch.qos.logback.core.recovery.RecoveryListener;
import ch.qos.logback.core.recovery.ResilientFileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.atomic.AtomicBoolean;
import sampo.storage.IoFailure;

/// A file of `--log-outputs`. If it cannot be opened or written, stderr gets the reason and its
/// lines. Logback alone would drop both, and a member does not stop for the sake of its log.
final class LogFile extends FileAppender<ILoggingEvent> implements RecoveryListener {

  private final Logger logger;
  private final Appender<ILoggingEvent> stderr;
  private final boolean stderrHasAllLines;
  private final AtomicBoolean hasReported = new AtomicBoolean();
  private volatile boolean isFailing;

  /// @param logger names the origin of the line with the reason
  /// @param stderrHasAllLines whether stderr is an output anyway
  LogFile(Logger logger, Appender<ILoggingEvent> stderr, boolean stderrHasAllLines) {
    this.logger = logger;
    this.stderr = stderr;
    this.stderrHasAllLines = stderrHasAllLines;
  }

  @Override
  public void openFile(String name) {
    try {
      super.openFile(name);
      ((ResilientFileOutputStream) getOutputStream()).addRecoveryListener(this);
    } catch (IOException unusable) {
      setOutputStream(OutputStream.nullOutputStream());
      fail(
          unusable,
          "cannot be opened, so the log goes to stderr. Name a file that the member's user may"
              + " write (under systemd, one in a LogsDirectory= of the unit), and restart it");
    }
  }

  @Override
  public void newFailure(IOException failure) {
    fail(failure, "cannot be written, so the log goes to stderr whenever that fails");
  }

  @Override
  public void recoveryOccured() {
    isFailing = false;
  }

  private void fail(IOException failure, String effect) {
    isFailing = true;
    if (!hasReported.getAndSet(true)) {
      var text = "--log-outputs: %s %s: %s".formatted(getFile(), effect, IoFailure.text(failure));
      stderr.doAppend(new LoggingEvent(Logger.FQCN, logger, Level.ERROR, text, null, null));
    }
  }

  /// Logback also drops the line at which it opens the file again.
  @Override
  protected void subAppend(ILoggingEvent event) {
    boolean wasFailing = isFailing;
    super.subAppend(event);
    if ((wasFailing || isFailing) && !stderrHasAllLines) {
      stderr.doAppend(event);
    }
  }
}
