package sampo.components;

import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The open parts of a member: threads, ports, files. They are closed in the reverse order of their
/// opening, also when the member fails halfway through its start.
public final class CloseStack implements AutoCloseable {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  private final Deque<AutoCloseable> parts = new ArrayDeque<>();

  /// Adds a part that has just been opened.
  public <T extends AutoCloseable> T add(T part) {
    parts.push(part);
    return part;
  }

  /// Closes all parts. A part that fails to close does not keep the others open.
  @Override
  @SuppressWarnings("CatchingUnchecked") // the other parts must be closed, whatever happens
  public void close() {
    while (!parts.isEmpty()) {
      try {
        parts.pop().close();
      } catch (Exception | Error failed) {
        LOGGER.warn("a part of the member could not be closed", failed);
      }
    }
  }
}
