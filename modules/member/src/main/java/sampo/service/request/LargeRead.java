package sampo.service.request;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.fairness.Flow;
import sampo.fairness.Priority;
import sampo.memory.MemoryBudget;
import sampo.raft.proposal.Delayed;
import sampo.state.mvcc.read.Effort;
import sampo.state.mvcc.read.StoreRead;
import sampo.util.LimitExceeded;
import sampo.util.time.Time;

/// A read that is too large for the thread of a connection. It runs in slices on the threads for
/// bulk reads, and no thread waits for it.
///
/// 1. It claims the memory of two chunks. Until then it holds nothing of the store.
/// 2. It measures its ranges. If they need more memory, it claims all of that instead. If it has to
///    wait for that, it starts again on the state of the store at that time.
/// 3. It sorts them.
/// 4. A transport that takes chunks gets the outline of the response, and reads the key-values at
///    the speed of its client. For any other caller the read builds the whole response.
/// 5. The memory is returned when the call has completed, failed or been cancelled.
///
/// A read waits as long as its caller does. It is rejected only if too many are in progress, or if
/// it needs more memory than all reads together may hold.
///
/// @param <R> the response
public final class LargeRead<R> {

  /// The size of a chunk, of a slice, and of the largest response that is built at once.
  public static final int CHUNK_BYTES = 256 << 10;

  /// One chunk is sent while the next is read, and each ends with a whole key-value.
  private static final long FIRST_CLAIM_BYTES = 2 * (CHUNK_BYTES + (64L << 10));

  /// A read of at most so many bytes has precedence over bulk work.
  public static final long MODEST_BYTES = 2L << 20;

  private final Time time;
  private final BulkReads threads;
  private final MemoryBudget memory;
  private final Caller.Completion completion;
  private final Flow flow;
  private final UnaryOperator<R> finish;
  private final CompletableFuture<R> result;

  /// Opens the read on the newest state; null if it cannot start again.
  private final @Nullable Supplier<StoreRead<R>> open;

  // -- guarded by this

  private @Nullable StoreRead<R> read;
  private MemoryBudget.@Nullable Claim claim;
  private long claimedBytes;
  private boolean ended;

  private Priority priority = Priority.SMALL;

  /// The start of the wait for memory and a thread that precedes the next slice; 0 during one.
  private long waitsSince;

  private LargeRead(
      MemberContext member,
      Caller caller,
      @Nullable Supplier<StoreRead<R>> open,
      UnaryOperator<R> finish,
      CompletableFuture<R> result) {
    this.time = member.time();
    this.threads = member.bulkReads();
    this.memory = member.memory().calls();
    this.completion = caller.completion();
    this.flow = caller.flow(member.permissions());
    this.open = open;
    this.finish = finish;
    this.result = result;
  }

  /// Serves a new request.
  ///
  /// @param open opens the read on the newest state of the store
  /// @param finish completes the header of the response
  /// @param result gets the response; the read ends if it is cancelled
  public static <R> void start(
      MemberContext member,
      Caller caller,
      Supplier<StoreRead<R>> open,
      UnaryOperator<R> finish,
      CompletableFuture<R> result) {
    var large = new LargeRead<>(member, caller, open, finish, result);
    try {
      large.threads.admit(large.flow);
    } catch (EtcdException rejected) {
      result.completeExceptionally(rejected);
      return;
    }
    large.begin();
  }

  /// Builds the response to a write that has taken effect. The number of other reads is no reason
  /// to reject it.
  public static <R> CompletableFuture<R> finish(
      MemberContext member, Caller caller, StoreRead<R> read) {
    var result = new Delayed<R>();
    var large = new LargeRead<>(member, caller, null, UnaryOperator.identity(), result);
    synchronized (large) {
      large.read = read;
    }
    large.begin();
    return result;
  }

  private void begin() {
    var _ =
        result.exceptionally(_ -> {
          end();
          return null;
        });
    if (claim(Math.min(FIRST_CLAIM_BYTES, memory.claimLimit()))) {
      schedule();
    }
  }

