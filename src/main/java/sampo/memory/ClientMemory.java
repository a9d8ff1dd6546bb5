package sampo.memory;

import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The account of all memory that clients make this member hold. Thread-safe.
///
/// | what | from | until | without memory |
/// |---|---|---|---|
/// | connection | its start | its end | refused |
/// | stream, wait for a lock | its start | its end | too many requests |
/// | watcher | its creation | its end | too many requests |
/// | large headers of HTTP/2 | their arrival | the end of their stream | the stream is reset |
/// | other call, with its request | its start | its answer is taken | too many requests |
/// | response | it is made | the client has taken it | all but a tiny one wait |
/// | large request | half of its first window | its answer is taken | the client waits |
///
/// The first four last as long as their clients like, so they have a part of the memory for
/// themselves, and may borrow more from calls. As it fills, the member rejects first the streams
/// and watchers of connections that hold much, then those of all, and last new connections. The
/// [CallReserve] admits essential calls beyond that.
///
/// When nothing of the rest is left, a connection is closed whose client holds much and has read
/// nothing for [#STALL]. One whose client does read is closed only as a last resort: the responses
/// to writes cannot wait, and may take the memory far above its limit.
public final class ClientMemory {

  /// A connection whose client may leave calls waiting: it does not send their requests, or does
  /// not read their answers.
  public interface Connection {

    /// The memory of the calls that wait for the client. Thread-safe.
    long waitingBytes();

    /// For how long all calls of this method have seen no progress of the client. Thread-safe.
    long stalledNanos(long now);

    /// Closes the connection soon. Thread-safe.
    void end();
  }

  /// The memory of a connection: its socket, its handlers and their buffers.
  public static final int CONNECTION_BYTES = 8 << 10;

  /// The further memory of a connection with TLS: its engine, keys and session.
  public static final int TLS_BYTES = 8 << 10;

  /// The memory of a call with its headers, a small request and a small answer.
  public static final int CALL_BYTES = 4 << 10;

  /// A request or response up to this size is part of [#CALL_BYTES].
  public static final int TINY_BYTES = 1 << 10;

  /// The part of the memory that calls always leave to lasting things.
  private static final double FOR_LASTING = 0.25;

  /// The part of the memory of lasting things that connections with more than [#MODEST_BYTES] fill.
  private static final double FOR_HEAVY = 0.7;

  /// Some streams and a few hundred watchers.
  private static final long MODEST_BYTES = 128 << 10;

  /// The part of the memory of lasting things that only connections may use, so that health checks
  /// can still connect. Calls that are refused hold memory above the limits until their client has
  /// the refusal, so connections within this part are admitted whatever else is held.
  private static final double FOR_CONNECTIONS = 0.2;

  /// The part of the memory of calls that large reads may use.
  private static final double FOR_LARGE_READS = 0.7;

  /// The part of the memory of calls that responses fill without a claim. With the claims of one
  /// connection that is less than tight, so its further calls wait and are not rejected.
  private static final double FOR_UNCLAIMED = 0.3;

  /// The part of the memory of calls up to which a connection holds little.
  private static final double LITTLE = 0.01;

  /// The part of the memory of calls that streams of responses fill before their messages are as
  /// small as they get.
  private static final double FOR_STREAMS = 0.5;

  /// A message of a stream takes at most one of so many parts of what is left of that.
  private static final int STREAM_PARTS = 8;

  private static final long MIN_MESSAGE_BYTES = 32 << 10;

  /// A connection is not ended for less than this part of the memory of calls.
  private static final double MIN_TO_CLOSE = 0.02;

  /// The multiple of the memory of calls above which a connection is closed without a stall.
  private static final double OVERDRAWN = 1.25;

  /// Longer than the pauses of a client that does read.
  static final Duration STALL = Duration.ofSeconds(2);

  private static final long RELIEF_INTERVAL = TimeUnit.MILLISECONDS.toNanos(10);

  private final CallReserve reserve = new CallReserve();

  /// The lasting bytes of each connection that has any, by its remote address.
  private final Map<Object, Long> owners = new ConcurrentHashMap<>();

  private final MemoryBudget calls;
  private final MemoryBudget lasting;
  private final AtomicLong openConnections = new AtomicLong();
  private final AtomicLong rejected = new AtomicLong();
  private final RequestMemory requests;
  private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
  private final AtomicLong lastRelief;

  /// @param limit the most bytes; it may change at any time
  /// @param largeReads the most bytes of the responses to large reads
  /// @param requests the memory for requests that arrive in several parts; the whole account uses
  ///   the clock of its budget
  public ClientMemory(LongSupplier limit, long largeReads, RequestMemory requests) {
    this(limit, FOR_LASTING, Long.MAX_VALUE, largeReads, requests);
  }

  /// @param maxLasting the part of the limit that lasting things may take, with what they borrow
  /// @param maxCalls the most bytes of calls, whose responses also need memory outside of the heap
  ClientMemory(
      LongSupplier limit,
      double maxLasting,
      long maxCalls,
      long largeReads,
      RequestMemory requests) {
    this.lasting = new MemoryBudget(() -> (long) (limit.getAsLong() * maxLasting));
    LongSupplier ofCalls =
        () -> {
          long all = limit.getAsLong();
          long ofLasting =
              Math.clamp(lasting.held(), (long) (all * FOR_LASTING), (long) (all * maxLasting));
          return Math.min(maxCalls, all - ofLasting);
        };
    this.calls =
        new MemoryBudget(
            ofCalls,
            () -> Math.min(largeReads, (long) (ofCalls.getAsLong() * FOR_LARGE_READS)),
            this::relieve,
            requests.budget().clock());
    this.requests = requests;
    this.lastRelief = new AtomicLong(calls.clock().getAsLong());
  }

