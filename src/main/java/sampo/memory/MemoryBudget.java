package sampo.memory;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import sampo.fairness.Backlog;
import sampo.fairness.FairQueue;
import sampo.fairness.Flow;
import sampo.fairness.Priority;

/// An account of memory that clients make this member hold.
///
/// - A large request or response *claims* all of its memory at once, and waits without a thread if
///   there is too little. A claim is never granted in parts: two that wait for each other's part
///   would wait for ever.
/// - The claims of one connection are granted in order, and together hold at most its share, so
///   that others usually find free memory. Connections that wait take turns in a [FairQueue].
/// - A client of HTTP needs a connection for each request, so all its connections have one share
///   ([#claimForClient]). Its oldest and its newest claim are granted alternately: several programs
///   may have the same address, and the stalled requests of one must not keep the others waiting.
/// - Memory for small things, or for things that exist already, is *taken*, even above the limit.
///   Callers admit nothing new while the budget is [full][#isFull], and nothing of clients that
///   hold much while it is [tight][#isTight].
///
/// Invariant: a claim is granted above the limits only while no other claim holds memory. Otherwise
/// the calls that wait behind it could keep it waiting for ever. Thread-safe.
public final class MemoryBudget {

  /// The part of the limit above which the rest is kept for clients that hold little.
  private static final double TIGHT = 0.85;

  /// The most that the claims of one connection hold, unless it has only one. More would not make a
  /// connection faster.
  private static final long MAX_SHARE_BYTES = 32L << 20;

  private final LongSupplier limit;
  private final LongSupplier claimLimit;
  private final Runnable exceeded;
  private final LongSupplier nanoTime;
  private final Map<Flow, Account> accounts = new HashMap<>();

  /// The next waiting claim of each account that is within its share.
  private final FairQueue<Claim> turns = new FairQueue<>(_ -> {});

  private final SequencedSet<Runnable> awaitingRoom = new LinkedHashSet<>();
  private volatile long held;
  private volatile long claimed;
  private int waiting;
  private int waitingOfClients;
  private long delayed;
  private long waitedNanos;

  /// A budget that claims can use as a whole, and whose clock stands still: it reports no delays.
  ///
  /// @param limit the most bytes; it may change at any time, which affects later grants only
  public MemoryBudget(LongSupplier limit) {
    this(limit, limit, () -> {}, () -> 0);
  }

  /// @param limit the most bytes; it may change at any time, which affects later grants only
  /// @param claimLimit the most bytes of all claims together; the rest is left for what is taken
  /// @param exceeded called after memory was taken above the limit; it must be short
  /// @param nanoTime the clock by which waits are measured
  public MemoryBudget(
      LongSupplier limit, LongSupplier claimLimit, Runnable exceeded, LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.exceeded = exceeded;
    this.limit = limit;
    this.claimLimit = claimLimit;
  }

  LongSupplier clock() {
    return nanoTime;
  }

  /// The claims of one connection or client. It exists while one of them is open.
  private final class Account {
    final Flow key;
    final boolean isOfClient;
    final SequencedSet<Claim> waiting = new LinkedHashSet<>();

    /// The waiting claim that is among the [#turns].
    FairQueue.@Nullable Waiting<Claim> turn;

    boolean isNewestNext;
    long holds;
    int open;

    Account(Flow key, boolean isOfClient) {
      this.key = key;
      this.isOfClient = isOfClient;
    }

    void countWaiting(int claims) {
      MemoryBudget.this.waiting += claims;
      waitingOfClients += isOfClient ? claims : 0;
    }
  }

  /// Some memory that was asked for.
  public final class Claim {
    private final long bytes;
    private final Flow flow;
    private final Account account;
    private final Runnable granted;
    private State state = State.WAITING;
    private boolean isImmediate;
    private long since;

    private Claim(long bytes, Flow flow, Account account, Runnable granted) {
      this.bytes = bytes;
      this.flow = flow;
      this.account = account;
      this.granted = granted;
    }

