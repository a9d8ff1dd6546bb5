package sampo.api;

import static java.util.Objects.requireNonNull;

import com.sun.management.UnixOperatingSystemMXBean;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.lang.management.ManagementFactory;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.memory.ClientMemory;
import sampo.monitoring.metrics.Metrics;
import sampo.monitoring.metrics.RateLimit;
import sampo.tls.HandshakeFailure;
import sampo.tls.LiveTls;
import sampo.util.time.Time;

/// Bounds the number of connections at several ports together. Each connection takes some memory
/// and a file descriptor. The journal and the store need file descriptors too: a member that gets
/// none must stop.
///
/// Thread-safe.
public final class ConnectionLimit {

  /// The result for a new connection.
  public enum Admission {
    /// The connection is served.
    SERVED,
    /// The connection gets an error and is closed.
    REFUSED,
    /// The connection is closed at once, because too many others are being refused.
    DROPPED,
    /// The connection is above the limit, and [ConnectionLimit#allows] decides about each request.
    RESERVED;

    /// Whether the requests of the connection are read.
    public boolean isAccepted() {
      return this == SERVED || this == RESERVED;
    }
  }

  /// Learns of each successful TLS handshake, on the event loop of its connection.
  @FunctionalInterface
  public interface Handshakes {
    void succeeded(Channel connection, LiveTls tls, SSLSession session);
  }

  /// The header of a refusal by a member that waits for authentication. It has the reason, without
  /// a subject.
  public static final String WAITS_HEADER = "Sampo-Waits";

  private static final String WAITS =
      "serves no client until it has enabled authentication with its root password. That needs a"
          + " quorum; if it lasts, its log says why";

  /// The number of connections above the limit that may be open at the same time to be refused.
  private static final int REFUSALS = 64;

  private static final Logger LOGGER = LoggerFactory.getLogger(ConnectionLimit.class);
  private static final AttributeKey<Admission> ADMISSION =
      AttributeKey.valueOf(ConnectionLimit.class, "admission");

  private final int max;
  private final ClientMemory memory;
  private volatile BooleanSupplier servesClients = () -> true;
  private volatile @Nullable ConnectionReserve reserve;
  private volatile Handshakes handshakes = (_, _, _) -> {};
  private final AtomicInteger served = new AtomicInteger();
  private final AtomicInteger refused = new AtomicInteger();
  private final RateLimit linesAboutLimit = new RateLimit(System::nanoTime);
  private final RateLimit linesAboutTls = new RateLimit(System::nanoTime);

  /// A limit for connections whose memory does not count.
  ///
  /// @param max the number of connections that are served at the same time
  public ConnectionLimit(int max) {
    this(max, ClientMemory.unlimited());
  }

  /// @param max the number of connections that are served at the same time
  /// @param memory the memory of clients
  public ConnectionLimit(int max, ClientMemory memory) {
    if (max < 1) {
      throw new IllegalArgumentException("a limit of " + max + " connections");
    }
    this.max = max;
    this.memory = memory;
  }

  /// A limit that leaves file descriptors for the files of this process.
  ///
  /// @param wanted the limit if there are enough file descriptors
  /// @param ownFiles the file descriptors that the process needs for itself
  /// @param memory the memory of clients
  public static ConnectionLimit leaving(int wanted, int ownFiles, ClientMemory memory) {
    var system = ManagementFactory.getOperatingSystemMXBean();
    return system instanceof UnixOperatingSystemMXBean unix
        ? new ConnectionLimit(leaving(wanted, ownFiles, unix.getMaxFileDescriptorCount()), memory)
        : new ConnectionLimit(wanted, memory);
  }

  /// Returns the number of connections for a process that may open `files` files. Clients get a
  /// quarter of them at least, since a store can work with fewer open files.
  static int leaving(int wanted, int ownFiles, long files) {
    return (int) Math.min(wanted, Math.max(1, Math.max(files - ownFiles, files / 4)));
  }

  /// Rejects all connections while a member with a root password waits for authentication.
  public ConnectionLimit onlyIf(BooleanSupplier servesClients) {
    this.servesClients = servesClients;
    return this;
  }

  /// Accepts some connections above the limit, for the requests of [EssentialPaths].
  public ConnectionLimit withReserve(Time time) {
    this.reserve = new ConnectionReserve(time);
    return this;
  }

  /// Sets the receiver of [#handshakeSucceeded].
  public ConnectionLimit telling(Handshakes listener) {
    this.handshakes = listener;
    return this;
  }

  /// Adds the number of connections and their limit to `metrics`.
  public void register(Metrics metrics) {
    metrics.gauge("sampo_client_connections", "Connections at the client ports.", served::get);
    metrics.gauge(
        "sampo_client_connections_limit",
        "Connections that the client ports serve if there is memory for them.",
        () -> max);
  }

