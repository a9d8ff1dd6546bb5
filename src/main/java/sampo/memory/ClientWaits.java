package sampo.memory;

import io.netty.channel.Channel;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.util.time.Time;

/// The calls of one connection that wait for their client: until it has sent a request, or has read
/// a response. A call takes memory until then, so a connection ends that makes no progress for
/// [#TIMEOUT] while a call waits. When memory is scarce, the time is shorter.
///
/// Progress is judged by the bytes of the whole connection, because its calls share it in any order
/// and at any speed. It is one of [Uploads#STEPS] parts of the bytes that wait, so no call needs
/// more than as many timeouts, and none gets more.
///
/// Only the event loop of the connection uses an instance, except for the methods of
/// [ClientMemory.Connection].
public final class ClientWaits implements ClientMemory.Connection {

  /// How long a connection may make no progress.
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  /// The time is divided by this number when memory is scarce.
  static final int HURRY = 6;

  private static final Logger LOGGER = LoggerFactory.getLogger(ClientWaits.class);

  /// The time between two checks. It is also the unit of time, so that a call needs no clock.
  private static final Duration TICK = Duration.ofSeconds(5);

  /// Fewer bytes may be control frames and rejections, which need no reader.
  private static final int STALL_BYTES = 16 << 10;

  /// A call that waits, in a list of all that do. A list with links of its own removes a call from
  /// its middle at once and without a search.
  public final class Wait {
    private final long since;
    private final long bytes;
    private final boolean lasting;
    private @Nullable Wait before;
    private @Nullable Wait after;

    private Wait(long since, long bytes, boolean lasting) {
      this.bytes = bytes;
      this.since = since;
      this.lasting = lasting;
    }

    private boolean isOver(boolean scarce) {
      long timeout = TIMEOUT.dividedBy(TICK) / (scarce ? HURRY : 1);
      long age = tick - since;
      boolean isIdle = age > timeout && tick - progressTick >= timeout;
      return (isIdle || age > timeout * Uploads.STEPS) && (scarce || !lasting);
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
    }
  }

  private final Channel connection;
  private final ClientMemory memory;
  private final Time time;
  private @Nullable Wait first;
  private long tick;
  private boolean ticking;

  private final AtomicLong waitingBytes = new AtomicLong();
  private volatile boolean ending;

  /// The memory of the calls that do not last, besides [#waitingBytes].
  private long held;

  private final Traffic traffic;
  private long trafficAtTick;
  private long trafficAtProgress;
  private long progressTick;

  private long sampledProgress = -1;
  private long sampledNanos;

  /// @param memory the memory of clients
  public ClientWaits(Channel connection, ClientMemory memory, Time time) {
    this.connection = connection;
    this.memory = memory;
    this.time = time;
    this.traffic = Traffic.of(connection);
    memory.add(this);
    connection.closeFuture().addListener(_ -> memory.remove(this));
  }

  @Override
  public long waitingBytes() {
    return ending ? 0 : waitingBytes.get();
  }

  @Override
  public synchronized long stalledNanos(long now) {
    long current = traffic.written() / STALL_BYTES;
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
    var wait = new Wait(tick, bytes + ClientMemory.CALL_BYTES, lasting);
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

  /// Counts memory that a call of this connection has taken; negative when it returns it.
  public void hold(long bytes) {
    held += bytes;
  }

  /// Whether the calls of this connection hold little. Idle streams do not count.
  public boolean holdsLittle() {
    return memory.isLittle(held + waitingBytes.get());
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
    var _ = time.schedule(TICK, connection.eventLoop(), this::check);
  }

  /// On a slow link, a socket takes bytes in large steps, and sends them in between.
  private void noteProgress() {
    long bytes = traffic.moved();
    if (bytes - trafficAtProgress > waitingBytes.get() / Uploads.STEPS) {
      trafficAtProgress = bytes;
      progressTick = tick;
    } else if (bytes == trafficAtTick && traffic.hasSentWithin(TICK)) {
      progressTick = tick;
    }
    trafficAtTick = bytes;
  }

  private void check() {
    tick++;
    if (first == null || !connection.isOpen()) {
      ticking = false;
      return;
    }
    noteProgress();
    memory.relieve();
    boolean scarce = memory.calls().isScarce();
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