    /// Whether the memory was granted at once, so that the callback is never called.
    public boolean isImmediate() {
      return isImmediate;
    }

    /// Whether the memory may be used.
    public boolean isGranted() {
      synchronized (MemoryBudget.this) {
        return state == State.GRANTED;
      }
    }

    /// Returns the memory of a granted claim to other connections. Until [#release] it still counts
    /// in the share of its own, which thus has no more in progress than before.
    void suspend() {
      List<Runnable> next;
      synchronized (MemoryBudget.this) {
        count(-bytes);
        state = State.SUSPENDED;
        next = grantNext();
      }
      next.forEach(Runnable::run);
    }

    /// Returns the memory, or stops to wait for it. A second call has no effect.
    ///
    /// @return whether the claim was open until now
    public boolean release() {
      List<Runnable> next;
      synchronized (MemoryBudget.this) {
        if (state == State.RELEASED) {
          return false;
        }
        if (state == State.WAITING) {
          account.countWaiting(-1);
          account.waiting.remove(this);
          if (account.turn != null && account.turn.item() == this) {
            var _ = turns.remove(account.turn);
            account.turn = null;
          }
        } else {
          count(state == State.GRANTED ? -bytes : 0);
          account.holds -= bytes;
        }
        state = State.RELEASED;
        if (--account.open == 0) {
          accounts.remove(account.key);
        }
        queueNext(account);
        next = grantNext();
      }
      next.forEach(Runnable::run);
      return true;
    }
  }

  private enum State {
    WAITING,
    GRANTED,
    SUSPENDED,
    RELEASED
  }

  /// Claims memory.
  ///
  /// @param bytes at most [#claimLimit]
  /// @param granted called if the claim is not granted at once but later, on the thread that has
  ///   released memory; it must be short
  public synchronized Claim claim(long bytes, Flow flow, Runnable granted) {
    return claim(
        accounts.computeIfAbsent(flow, key -> new Account(key, false)), bytes, flow, granted);
  }

  /// As [#claim], within one share for all connections of [Flow#client].
  synchronized Claim claimForClient(long bytes, Flow flow, Runnable granted) {
    var account = accounts.computeIfAbsent(flow.client(), key -> new Account(key, true));
    return claim(account, bytes, flow, granted);
  }

  private Claim claim(Account account, long bytes, Flow flow, Runnable granted) {
    var claim = new Claim(bytes, flow, account, granted);
    account.open++;
    if (turns.isEmpty() && account.waiting.isEmpty() && isWithinShare(claim) && fits(claim)) {
      claim.isImmediate = true;
      grant(claim);
    } else {
      account.countWaiting(1);
      claim.since = nanoTime.getAsLong();
      account.waiting.add(claim);
      // Only a release grants turns, so a later claim that fits would block the other accounts.
      if (account.waiting.size() == 1) {
        queueNext(account);
      }
    }
    return claim;
  }

  private boolean isWithinShare(Claim claim) {
    long holds = claim.account.holds;
    return holds == 0 || holds + claim.bytes <= Math.min(MAX_SHARE_BYTES, claimLimit() / 2);
  }

  private boolean fits(Claim claim) {
    return claimed == 0
        || (claimed + claim.bytes <= claimLimit()
            && (held == claimed || held + claim.bytes <= limit() * TIGHT));
  }

  private void queueNext(Account account) {
    if (account.turn != null || account.waiting.isEmpty()) {
      return;
    }
    var next = account.isNewestNext ? account.waiting.getLast() : account.waiting.getFirst();
    if (isWithinShare(next)) {
      var flow = next.flow.withAddressAsUser();
      account.turn =
          turns.add(next, flow, Priority.BULK, next.bytes, next.since, FairQueue.NO_TIMEOUT);
    }
  }

  private void grant(Claim claim) {
    count(claim.bytes);
    claim.account.holds += claim.bytes;
    claim.state = State.GRANTED;
  }

  private void count(long bytes) {
    add(bytes);
    long now = claimed + bytes;
    claimed = now;
  }

  private synchronized long add(long bytes) {
    long now = held + bytes;
    held = now;
    return now;
  }