  /// Counts a connection until it is closed. Further calls for it return its current state.
  public Admission admit(Channel connection) {
    var attribute = connection.attr(ADMISSION);
    var earlier = attribute.get();
    if (earlier != null) {
      return earlier;
    }
    var admission = begin(connection);
    attribute.set(admission);
    connection.closeFuture().addListener(_ -> end(connection));
    if (admission != Admission.SERVED && servesClients.getAsBoolean()) {
      log();
    }
    return admission;
  }

  private Admission begin(Channel connection) {
    if (takePlace()) {
      return Admission.SERVED;
    }
    if (reserve != null && servesClients.getAsBoolean()) {
      reserve.add(connection);
      return Admission.RESERVED;
    }
    return refused.incrementAndGet() <= REFUSALS ? Admission.REFUSED : Admission.DROPPED;
  }

  private boolean takePlace() {
    boolean enough = memory.takeConnection();
    if (served.incrementAndGet() <= max && enough && servesClients.getAsBoolean()) {
      return true;
    }
    giveBackPlace();
    return false;
  }

  private void giveBackPlace() {
    served.decrementAndGet();
    memory.giveBackConnection();
  }

  private void end(Channel connection) {
    switch (admit(connection)) {
      case SERVED -> giveBackPlace();
      case RESERVED -> requireNonNull(reserve).remove(connection);
      case REFUSED, DROPPED -> refused.decrementAndGet();
    }
  }

  /// Whether a request of an accepted connection is served. A connection leaves the reserve if
  /// there is room by now. To be called on its event loop.
  public boolean allows(Channel connection, @Nullable CharSequence path) {
    if (reserve == null || admit(connection) == Admission.SERVED) {
      return true;
    }
    if (connection.isOpen() && takePlace()) {
      reserve.remove(connection);
      connection.attr(ADMISSION).set(Admission.SERVED);
      return true;
    }
    boolean isEssential = EssentialPaths.contains(path);
    if (isEssential) {
      reserve.noteUse(connection);
    }
    return isEssential;
  }

  /// Whether a connection gets a TLS handshake. If so, the memory of TLS counts until it is closed.
  public boolean admitTls(Channel connection) {
    boolean admitted =
        switch (admit(connection)) {
          case SERVED -> true;
          case RESERVED -> requireNonNull(reserve).allowsHandshake();
          case REFUSED, DROPPED -> false;
        };
    if (admitted) {
      var _ = memory.takeLasting(ClientMemory.TLS_BYTES);
      connection.closeFuture().addListener(_ -> memory.giveBackLasting(ClientMemory.TLS_BYTES));
    }
    return admitted;
  }

  /// Whether a connection that is refused gets a TLS handshake, to learn that the member is not
  /// ready. A client would otherwise take the port for one of another protocol.
  public boolean explainsWithinTls(Channel connection) {
    return admit(connection) == Admission.REFUSED && !servesClients.getAsBoolean();
  }

  /// The reason of a refusal, for the client.
  public String reason() {
    if (!servesClients.getAsBoolean()) {
      return "this member serves no client until it has enabled authentication; retry";
    }
    return ("this member has no room for more than %d connections;"
            + " close some, or use another member")
        .formatted(served.get());
  }

  /// A refusal in HTTP/1.1.
  public ByteBuf httpRefusal() {
    var text =
        "HTTP/1.1 503 Service Unavailable\r\n"
            + "Content-Type: text/plain; charset=utf-8\r\n"
            + (servesClients.getAsBoolean() ? "" : WAITS_HEADER + ": " + WAITS + "\r\n")
            + "Connection: close\r\n\r\n"
            + reason()
            + "\n";
    return Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII);
  }

  /// Notes a connection whose TLS handshake is complete.
  public void handshakeSucceeded(Channel connection, LiveTls tls, SSLSession session) {
    handshakes.succeeded(connection, tls, session);
  }

  /// Logs a connection whose TLS handshake has failed, unless the client has only gone away. The
  /// first words are those of etcd.
  public void handshakeFailed(SocketAddress client, Throwable cause) {
    if (!HandshakeFailure.isBrokenConnection(cause) && linesAboutTls.allows()) {
      String why = cause.getMessage();
      LOGGER.warn(
          "rejected connection on client endpoint of {}: {}",
          client,
          why == null ? cause.getClass().getSimpleName() : why);
    }
  }

  private void log() {
    if (linesAboutLimit.allows()) {
      LOGGER.warn(
          "refusing connections: {} are open, the most that sampo.limits.max-connections, the limit"
              + " of open files (ulimit -n) and the heap (SAMPO_HEAP) allow",
          served.get());
    }
  }
}
