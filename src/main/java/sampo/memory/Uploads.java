package sampo.memory;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import sampo.fairness.Flow;
import sampo.util.time.Time;

/// The admission of the requests of one connection that arrive in several parts, for gRPC and HTTP.
/// Only the event loop of the connection uses an instance.
///
/// 1. A client may send the first bytes of a request, up to its window. While all clients hold many
///    such bytes, the window of a busy connection narrows, so that a burst stays at its client.
/// 2. The transport claims memory for a larger request once the client has shown that it does send,
///    and lets the client send no more.
/// 3. When the memory is granted, the client sends the rest. Its window grows with what it has
///    sent.
/// 4. A request that takes more than a tick for that yields its memory to those that wait for it.
///    It keeps what it has sent and what its window still allows, and claims again when it has used
///    that. So a slow client holds at most a few times the bytes that it has sent.
/// 5. The transport releases the memory when it has served the request.
///
/// A request expires only if its connection makes no progress for a timeout. The client decides the
/// order of its requests on the connection, so the bytes of all of them count. Any byte is
/// progress, unless others need the memory: then it takes one of [#STEPS] parts of the request, and
/// the request has as many timeouts. Time is counted in ticks of the event loop and not by a clock,
/// so that neither a pause of the member nor a wait for memory counts against the client.
public final class Uploads {

  /// The usual window: the default of HTTP/2, which clients use before they know another value.
  public static final int WINDOW_BYTES = 65_535;

  /// Most requests still fit into the narrow window.
  public static final int NARROW_WINDOW_BYTES = 1024;

  /// A client that holds scarce memory must move one of so many parts of it in each timeout.
  static final int STEPS = 100;

  /// A connection that holds no more bytes without a claim is not the cause of a shortage.
  private static final int LIGHT_BYTES = 2 * WINDOW_BYTES;

  /// The window of a request with memory, as a multiple of what has arrived, or of the usual
  /// window. A window cannot be taken back, and a smaller multiple would cost more round trips.
  private static final int WINDOW_GROWTH = 4;

  private static final Duration TICK = Duration.ofSeconds(1);

  /// The memory of the objects that hold a part, which counts if parts are tiny.
  private static final int MIN_PART_BYTES = 128;

  /// The transport of a request. Called on the event loop.
  public interface Transport {

    /// The user and the connection in whose share the request waits.
    Flow flow();

    /// Whether that share is the one of all connections of the client.
    default boolean hasShareOfClient() {
      return false;
    }

    /// Changes the window of the request by this many bytes, which may be negative.
    void widenWindow(int bytes);

    /// The memory that the request has waited for is granted.
    void resume();

    /// The request must be rejected, because its client has stopped sending.
    void expire();
  }

  private final Executor eventLoop;
  private final Time time;
  private final RequestMemory memory;
  private final IntConsumer windowChanged;
  private final Set<Upload> unfinished = new LinkedHashSet<>();

  /// The bytes of all requests that have arrived in parts.
  private long received;

  private long firstBytes;
  private long served;
  private boolean isNarrow;
  private boolean isTicking;

  /// @param windowChanged tells the client the new window of all its requests
  public Uploads(Executor eventLoop, Time time, RequestMemory memory, IntConsumer windowChanged) {
    this.eventLoop = eventLoop;
    this.memory = memory;
    this.time = time;
    this.windowChanged = windowChanged;
  }

  /// A request begins to arrive.
  ///
  /// @param length the most bytes of the request
  /// @param timeout how long the connection may make no progress
  public Upload begin(long length, Duration timeout, Transport transport) {
    var upload = new Upload(length, Math.ceilDiv(timeout.toNanos(), TICK.toNanos()), transport);
    unfinished.add(upload);
    scheduleTick();
    return upload;
  }

  /// Counts a request that fits into the usual window while it is served; negative when it has
  /// been.
  public void countServed(int bytes) {
    served += bytes;
    memory.countServed(bytes);
    if (bytes > 0) {
      narrowIfCrowded();
    }
  }

  private boolean isBusy() {
    return unfinished.size() > 1 || served > LIGHT_BYTES;
  }

  private void narrowIfCrowded() {
    if (!isNarrow && isBusy() && memory.isCrowded(0)) {
      isNarrow = true;
      windowChanged.accept(NARROW_WINDOW_BYTES);
      scheduleTick();
    }
  }

  /// The bytes of a request that its client should send without a claim now.
  private int window() {
    return isNarrow || memory.isCrowded(0) ? NARROW_WINDOW_BYTES : WINDOW_BYTES;
  }

  private void scheduleTick() {
    if (!isTicking) {
      isTicking = true;
      var _ = time.schedule(TICK, eventLoop, this::tick);
    }
  }

  private void tick() {
    isTicking = false;
    if (isNarrow && (!isBusy() || hasRoomForWindows())) {
      isNarrow = false;
      windowChanged.accept(WINDOW_BYTES);
    }
    if (isNarrow || !unfinished.isEmpty()) {
      scheduleTick();
      boolean isScarce = memory.isScarce();
      List.copyOf(unfinished).forEach(upload -> upload.tick(isScarce));
    }
  }

  private boolean hasRoomForWindows() {
    return !memory.isCrowded((long) unfinished.size() * WINDOW_BYTES);
  }

  private enum Stage {
    UNCLAIMED,
    WAITING,
    GRANTED,
    YIELDED
  }