  /// Grants what fits, and returns the callbacks to run without the lock.
  private List<Runnable> grantNext() {
    if (turns.isEmpty() && awaitingRoom.isEmpty()) {
      return List.of();
    }
    var callbacks = new ArrayList<Runnable>();
    if (!isTight()) {
      callbacks.addAll(awaitingRoom);
      awaitingRoom.clear();
    }
    long now = nanoTime.getAsLong();
    for (var next = turns.peek(now); next != null && fits(next.item()); next = turns.peek(now)) {
      var claim = next.item();
      var _ = turns.poll(now);
      claim.account.waiting.remove(claim);
      claim.account.countWaiting(-1);
      claim.account.turn = null;
      claim.account.isNewestNext = claim.account.isOfClient && !claim.account.isNewestNext;
      delayed++;
      waitedNanos += now - claim.since;
      grant(claim);
      callbacks.add(claim.granted);
      queueNext(claim.account);
    }
    return List.copyOf(callbacks);
  }

  /// Takes memory until [#giveBack].
  ///
  /// @return whether there was enough; if not, the caller returns the memory as soon as it can
  public boolean take(long bytes) {
    long now = add(bytes);
    long most = limit();
    if (now > most) {
      exceeded.run();
    }
    return now <= most;
  }

  /// Returns memory that was taken.
  public void giveBack(long bytes) {
    List<Runnable> next;
    synchronized (this) {
      add(-bytes);
      next = grantNext();
    }
    next.forEach(Runnable::run);
  }

  /// Registers a callback for when the budget is no longer tight. It runs once, on the thread that
  /// has returned memory, and must be short.
  ///
  /// @return false if the budget is not tight, and the callback was not registered
  public synchronized boolean awaitRoom(Runnable callback) {
    if (!isTight()) {
      return false;
    }
    awaitingRoom.add(callback);
    return true;
  }

  /// Forgets a callback of [#awaitRoom], and returns whether it was still waiting.
  public synchronized boolean cancel(Runnable callback) {
    return awaitingRoom.remove(callback);
  }

  /// Whether the limit is reached, so that nothing new may be admitted.
  public boolean isFull() {
    return held >= limit();
  }

  /// Whether the rest is kept for clients that hold little.
  public boolean isTight() {
    return held >= limit() * TIGHT;
  }

  /// The bytes from which on the budget is tight.
  long tightLimit() {
    return (long) (limit() * TIGHT);
  }

  /// Whether a claim waits for memory that other connections hold, even those of its own client.
  synchronized boolean isContended() {
    return !turns.isEmpty() || waitingOfClients > 0;
  }

  /// Whether some client lacks memory that others hold.
  public boolean isScarce() {
    return isContended() || isTight();
  }

  /// The most bytes that can be held now.
  public long limit() {
    return limit.getAsLong();
  }

  /// The most bytes that claims can hold now.
  public long claimLimit() {
    return claimLimit.getAsLong();
  }

  /// The bytes that are taken and those of all granted claims.
  public long held() {
    return held;
  }

  /// The bytes that are taken. An estimate while a claim is granted or released.
  long taken() {
    return held - claimed;
  }

  /// The number of claims that wait.
  public synchronized int waiting() {
    return waiting;
  }

  /// The claims that wait, with their bytes as costs.
  public synchronized Backlog backlog() {
    long now = nanoTime.getAsLong();
    var delays =
        accounts.values().stream()
            .flatMap(account -> account.waiting.stream())
            .collect(Collectors.groupingBy(claim -> claim.flow))
            .values()
            .stream()
            .map(claims ->
                new Backlog.Delay(
                    claims.getFirst().flow,
                    Priority.BULK,
                    claims.size(),
                    claims.stream().mapToLong(claim -> claim.bytes).sum(),
                    now - claims.getFirst().since))
            .sorted(Comparator.comparingLong(Backlog.Delay::nanos).reversed());
    return new Backlog(delays.toList(), delayed, waitedNanos, 0);
  }
}
