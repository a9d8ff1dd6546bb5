package torture.ask;

import java.time.Duration;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import sampo.client.HeldLock;
import sampo.client.SampoClient;
import sampo.client.Session;

/// An owner that takes a lock again and again, each time with a new client and a new session. While
/// it has the lock, it does nothing but ask whether it still has it.
final class LockOwner implements Runnable {

  private static final int SHORTEST_TTL_MS = 2000;
  private static final int LONGEST_TTL_MS = 6000;
  private static final int LONGEST_WORK_MS = 500;
  private static final int TURNS_PER_CRASH = 8;
  private static final Duration MAX_TIMEOUT = Duration.ofMinutes(1);
  private static final long POLL = Duration.ofMillis(1).toNanos();

  private final String name;
  private final Access access;
  private final String lock;
  private final LongSupplier clock;
  private final BooleanSupplier isStopped;
  private final RandomGenerator random;
  private final Queue<LockTurn> turns;

  /// @param turns gets all turns of this owner
  LockOwner(
      int number,
      Access access,
      String lock,
      LongSupplier clock,
      BooleanSupplier isStopped,
      Queue<LockTurn> turns) {
    this.name = "owner " + number;
    this.access = access;
    this.lock = lock;
    this.clock = clock;
    this.isStopped = isStopped;
    this.random = new SplittableRandom(number);
    this.turns = turns;
  }

  @Override
  public void run() {
    while (!isStopped.getAsBoolean() && !Thread.currentThread().isInterrupted()) {
      try (var client = access.client("")) {
        takeTurn(client);
      } catch (ExecutionException failure) {
        // No member answered in time, or the session has ended. The next turn has a new one.
      } catch (InterruptedException stopped) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void takeTurn(SampoClient client) throws InterruptedException, ExecutionException {
    var ttl = Duration.ofMillis(random.nextInt(SHORTEST_TTL_MS, LONGEST_TTL_MS));
    Session session = get(client.openSession(ttl));
    HeldLock held = get(session.lock(lock, MAX_TIMEOUT));
    if (random.nextInt(TURNS_PER_CRASH) == 0) {
      client.close();
      work(held, Long.MAX_VALUE, LockTurn.End.CRASHED);
      return;
    }
    long work = Duration.ofMillis(random.nextInt(LONGEST_WORK_MS)).toNanos();
    work(held, clock.getAsLong() + work, LockTurn.End.RELEASED);
    if (random.nextBoolean()) {
      get(held.release());
    }
    var _ = get(session.close());
  }

  /// Works as long as the lock is held, and at most until a time.
  ///
  /// @param planned the end of the turn if the session lives until then
  private void work(HeldLock held, long until, LockTurn.End planned) {
    long first = clock.getAsLong();
    long last = Long.MIN_VALUE;
    long now = first;
    while (now < until && held.isHeld()) {
      last = now;
      LockSupport.parkNanos(POLL);
      now = clock.getAsLong();
    }
    if (last >= first) {
      var end = until != Long.MAX_VALUE && now < until ? LockTurn.End.LOST : planned;
      turns.add(new LockTurn(name, held.fencingToken(), first, last, end));
    }
  }

  private static <T> T get(CompletionStage<T> stage)
      throws InterruptedException, ExecutionException {
    return stage.toCompletableFuture().get();
  }
}