  /// Replaces the claim, because reads that wait for parts could block each other.
  ///
  /// @return whether the memory is there; otherwise the next slice is scheduled once it is
  private synchronized boolean claim(long bytes) {
    if (ended) {
      return false;
    }
    if (claim != null) {
      claim.release();
    }
    claimedBytes = bytes;
    waitsSince = time.nanoTime();
    claim = memory.claim(bytes, flow, this::schedule);
    if (!claim.isImmediate() && open != null && read != null) {
      // An old index would keep all nodes that writes replace during the wait.
      read.close();
      read = null;
    }
    return claim.isImmediate();
  }

  private void endSlice() {
    synchronized (this) {
      waitsSince = time.nanoTime();
    }
    schedule();
  }

  private synchronized void endWait() {
    if (waitsSince != 0 && result instanceof Delayed<R> observed) {
      observed.addDelay(time.nanoTime() - waitsSince);
    }
    waitsSince = 0;
  }

  private void schedule() {
    try {
      threads.execute(this::runSlice, flow, priority);
    } catch (RejectedExecutionException stopping) {
      result.completeExceptionally(EtcdError.STOPPED.exception());
    }
  }

  @SuppressWarnings("CatchingUnchecked") // the client must get any failure
  private void runSlice() {
    endWait();
    try {
      var current = opened();
      if (current != null) {
        proceed(current, new Effort(CHUNK_BYTES));
      }
    } catch (RuntimeException | Error failure) {
      result.completeExceptionally(failure);
    }
  }

  /// The read; null if it has ended. Opening can take long, so it does not hold the lock.
  private @Nullable StoreRead<R> opened() {
    synchronized (this) {
      if (ended || read != null || open == null) {
        return ended ? null : read;
      }
    }
    var fresh = open.get();
    synchronized (this) {
      if (!ended) {
        read = fresh;
        return fresh;
      }
    }
    fresh.close();
    return null;
  }

  private void proceed(StoreRead<R> current, Effort effort) {
    if (!current.measure(effort)) {
      priority = Priority.BULK;
      endSlice();
      return;
    }
    priority = current.readBytes() <= MODEST_BYTES ? Priority.SMALL : Priority.BULK;
    var transport = current.returnedBytes() > CHUNK_BYTES ? completion.chunks() : null;
    long sending =
        transport == null
            ? current.responseMemory()
            : transport.expansion() * 2L * (CHUNK_BYTES + (long) current.largestRow());
    if (!hasMemory(current.sortMemory() + sending)) {
      return;
    }
    if (!current.sort(effort) || (transport == null && !current.collect(effort))) {
      endSlice();
      return;
    }
    var response = finish.apply(transport == null ? current.collected() : current.outline());
    if (transport != null) {
      transport.insert(current.omitted(), task -> threads.execute(task, flow, priority));
    }
    completion.whenCompleted(this::end);
    if (transport == null) {
      current.close();
    }
    result.complete(response);
  }

  private synchronized boolean hasMemory(long bytes) {
    if (bytes <= claimedBytes) {
      return true;
    }
    long limit = memory.claimLimit();
    if (bytes > limit) {
      throw new LimitExceeded(
          "an answer of %d MiB is more than large reads may hold".formatted((bytes >> 20) + 1)
              + " (sampo.limits.large-read-bytes, %d MiB);".formatted(limit >> 20)
              + " ask for pages (limit) or use RangeStream");
    }
    // A range that grows during each wait must not wait again and again.
    return claim(Math.min(limit, bytes + bytes / 8));
  }

  private void end() {
    StoreRead<R> toClose;
    MemoryBudget.Claim toRelease;
    synchronized (this) {
      if (ended) {
        return;
      }
      ended = true;
      endWait();
      toClose = read;
      toRelease = claim;
      read = null;
    }
    if (open != null) {
      threads.leave(flow);
    }
    if (toRelease != null) {
      toRelease.release();
    }
    if (toClose != null) {
      toClose.close();
    }
  }
}
