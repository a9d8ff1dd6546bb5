package sampo.monitoring.audit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.util.threads.Worker;
import sampo.util.time.Time;

/// The audit log of a member. Clients never wait for it: if its disk is full or too slow, lines are
/// lost, and counted. Thread-safe.
public final class AuditLog implements AutoCloseable {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.audit");
  private static final Duration PAUSE = Duration.ofMillis(100);

  /// The most characters that wait for the disk.
  private static final long MAX_WAITING = 8 << 20;

  private final AuditSettings settings;
  private final String member;
  private final @Nullable AuditFile file;
  private final @Nullable Worker worker;
  private final Object writing = new Object();
  private Deque<String> waiting = new ArrayDeque<>();
  private long waitingSize;
  private long recorded;
  private long lost;
  private boolean failing;

  private AuditLog(AuditSettings settings, String member, @Nullable AuditFile file) {
    this.settings = settings;
    this.member = member;
    this.file = file;
    this.worker = file == null ? null : Worker.start("audit-log", Time.SYSTEM);
    if (worker != null) {
      var _ = worker.every("the audit log", PAUSE, this::write);
    }
  }

  /// Records nothing.
  public static AuditLog off() {
    return new AuditLog(AuditSettings.OFF, "", null);
  }

  /// Opens the audit log, if the settings name a file.
  ///
  /// @param member the name of the member
  /// @throws UncheckedIOException if the file cannot be written
  public static AuditLog open(AuditSettings settings, String member) {
    try {
      var path = settings.file();
      var file = path == null ? null : new AuditFile(path, settings.maxBytes(), settings.files());
      return new AuditLog(settings, member, file);
    } catch (IOException unusable) {
      throw new UncheckedIOException(unusable);
    }
  }

  /// Whether there is an audit log.
  public boolean isOn() {
    return file != null;
  }

  /// Begins to record a request; null if it is not to be recorded.
  ///
  /// @param kind the name of its gRPC method
  /// @param user empty if it has proved no name
  public @Nullable AuditEntry begin(
      String kind, AuditedRequest request, String user, String client) {
    return file != null && settings.includes(user, request)
        ? new AuditEntry(this, user, client, kind, request)
        : null;
  }

  /// The name of the member.
  String member() {
    return member;
  }

  synchronized void add(String line) {
    if (waitingSize > MAX_WAITING) {
      lost++;
      return;
    }
    waiting.add(line);
    waitingSize += line.length();
  }

  private synchronized Deque<String> take() {
    var taken = waiting;
    waiting = new ArrayDeque<>();
    waitingSize = 0;
    return taken;
  }

  private void write() {
    synchronized (writing) {
      var lines = take();
      if (file == null || lines.isEmpty()) {
        return;
      }
      try {
        file.write(String.join("", lines).getBytes(StandardCharsets.UTF_8));
        count(lines.size(), 0);
        if (failing) {
          LOGGER.info(
              "the audit log {} is written again; {} lines were lost", settings.file(), lost());
        }
        failing = false;
      } catch (IOException failed) {
        count(0, lines.size());
        if (!failing) {
          LOGGER.error(
              "the audit log {} cannot be written, so its lines are lost. Clients are still served."
                  + " {}",
              settings.file(),
              failed.toString());
        }
        failing = true;
      }
    }
  }

  private synchronized void count(int more, int less) {
    recorded += more;
    lost += less;
  }

  /// The lines written since the start.
  public synchronized long recorded() {
    return recorded;
  }

  /// The lines that are lost because the disk was full or too slow.
  public synchronized long lost() {
    return lost;
  }

  /// Writes the lines that wait.
  @Override
  public void close() {
    if (file == null || worker == null) {
      return;
    }
    worker.close();
    write();
  }
}
