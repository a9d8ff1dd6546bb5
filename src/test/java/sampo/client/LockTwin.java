package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;
import static sampo.client.RecipeRules.await;
import static sampo.client.RecipeRules.get;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import sampo.client.LockCaller.Call;
import sampo.coordination.FencedLock;

/// One seeded program on two fair `ReentrantLock`s and on two [FencedLock]s of two applications.
///
/// Each step is a call, an interrupt, a shutdown or a fault. It runs on the JDK's locks first,
/// until each caller has returned or waits in a queue. Then Sampo's callers, one of each
/// [CallerKind], must return the same, and the cluster must have one key for each owner and each
/// who waits.
///
/// A shutdown changes nothing for the JDK's locks. For them, a fault is an owner that unlocks.
final class LockTwin implements AutoCloseable {

  private static final int LOCKS = 2;
  private static final int APPLICATIONS = 2;

  private static final class Fair extends ReentrantLock {
    private static final long serialVersionUID = 1L;

    Fair() {
      super(true);
    }

    @Nullable Thread owner() {
      return getOwner();
    }
  }

  private record Pending(
      Call call, int lock, CompletableFuture<String> expected, CompletableFuture<String> actual) {}

  private final Random random;
  private final boolean hasFaults;
  private final SampoClient direct;
  private final String name = UUID.randomUUID().toString();
  private final List<Fair> twins = Stream.generate(Fair::new).limit(LOCKS).toList();
  private final List<SampoClient> clients;
  private final List<RenewingSession> sessions;
  private final List<LockCaller> ofTwins = new ArrayList<>();
  private final List<LockCaller> ofSampo = new ArrayList<>();
  private final Map<Integer, Pending> pending = new TreeMap<>();
  private final Map<Integer, CompletableFuture<Void>> shutdowns = new HashMap<>();

  /// The callers that have not unlocked a lost lock. Their next stray `unlock` would do that.
  private final Set<Integer> forgetful = new HashSet<>();

  private final List<String> steps = new ArrayList<>();

  LockTwin(long seed, boolean hasFaults, SampoClient direct, Supplier<SampoClient> connect) {
    this.random = new Random(seed);
    this.hasFaults = hasFaults;
    this.direct = direct;
    this.clients = Stream.generate(connect).limit(APPLICATIONS).toList();
    this.sessions = clients.stream().map(client -> client.session(RecipeRules.TTL)).toList();
    steps.add("seed " + seed);
    for (var kind : CallerKind.values()) {
      var client = clients.get(applicationOf(kind.ordinal()));
      ofTwins.add(new LockCaller(CallerKind.PLATFORM, client));
      ofSampo.add(new LockCaller(kind, client));
    }
  }

  private static int applicationOf(int caller) {
    return caller % APPLICATIONS;
  }

  private FencedLock lockOf(int caller, int lock) {
    return sessions.get(applicationOf(caller)).reentrantLock(name + "-" + lock);
  }

  private boolean owns(int caller, int lock) {
    return ofTwins.get(caller).thread().equals(twins.get(lock).owner());
  }

  /// @return the steps with their results
  List<String> run(int count) {
    try {
      for (int step = 0; step < count; step++) {
        int caller = random.nextInt(ofSampo.size());
        if (step == count * 3 / 4) {
          shutDown(applicationOf(caller));
        } else if (pending.containsKey(caller)) {
          interrupt(caller);
        } else if (hasFaults && random.nextInt(4) == 0 && shutdowns.isEmpty()) {
          fail(caller, random.nextInt(LOCKS));
        } else {
          choose(caller, random.nextInt(LOCKS));
        }
      }
      unlockAll();
      shutdowns.values().forEach(RecipeRules::get);
      return steps;
    } catch (RuntimeException | AssertionError differs) {
      throw new AssertionError(String.join("\n", steps), differs);
    }
  }

  /// Callers take the locks in one order, so each program can end.
  private void choose(int caller, int lock) {
    var call = Call.values()[random.nextInt(Call.values().length)];
    boolean owns = owns(caller, lock);
    boolean isNew = !owns && call != Call.UNLOCK && call != Call.IS_HELD;
    if (owns && random.nextBoolean()) {
      call = Call.UNLOCK;
    } else if ((isNew && shutdowns.containsKey(applicationOf(caller)))
        || (isNew && lock == 0 && owns(caller, 1))
        || (!owns && call == Call.UNLOCK && forgetful.contains(caller))) {
      call = Call.IS_HELD;
    }
    call(caller, lock, call, random.nextInt(10) == 0);
  }

