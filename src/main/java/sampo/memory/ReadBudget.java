package sampo.memory;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.protocol.LimitExceeded;
import sampo.raft.proposal.DeferredRead;
import sampo.raft.proposal.PostponedRead;

/// Limits the memory that the responses of large reads take in total, from the first value that is
/// read until the client has taken the response. Thread-safe.
///
/// 1. A read claims memory before it reads values.
/// 2. If there is too little, the read gives up what it has and runs again when its whole share is
///    there ([PostponedRead]). No thread waits. After some time the read fails with
///    TOO_MANY_REQUESTS.
/// 3. The memory is returned when the call has completed.
///
/// A read that exceeds the whole budget fails immediately with [LimitExceeded]; otherwise it could
/// exhaust the memory of the member. Its client can use pages or RangeStream instead, which do not
/// use the budget.
public final class ReadBudget {

  /// Limits the memory of the values that one read holds. The read asks before it reads values, and
  /// asks for all of them again if it restarts.
  @FunctionalInterface
  public interface Share {

    /// No limit.
    Share UNLIMITED = _ -> {};

    /// Lets the read hold `bytes` more, or raises an exception. Never blocks.
    void claim(long bytes);
  }

  /// A budget without limit.
  public static final ReadBudget UNLIMITED =
      new ReadBudget(new MemoryBudget(() -> Long.MAX_VALUE), Duration.ZERO);

  /// Responses up to this size do not count.
  private static final long SMALL_BYTES = 64 << 10;

  private final MemoryBudget memory;
  private final Duration maxWait;

  /// @param memory the memory of all clients
  /// @param maxWait how long a read may wait for memory
  public ReadBudget(MemoryBudget memory, Duration maxWait) {
    this.memory = memory;
    this.maxWait = maxWait;
  }

  /// Creates the account of one read, which holds no memory yet.
  ///
  /// @param whenCompleted runs a callback once the response has left memory, at once if it has
  public Claim claim(Consumer<Runnable> whenCompleted) {
    return new Claim(whenCompleted);
  }

  /// The number of bytes that responses hold now.
  public long held() {
    return memory.held();
  }

  private static LimitExceeded tooLarge(long bytes, long limit) {
    return new LimitExceeded(
        "an answer of %d MiB is more than large reads may hold".formatted((bytes >> 20) + 1)
            + " (sampo.limits.large-read-bytes, %d MiB);".formatted(limit >> 20)
            + " ask for pages (limit) or use RangeStream");
  }

  /// A small response is counted once it is sent.
  private void refuseIfFull() {
    if (memory.isFull()) {
      throw EtcdError.TOO_MANY_REQUESTS.exception();
    }
  }

  /// The memory that one read holds. Used by one thread at a time.
  public final class Claim implements Share {
    private final Consumer<Runnable> whenCompleted;
    private MemoryBudget.@Nullable Claim granted;
    private long grantedBytes;

    /// The bytes that the current run has claimed.
    private long claimed;

    private Claim(Consumer<Runnable> whenCompleted) {
      this.whenCompleted = whenCompleted;
    }

    /// Runs the read from its beginning. The memory is returned when the call has completed, or at
    /// once if the read fails.
    ///
    /// @throws PostponedRead if the read must run again
    public <R> R run(Function<Share, R> read) {
      claimed = 0;
      R response;
      try {
        response = read.apply(this);
      } catch (PostponedRead later) {
        throw later;
      } catch (RuntimeException | Error failure) {
        release();
        throw failure;
      }
      releaseAtCompletion();
      return response;
    }

    @Override
    public synchronized void claim(long bytes) {
      if (bytes <= SMALL_BYTES) {
        if (grantedBytes == 0) {
          refuseIfFull();
        }
        return;
      }
      long limit = memory.claimLimit();
      if (bytes > limit) {
        throw tooLarge(bytes, limit);
      }
      // A read that starts again after a compaction must not block itself.
      claimed = Math.min(limit, claimed + bytes);
      if (claimed > grantedBytes) {
        release();
        claimAll();
      }
    }

    /// Claims the whole share at once, because reads that wait for parts could block each other.
    private void claimAll() {
      var ready = new CompletableFuture<@Nullable Void>();
      var open = memory.claim(claimed, () -> ready.complete(null));
      granted = open;
      grantedBytes = claimed;
      if (!open.isGranted()) {
        throw new PostponedRead(read -> resume(read, ready));
      }
    }

    private void resume(DeferredRead<?> read, CompletableFuture<@Nullable Void> ready) {
      // The client may go before the read runs again.
      read.whenComplete((_, _) -> whenCompleted.accept(this::release));
      ready
          .orTimeout(maxWait.toNanos(), TimeUnit.NANOSECONDS)
          .whenComplete(
              (_, late) -> {
                if (late == null) {
                  read.serve();
                } else {
                  read.completeExceptionally(EtcdError.TOO_MANY_REQUESTS.exception());
                }
              });
    }

    /// Returns all memory when the call has completed.
    private void releaseAtCompletion() {
      if (grantedBytes > 0) {
        whenCompleted.accept(this::release);
      }
    }

    private synchronized void release() {
      if (granted != null) {
        granted.release();
        granted = null;
        grantedBytes = 0;
      }
    }
  }
}