  /// An account without limits, except for large requests.
  public static ClientMemory unlimited() {
    return new ClientMemory(() -> Long.MAX_VALUE, Long.MAX_VALUE, RequestMemory.defaults());
  }

  /// The account of calls, requests and answers.
  public MemoryBudget calls() {
    return calls;
  }

  public RequestMemory requests() {
    return requests;
  }

  /// All bytes that clients hold, except those of large requests.
  public long held() {
    return calls.held() + lasting.held();
  }

  /// The value of [#held] at which the first call, stream or watcher would be rejected.
  public long nearestLimit() {
    boolean hasHeavy = owners.values().stream().anyMatch(bytes -> bytes > MODEST_BYTES);
    // Less room than for one stream is none.
    long forStreams = lastingLimit(hasHeavy) - CALL_BYTES;
    return Math.min(forStreams + calls.held(), calls.tightLimit() + lasting.held());
  }

  /// The most bytes of lasting things with which a connection gets another stream or watcher.
  long lastingLimit(boolean isHeavy) {
    return (long) (lasting.limit() * (isHeavy ? FOR_HEAVY : 1 - FOR_CONNECTIONS));
  }

  /// Whether the rest of the memory of lasting things is kept for connections that hold little.
  public boolean isLastingTight() {
    return lasting.held() > lastingLimit(true);
  }

  public CallReserve reserve() {
    return reserve;
  }

  /// Whether a connection that holds this much is served while memory is tight.
  boolean isLittle(long bytes) {
    return bytes <= calls.limit() * LITTLE;
  }

  /// The size for the next message of a stream that can choose it. Many streams get small messages
  /// instead of waiting for each other, because their client may read them in any order.
  public long messageBytes() {
    long left = (long) (calls.limit() * FOR_STREAMS) - calls.held();
    return Math.max(MIN_MESSAGE_BYTES, left / STREAM_PARTS);
  }

  /// The size of the largest response that may be built now without a claim.
  ///
  /// @param usual that size while there is much memory
  public int unclaimedBytes(int usual) {
    if (calls.isTight()) {
      return TINY_BYTES;
    }
    return calls.taken() > calls.limit() * FOR_UNCLAIMED ? CALL_BYTES : usual;
  }

  /// Takes memory for a connection, until [#giveBackConnection].
  ///
  /// @return whether there was enough; if not, the caller returns the memory as soon as it can
  public boolean takeConnection() {
    long ofConnections = openConnections.incrementAndGet() * CONNECTION_BYTES;
    boolean enough = lasting.take(CONNECTION_BYTES);
    return enough || ofConnections <= lasting.limit() * FOR_CONNECTIONS;
  }

  /// Returns what [#takeConnection] has taken.
  public void giveBackConnection() {
    openConnections.decrementAndGet();
    lasting.giveBack(CONNECTION_BYTES);
  }

  /// Takes memory for a watcher, or something else that has no end of its own, until
  /// [#giveBackLasting].
  ///
  /// @return whether there was enough; if not, the caller returns the memory as soon as it can
  public boolean takeLasting(long bytes) {
    return takeLasting(bytes, null);
  }

  /// As [#takeLasting(long)], within the share of a connection.
  ///
  /// @param owner the remote address of the connection; null within this process
  public boolean takeLasting(long bytes, @Nullable Object owner) {
    boolean isHeavy = count(owner, bytes) > MODEST_BYTES;
    return lasting.take(bytes) && lasting.held() <= lastingLimit(isHeavy);
  }

  /// Adds to the bytes of a connection, and returns their sum.
  private long count(@Nullable Object owner, long bytes) {
    if (owner == null || bytes == 0) {
      return 0;
    }
    Long sum = owners.merge(owner, bytes, (held, more) -> held + more == 0 ? null : held + more);
    return sum == null ? 0 : sum;
  }

  /// Returns what [#takeLasting] has taken.
  public void giveBackLasting(long bytes) {
    giveBackLasting(bytes, null);
  }

  /// Returns what [#takeLasting] has taken for a connection.
  public void giveBackLasting(long bytes, @Nullable Object owner) {
    var _ = count(owner, -bytes);
    lasting.giveBack(bytes);
  }

  /// A call begins.
  ///
  /// @param endless whether it may last without limit
  /// @return whether there is memory for it; if not, it must be refused
  public boolean beginCall(boolean endless) {
    return endless
        ? takeLasting(CALL_BYTES)
        : calls.take(CALL_BYTES) || calls.held() - rejected.get() * CALL_BYTES <= calls.limit();
  }

  /// Counts calls that are not endless and were rejected (1), until they have ended (-1). They hold
  /// memory until their clients have the rejection, but that is no reason to reject other clients.
  public void countRejected(int calls) {
    rejected.addAndGet(calls);
  }

  /// Watches a connection until [#remove].
  public void add(Connection connection) {
    connections.add(connection);
  }

  public void remove(Connection connection) {
    connections.remove(connection);
  }

  /// Closes the stalled connection that leaves most memory waiting.
  void relieve() {
    long now = calls.clock().getAsLong();
    long last = lastRelief.get();
    if (!calls.isFull() || now - last < RELIEF_INTERVAL || !lastRelief.compareAndSet(last, now)) {
      return;
    }
    long limit = calls.limit();
    boolean overdrawn = calls.held() > limit * OVERDRAWN;
    connections.stream()
        .filter(one -> one.waitingBytes() > limit * MIN_TO_CLOSE)
        .filter(one -> one.stalledNanos(now) >= STALL.toNanos() || overdrawn)
        .max(Comparator.comparingLong(Connection::waitingBytes))
        .ifPresent(Connection::end);
  }
}
