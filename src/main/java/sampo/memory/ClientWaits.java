package sampo.memory;

import io.netty.channel.Channel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The calls of one connection that wait for their client: until it has sent a request, or has read
/// an answer. A call takes memory until then, so a connection ends whose client takes too long for
/// one of them. When memory is scarce, the time is shorter, and [ClientMemory] ends a connection
/// that holds much and has stalled.
///
/// Only the event loop of the connection uses an instance, except for the methods of
/// [ClientMemory.Connection].
public final class ClientWaits implements ClientMemory.Connection {

  /// How long a client may take for a small message.
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  /// The least rate at which a large message must be read, in bytes per second.
  static final int MIN_RATE = 256 << 10;

  /// The time is divided by this number when memory is scarce.
  static final int HURRY = 6;

  private static final Logger LOGGER = LoggerFactory.getLogger(ClientWaits.class);

  /// The time between two checks. It is also the unit of time, so that a call needs no clock.
  private static final Duration TICK = Duration.ofSeconds(5);

  /// A call that waits, in a list of all that do. A list with links of its own removes a call from
  /// its middle at once and without a search.
  public final class Wait {
    private final long since;
    private final long ticks;
    private final long bytes;
    private final boolean lasting;
    private @Nullable Wait before;
    private @Nullable Wait after;

    private Wait(long since, long ticks, long bytes, boolean lasting) {
      this.bytes = bytes;
      this.since = since;
      this.ticks = ticks;
      this.lasting = lasting;
    }

    private boolean isOver(boolean scarce) {
      return tick - since > (scarce ? ticks / HURRY : ticks) && (scarce || !lasting);
    }

    /// The client has done its part, or the call has been cancelled.
    public void end() {
      waitingBytes.addAndGet(-bytes);
      if (before == null) {
        first = after;
      } else {
        before.after = after;
      }
      if (after != null) {
        after.before = before;
      }
      if (bytes > ClientMemory.CALL_BYTES || first == null) {
        progress.setRelease(progress.getPlain() + 1);
      }
    }
  }

  private final Channel connection;
  private final ClientMemory memory;
  private @Nullable Wait first;
  private long tick;
  private boolean ticking;

  private final AtomicLong waitingBytes = new AtomicLong();
  private volatile boolean ending;

  /// Counts the responses that the client has read. It is sampled, so that a call needs no clock.
  private final AtomicLong progress = new AtomicLong();

  private long sampledProgress = -1;
  private long sampledNanos;

  /// @param memory the memory of clients
  public ClientWaits(Channel connection, ClientMemory memory) {
    this.connection = connection;
    this.memory = memory;
    memory.add(this);
    connection.closeFuture().addListener(_ -> memory.remove(this));
  }

  @Override
  public long waitingBytes() {
    return ending ? 0 : waitingBytes.get();
  }

  @Override
  public synchronized long stalledNanos(long now) {
    long current = progress.get();
    if (current != sampledProgress) {
      sampledProgress = current;
      sampledNanos = now;
    }
    return now - sampledNanos;
  }

  @Override
  public void end() {
    ending = true;
    LOGGER.info(
        "closing the connection of {}: memory is scarce, and its client has not read answers or not"
            + " sent requests of {} KiB",
        connection.remoteAddress(),
        waitingBytes.get() >> 10);
    connection.eventLoop().execute(this::closeNow);
  }

  /// Begins to wait for the client.
  ///
  /// @param bytes the size of the answer; 0 for a request
  /// @param lasting whether the client may be slow unless memory is scarce
  public Wait begin(long bytes, boolean lasting) {
    // A response shares the connection with those that are being sent already.
    long seconds = TIMEOUT.toSeconds() + (bytes + waitingBytes.get()) / MIN_RATE;
    var wait = new Wait(tick, seconds / TICK.toSeconds(), bytes + ClientMemory.CALL_BYTES, lasting);
    waitingBytes.addAndGet(wait.bytes);
    if (first != null) {
      first.before = wait;
      wait.after = first;
    }
    first = wait;
    if (!ticking) {
      ticking = true;
      scheduleTick();
    }
    return wait;
  }

  /// Closes the socket without waiting for the calls of the connection to end. The first handler is
  /// the one next to the socket.
  private void closeNow() {
    var nextToSocket = connection.pipeline().firstContext();
    if (nextToSocket != null) {
      nextToSocket.close();
    }
  }

  private void scheduleTick() {
    var _ = connection.eventLoop().schedule(this::check, TICK.toSeconds(), TimeUnit.SECONDS);
  }

  private void check() {
    tick++;
    if (first == null || !connection.isOpen()) {
      ticking = false;
      return;
    }
    boolean scarce = memory.calls().isScarce();
    if (scarce) {
      memory.relieve(System.nanoTime());
    }
    for (var wait = first; wait != null; wait = wait.after) {
      if (wait.isOver(scarce)) {
        LOGGER.info(
            "closing the connection of {}, which has not sent a request or not read an answer in"
                + " time",
            connection.remoteAddress());
        closeNow();
        return;
      }
    }
    scheduleTick();
  }
}
