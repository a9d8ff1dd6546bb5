package sampo.raft.proposal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jctools.queues.MpscArrayQueue;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;

/// Linearizable reads that wait for the Raft actor, which asks for one read index for all reads of
/// a batch.
///
/// Any thread submits, one thread takes. Only the first submission after a take wakes the Raft
/// actor.
public final class ReadQueue {

  /// Reads are rejected while a stalled applier keeps so many that have timed out.
  private static final int MAX_TIMED_OUT = 4096;

  private final PendingRing<DeferredRead<?>> waiting;
  private final MpscArrayQueue<DeferredRead<?>> queue;
  private final AtomicLong numbers = new AtomicLong();
  private final LongAdder failed = new LongAdder();

  /// The reads in the mailbox of the applier, which also keeps those that have timed out.
  private final AtomicLong inMailbox = new AtomicLong();

  private final long maxTimedOut;
  private final long timeoutNanos;
  private final LongSupplier nanoTime;
  private final WakeOnce wake;
  private volatile boolean stopped;

  /// An empty queue.
  ///
  /// @param maxCount the greatest number of waiting reads, rounded up to a power of two
  /// @param timeout the longest wait of a read, which [#sweep] enforces
  /// @param nanoTime the clock, as [System#nanoTime]
  /// @param wake tells the Raft actor to take the reads
  public ReadQueue(int maxCount, Duration timeout, LongSupplier nanoTime, Runnable wake) {
    this.waiting = new PendingRing<>(maxCount);
    this.queue = new MpscArrayQueue<>(maxCount);
    this.maxTimedOut = Math.min(maxCount, MAX_TIMED_OUT);
    this.timeoutNanos = timeout.toNanos();
    this.nanoTime = nanoTime;
    this.wake = new WakeOnce(wake);
  }

  /// Adds a read. It completes with its result, or fails with TIMEOUT or STOPPED.
  ///
  /// @throws sampo.etcd.EtcdException TOO_MANY_REQUESTS if too many reads wait
  public void submit(DeferredRead<?> read) {
    long sent = inMailbox.get();
    boolean isStalled = sent >= maxTimedOut && sent - waiting.size() >= maxTimedOut;
    if (isStalled || !waiting.enter(read, numbers::incrementAndGet, nanoTime.getAsLong())) {
      throw EtcdError.TOO_MANY_REQUESTS.exception();
    }
    if (stopped) {
      if (waiting.remove(read)) {
        fail(read, EtcdError.STOPPED.exception());
      }
      return;
    }
    if (!queue.offer(read)) {
      waiting.remove(read);
      throw EtcdError.TOO_MANY_REQUESTS.exception();
    }
    wake.added();
  }

  /// Takes all waiting reads, oldest first. Only the Raft actor calls it.
  public ReadBatch take() {
    wake.beforeTake();
    var taken = new ArrayList<DeferredRead<?>>(queue.size());
    long now = nanoTime.getAsLong();
    for (var next = queue.poll(); next != null; next = queue.poll()) {
      next.taken(now);
      taken.add(next);
    }
    return new Batch(taken);
  }

  /// Fails the reads that have waited too long with TIMEOUT. Must be called a few times a second.
  public void sweep() {
    long since = nanoTime.getAsLong() - timeoutNanos;
    waiting.sweep(since, read -> fail(read, EtcdError.TIMEOUT.exception()));
  }

  /// Fails all waiting reads, and all later ones, with STOPPED.
  public void stop() {
    stopped = true;
    long since = nanoTime.getAsLong();
    waiting.takeSince(since, read -> fail(read, EtcdError.STOPPED.exception()));
  }

  /// The number of failed reads: etcd's `read_indexes_failed_total`.
  public long failed() {
    return failed.sum();
  }

  private void fail(DeferredRead<?> read, EtcdException why) {
    failed.increment();
    read.completeExceptionally(why);
  }

  /// Reads that were taken together. Not thread-safe: one actor owns it at a time.
  private final class Batch implements ReadBatch {

    private final List<DeferredRead<?>> reads;

    private Batch(List<DeferredRead<?>> reads) {
      this.reads = reads;
    }

    @Override
    public void indexed() {
      inMailbox.addAndGet(reads.size());
    }

    @Override
    public void received() {
      inMailbox.addAndGet(-reads.size());
    }

    @Override
    public boolean isEmpty() {
      return reads.isEmpty();
    }

    @Override
    public boolean isExpired() {
      return reads.isEmpty() || nanoTime.getAsLong() - reads.getLast().takenNanos() > timeoutNanos;
    }

    /// Reads that have timed out are left out.
    @Override
    public void serve() {
      for (var read : reads) {
        if (waiting.remove(read)) {
          read.serve();
        }
      }
    }
  }
}
