package sampo.api.pekko;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import sampo.api.ask.AskProtocol;
import sampo.etcd.EtcdError;
import sampo.memory.MemoryBudget;
import sampo.remoting.Receiver;
import sampo.service.request.Caller;
import sampo.util.time.Time;

/// The requests whose clients have said how long they wait, and that they take chunks ([Receiver]).
/// Thread-safe.
///
/// 1. A request that is not served by its deadline is cancelled, and so leaves its queue.
/// 2. A large response is kept, and the client gets its first chunk. It requests each further one,
///    so that remoting, which drops what it cannot queue, holds one chunk at a time.
/// 3. The response counts as memory of its client until the last chunk is sent, or the client has
///    not requested the next one within its timeout.
final class OpenAsks {

  /// The longest wait for the request of the next chunk.
  private static final Duration MAX_KEEP = Duration.ofSeconds(30);

  /// One timer checks all deadlines, which is cheaper than a timer for each request.
  private static final Duration SWEEP_INTERVAL = Duration.ofMillis(100);

  private final MemoryBudget memory;
  private final int maxAnswerBytes;
  private final Time time;
  private final Executor sweeps;
  private final Set<OpenAsk> withDeadline = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean isSweeping = new AtomicBoolean();

  /// The ids are random, because a client that knows one gets the response without a permission.
  private final Map<Long, OpenAsk> transfers = new ConcurrentHashMap<>();

  private final SecureRandom ids = new SecureRandom();

  /// @param maxAnswerBytes the largest response that fits a frame of remoting
  /// @param sweeps runs the checks of the deadlines
  OpenAsks(MemoryBudget memory, int maxAnswerBytes, Time time, Executor sweeps) {
    this.memory = memory;
    this.maxAnswerBytes = maxAnswerBytes;
    this.time = time;
    this.sweeps = sweeps;
  }

  /// Begins a request, which the caller must end by [OpenAsk#respond] or [OpenAsk#end].
  OpenAsk open(AskProtocol.Kind kind, Receiver receiver) {
    return new OpenAsk(kind, receiver);
  }

  /// The response to the request of a further chunk.
  AskProtocol.Answer next(AskProtocol.NextChunk request) {
    var transfer = transfers.get(request.transfer());
    var chunk = transfer == null ? null : transfer.chunkAt(request.offset());
    return chunk != null ? chunk : new AskProtocol.Failed("this response is no longer kept");
  }

  private void sweepSoon() {
    if (!withDeadline.isEmpty() && isSweeping.compareAndSet(false, true)) {
      try {
        time.schedule(SWEEP_INTERVAL, sweeps, this::sweep);
      } catch (IllegalStateException systemEnded) {
        // No client gets a response any more.
      }
    }
  }

  private void sweep() {
    try {
      long now = time.nanoTime();
      withDeadline.stream().filter(ask -> now - ask.deadlineNanos > 0).forEach(OpenAsk::end);
    } finally {
      isSweeping.set(false);
      sweepSoon();
    }
  }

  /// One request, until its response has left or its client has given up.
  final class OpenAsk implements Caller.Completion {

    /// A poll of a watch ends in time anyway, and its client can repeat it at any time.
    private final boolean isPoll;

    private final Duration timeout;
    private final int chunkBytes;
    private volatile long deadlineNanos;

    // -- guarded by this

    private final List<Runnable> atEnd = new ArrayList<>(0);
    private @Nullable Future<?> work;
    private boolean hasEnded;
    private ByteString kept = ByteString.EMPTY;
    private long id;
    private int sent;

    private OpenAsk(AskProtocol.Kind kind, Receiver receiver) {
      this.isPoll = kind == AskProtocol.Kind.WATCH;
      this.timeout = receiver.timeout();
      this.chunkBytes =
          Math.min(receiver.chunkBytes(), Math.min(maxAnswerBytes, Receiver.MAX_CHUNK_BYTES));
      this.deadlineNanos = time.nanoTime() + timeout.toNanos();
    }

    @Override
    public synchronized void awaits(Future<?> response) {
      if (!isPoll && !response.isDone()) {
        work = response;
        withDeadline.add(this);
        sweepSoon();
      }
    }

    @Override
    public void whenCompleted(Runnable callback) {
      synchronized (this) {
        if (!hasEnded) {
          atEnd.add(callback);
          return;
        }
      }
      callback.run();
    }

    /// The whole response, or its first chunk; null if the client has given up.
    AskProtocol.@Nullable Answer respond(MessageLite response) {
      int size = response.getSerializedSize();
      if (size <= chunkBytes) {
        end();
        return new AskProtocol.Done(response.toByteString());
      }
      // A large read has claimed its memory. The response to a write cannot be rejected.
      if (!hasClaim()) {
        boolean fits = memory.take(size);
        whenCompleted(() -> memory.giveBack(size));
        if (isPoll && !fits) {
          end();
          return new AskProtocol.Refused(EtcdError.TOO_MANY_REQUESTS);
        }
      }
      return keep(response.toByteString()) ? chunkAt(0) : null;
    }

    private synchronized boolean hasClaim() {
      return !atEnd.isEmpty();
    }

    private synchronized boolean keep(ByteString response) {
      if (!hasEnded) {
        work = null;
        kept = response;
        id = ids.nextLong();
        transfers.put(id, this);
      }
      return !hasEnded;
    }

    /// Null if the response is not kept, or the client has this chunk already.
    private AskProtocol.@Nullable Chunk chunkAt(int offset) {
      AskProtocol.Chunk chunk;
      synchronized (this) {
        if (hasEnded || offset != sent) {
          return null;
        }
        sent += Math.min(chunkBytes, kept.size() - offset);
        chunk = new AskProtocol.Chunk(id, kept.size(), kept.substring(offset, sent));
        if (sent < kept.size()) {
          deadlineNanos = time.nanoTime() + Math.min(timeout.toNanos(), MAX_KEEP.toNanos());
          withDeadline.add(this);
          sweepSoon();
          return chunk;
        }
      }
      end();
      return chunk;
    }

    /// Cancels the work that is left, and releases the memory.
    ///
    /// @return false if the request had ended already
    boolean end() {
      Future<?> unfinished;
      synchronized (this) {
        if (hasEnded) {
          return false;
        }
        hasEnded = true;
        unfinished = work;
        kept = ByteString.EMPTY;
        withDeadline.remove(this);
        transfers.remove(id, this);
      }
      if (unfinished != null) {
        unfinished.cancel(false);
      }
      atEnd.forEach(Runnable::run);
      return true;
    }
  }
}
