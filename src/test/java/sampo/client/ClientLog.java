package sampo.client;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;

/// The lines that all clients of this JVM log, each with its level before it.
public final class ClientLog extends AppenderBase<ILoggingEvent> implements AutoCloseable {

  private final Logger logger = (Logger) LoggerFactory.getLogger("sampo.client");
  private final List<String> lines = new CopyOnWriteArrayList<>();

  public ClientLog() {
    start();
    logger.addAppender(this);
  }

  @Override
  protected void append(ILoggingEvent event) {
    lines.add(event.getLevel() + " " + event.getFormattedMessage());
  }

  /// The lines with a text that only one test uses, such as the name of a lock.
  List<String> with(String text) {
    return lines.stream().filter(line -> line.contains(text)).toList();
  }

  /// As [#with], when there is one.
  public List<String> await(String text) {
    RecipeRules.await(() -> !with(text).isEmpty());
    return with(text);
  }

  @Override
  public void close() {
    logger.detachAppender(this);
  }
}