  /// One request, from its first part until [#release].
  public final class Upload {
    private final long length;
    private final long timeoutTicks;
    private final Transport transport;
    private Stage stage = Stage.UNCLAIMED;
    private MemoryBudget.@Nullable Claim claim;
    private long arrived;

    /// The bytes by which the window is wider than that of the connection's other requests.
    private int widened;

    /// The bytes of the request that have had their memory since it has yielded its claim.
    private long reserved;

    private long ownFirstBytes;
    private boolean isHeld;
    private long receivedAtProgress = received;
    private long idleTicks;
    private long scarceTicks;
    private long grantedTicks;

    private Upload(long length, long timeoutTicks, Transport transport) {
      this.length = length;
      this.timeoutTicks = timeoutTicks;
      this.transport = transport;
    }

    /// Counts a part.
    ///
    /// @return false if there is no memory for it, so that the request must be rejected
    public boolean receive(int bytes) {
      received += bytes;
      arrived += bytes;
      if (isGranted()) {
        growWindow();
        return true;
      }
      if (arrived <= reserved) {
        return true;
      }
      int counted = Math.max(bytes, MIN_PART_BYTES);
      countFirstBytes(counted);
      boolean fits = memory.take(counted, firstBytes <= LIGHT_BYTES);
      narrowIfCrowded();
      return fits;
    }

    /// Whether the request cannot end without a claim, so that its window must not be refilled.
    ///
    /// @param window the bytes that its client may send without asking
    public boolean needsClaim(int window) {
      return !isGranted() && length > Math.max(window, reserved);
    }

    /// Whether a transport that has no window of its own must stop reading, and claim.
    public boolean hasUsedWindow() {
      return needsClaim(WINDOW_BYTES) && arrived > Math.max(window(), reserved - WINDOW_BYTES);
    }

    /// Claims the memory for the whole request, unless it waits for that already.
    ///
    /// @return whether it is granted now; otherwise [Transport#resume] follows
    public boolean claim() {
      if (stage == Stage.UNCLAIMED || stage == Stage.YIELDED) {
        releaseClaim();
        stage = Stage.WAITING;
        var budget = memory.budget();
        Runnable later = () -> eventLoop.execute(this::grantedLater);
        claim =
            transport.hasShareOfClient()
                ? budget.claimForClient(length, transport.flow(), later)
                : budget.claim(length, transport.flow(), later);
        if (claim.isImmediate()) {
          granted();
        }
      }
      return isGranted();
    }

    /// Whether the request has the memory for all its bytes.
    public boolean isGranted() {
      return stage == Stage.GRANTED;
    }

    /// Whether the request has been granted its memory, even if it has yielded that since.
    public boolean isAdmitted() {
      return isGranted() || reserved > 0;
    }

    /// Stops the time until the memory is granted, because the transport does not read.
    public void pause() {
      isHeld = true;
    }

    private void grantedLater() {
      if (stage == Stage.WAITING) {
        granted();
        transport.resume();
      }
    }

    private void granted() {
      stage = Stage.GRANTED;
      isHeld = false;
      grantedTicks = 0;
      giveBackFirstBytes();
      growWindow();
    }

    private void growWindow() {
      widenTo((int) Math.min(length, WINDOW_GROWTH * Math.max(arrived, WINDOW_BYTES)));
    }

    private void widenTo(int bytes) {
      int more = bytes - widened;
      widened = bytes;
      if (more != 0) {
        transport.widenWindow(more);
      }
    }

    private void tick(boolean isScarce) {
      if (isGranted() && ++grantedTicks > 1 && memory.budget().isContended()) {
        yieldClaim();
      }
      boolean isPaused = isHeld || stage == Stage.WAITING;
      long needed = isScarce ? Math.ceilDiv(length, STEPS) : 1;
      if (isPaused || received - receivedAtProgress >= needed) {
        receivedAtProgress = received;
        idleTicks = 0;
      } else {
        idleTicks++;
      }
      scarceTicks += isScarce && !isPaused ? 1 : 0;
      boolean isOver = idleTicks > timeoutTicks || scarceTicks / STEPS > timeoutTicks;
      if (isOver && unfinished.remove(this)) {
        transport.expire();
      }
    }

    /// Without memory for all that the client may have sent by now, the request keeps its claim.
    private void yieldClaim() {
      long allowed = Math.min(length, arrived + widened + WINDOW_BYTES);
      if (claim != null && memory.reserve(allowed)) {
        stage = Stage.YIELDED;
        reserved = allowed;
        countFirstBytes(allowed);
        widenTo(0);
        // The other connections of a client may belong to other programs, and get its share too.
        if (transport.hasShareOfClient()) {
          releaseClaim();
        } else {
          claim.suspend();
        }
      }
    }

    /// The last part has arrived. Memory that has been granted stays claimed.
    public void complete() {
      unfinished.remove(this);
      giveBackFirstBytes();
      widenTo(0);
      if (stage == Stage.WAITING) {
        release();
      }
    }

    /// Returns all memory of the request, whether it has arrived or not.
    public void release() {
      unfinished.remove(this);
      giveBackFirstBytes();
      stage = Stage.UNCLAIMED;
      releaseClaim();
    }

    private void releaseClaim() {
      if (claim != null) {
        claim.release();
        claim = null;
      }
    }

    private void countFirstBytes(long bytes) {
      ownFirstBytes += bytes;
      firstBytes += bytes;
    }

    private void giveBackFirstBytes() {
      memory.giveBack(ownFirstBytes);
      countFirstBytes(-ownFirstBytes);
      reserved = 0;
    }
  }
}