  private void call(int caller, int lock, Call call, boolean isInterrupted) {
    steps.add("%d: %s of %d%s".formatted(caller, call, lock, isInterrupted ? ", interrupted" : ""));
    var expected = ofTwins.get(caller).submit(() -> make(call, twins.get(lock), isInterrupted));
    var actual = ofSampo.get(caller).submit(() -> make(call, lockOf(caller, lock), isInterrupted));
    pending.put(caller, new Pending(call, lock, expected, actual));
    compare();
  }

  private static String make(Call call, Lock lock, boolean interrupted) {
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    return call.make(lock);
  }

  private void interrupt(int caller) {
    if (random.nextInt(3) == 0) {
      steps.add(caller + " is interrupted");
      ofTwins.get(caller).thread().interrupt();
      ofSampo.get(caller).thread().interrupt();
      if (pending.get(caller).call != Call.LOCK) {
        get(pending.get(caller).expected);
      }
      compare();
    }
  }

  private void compare() {
    await(() -> pending.keySet().stream().allMatch(this::hasSettled));
    for (int caller : List.copyOf(pending.keySet())) {
      var call = pending.get(caller);
      if (call.expected.isDone()) {
        steps.add("  %d returns %s".formatted(caller, call.expected.join()));
        assertThat(get(call.actual)).isEqualTo(call.expected.join());
        pending.remove(caller);
      }
    }
    for (int lock = 0; lock < LOCKS; lock++) {
      var queue = name + "-" + lock;
      int keys = twins.get(lock).getQueueLength() + (twins.get(lock).isLocked() ? 1 : 0);
      await(() -> RecipeRules.keysOf(direct, queue).size() == keys);
    }
    assertThat(pending.values()).noneMatch(call -> call.actual.isDone());
  }

  private boolean hasSettled(int caller) {
    var call = pending.get(caller);
    var twin = twins.get(call.lock);
    var thread = ofTwins.get(caller).thread();
    if (call.expected.isDone()) {
      return true;
    }
    boolean isUnlocking =
        pending.values().stream()
            .anyMatch(other -> !other.call.mayWait() && !other.expected.isDone());
    var owner = twin.owner();
    return !isUnlocking && twin.hasQueuedThread(thread) && owner != null && !owner.equals(thread);
  }

  /// Closes a session and its client from another thread, which ends the calls that wait.
  private void shutDown(int application) {
    for (int caller : List.copyOf(pending.keySet())) {
      if (applicationOf(caller) == application) {
        return;
      }
    }
    steps.add("application %d shuts down".formatted(application));
    shutdowns.put(application, sessions.get(application).closeAsync().toCompletableFuture());
    if (random.nextBoolean()) {
      clients.get(application).close();
    }
    compare();
  }

  /// Deletes the key of an owner, or revokes its lease if nobody else needs that.
  private void fail(int caller, int lock) {
    if (!owns(caller, lock)) {
      return;
    }
    var fenced = lockOf(caller, lock);
    var fence = get(ofSampo.get(caller).submit(fenced::fence));
    var lost = get(ofSampo.get(caller).submit(fenced::lost));
    var session = sessions.get(applicationOf(caller));
    boolean revokes =
        session.heldLocks() == 1
            && pending.keySet().stream().noneMatch(c -> applicationOf(c) == applicationOf(caller));
    steps.add("%d loses %d with its %s".formatted(caller, lock, revokes ? "lease" : "key"));
    if (revokes) {
      get(direct.revokeLease(get(session.current()).lease()));
    } else {
      get(direct.delete(fence.key()));
    }
    get(lost);
    int count = get(ofTwins.get(caller).submit(() -> unlockWholly(twins.get(lock))));
    if (random.nextBoolean()) {
      forgetful.add(caller);
      assertThat(get(ofSampo.get(caller).submit(fenced::isHeldByCurrentThread))).isFalse();
    } else {
      var results =
          IntStream.range(0, count)
              .mapToObj(_ -> get(ofSampo.get(caller).submit(() -> Call.UNLOCK.make(fenced))));
      assertThat(results.filter(result -> !result.equals("true")))
          .containsExactly("LockLostException");
    }
    compare();
  }

  private static int unlockWholly(Fair twin) {
    int count = twin.getHoldCount();
    IntStream.range(0, count).forEach(_ -> twin.unlock());
    return count;
  }

  private void unlockAll() {
    while (twins.stream().anyMatch(Fair::isLocked)) {
      for (int caller = 0; caller < ofSampo.size(); caller++) {
        for (int lock = LOCKS - 1; lock >= 0; lock--) {
          if (!pending.containsKey(caller) && owns(caller, lock)) {
            call(caller, lock, Call.UNLOCK, false);
          }
        }
      }
    }
    assertThat(pending).isEmpty();
  }

  @Override
  public void close() {
    ofTwins.forEach(LockCaller::close);
    ofSampo.forEach(LockCaller::close);
    clients.forEach(SampoClient::close);
  }
}
