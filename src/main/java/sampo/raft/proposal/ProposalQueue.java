package sampo.raft.proposal;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import sampo.etcd.EtcdError;
import sampo.fairness.Backlog;
import sampo.fairness.FairQueue;
import sampo.fairness.Flow;
import sampo.fairness.Priority;

/// Encoded proposals that wait for the Raft actor. This is the last place where the writes of
/// different clients can change their order. Thread-safe.
///
/// 1. A proposal is ready at once if none waits and it fits into the [ProposalWindow].
/// 2. Otherwise it waits in a [FairQueue], until applied proposals make room in the window.
/// 3. A small proposal of a client that has no other one waiting bypasses both, up to a limit. So a
///    modest client waits only for what is in flight already.
/// 4. One message wakes the Raft actor for all proposals that become ready until it takes them.
///    Those whose clients no longer wait are dropped.
///
/// A small window costs throughput, because batches are smaller. It helps nobody if many
/// connections write alike and nobody reads, so the window then grows with their number.
///
/// The limits count each proposal until its client has a response, because after the queue it is in
/// the log and in messages to other members. Beyond them, the client with the most waiting cost is
/// rejected.
public final class ProposalQueue {

  /// @param maxCount the most proposals whose clients wait
  /// @param maxBytes the greatest size of these proposals
  /// @param minWindow the cost that may always be in flight
  /// @param lostAfter the time without an applied proposal after which those in flight no longer
  ///   count, because a connection to the leader may have lost them
  public record Limits(int maxCount, long maxBytes, long minWindow, Duration lostAfter) {}

  /// How long the window stays small after a linearizable read or a lease renewal.
  private static final long READERS_NANOS = Duration.ofSeconds(3).toNanos();

  private final Limits limits;
  private final PendingReplies pending;
  private final LongSupplier nanoTime;
  private final Runnable wake;
  private final ProposalWindow window;

  /// Timeouts are those of [PendingReplies].
  private final FairQueue<PendingReply<?>> waiting = new FairQueue<>(_ -> {});

  private List<PendingReply<?>> ready = new ArrayList<>();
  private boolean woken;
  private int count;
  private long bytes;

  /// The position in the window of the last proposal that the Raft actor has got.
  private long lastTaken;

  /// The cost of the pending proposals that have bypassed the window.
  private long bypassing;

  /// The progress of the window that [#sweep] has seen last, and since when.
  private long releasedAtSweep;

  private long stalledSince;

  /// The most connections whose small proposals have waited together lately.
  private int writers;

  private volatile boolean readSinceSweep;
  private boolean hasReaders;
  private long lastRead;

  /// @param pending has the replies of all proposals that are submitted
  /// @param wake tells the Raft actor to take the proposals
  public ProposalQueue(Limits limits, PendingReplies pending, Runnable wake) {
    this.limits = limits;
    this.pending = pending;
    this.nanoTime = pending.clock();
    this.wake = wake;
    this.window = new ProposalWindow(limits.minWindow());
  }

  /// Adds a proposal. If the queue is full, this reply or those of a heavier client fail with
  /// TOO_MANY_REQUESTS.
  ///
  /// @param reply the reply that the client waits for
  public void submit(ByteString proposal, PendingReply<?> reply, Flow flow, ProposalCost cost) {
    List<PendingReply<?>> rejected = List.of();
    boolean wakes;
    synchronized (this) {
      if (!reply.enter(this, proposal)) {
        return;
      }
      count++;
      bytes += proposal.size();
      if (isOverfull()) {
        delay(reply, flow, cost);
        rejected = rejectHeaviest();
      } else {
        place(reply, flow, cost);
      }
      wakes = needsWake();
    }
    rejected.forEach(one -> pending.withdraw(one, EtcdError.TOO_MANY_REQUESTS.exception()));
    wakeIf(wakes);
  }

  private void place(PendingReply<?> reply, Flow flow, ProposalCost cost) {
    if (waiting.isEmpty() && window.fits(cost.units())) {
      send(reply, cost.units());
    } else if (cost.priority() != Priority.BULK
        && bypassing + cost.units() <= limits.minWindow() / 4
        && !waiting.hasItems(flow, cost.priority())) {
      reply.bypassCost = cost.units();
      bypassing += cost.units();
      send(reply, 0);
    } else {
      delay(reply, flow, cost);
    }
  }

  private void send(PendingReply<?> reply, long cost) {
    reply.position = window.send(cost);
    ready.add(reply);
  }

  private void delay(PendingReply<?> reply, Flow flow, ProposalCost cost) {
    reply.waiting =
        waiting.add(
            reply, flow, cost.priority(), cost.units(), reply.sinceNanos(), FairQueue.NO_TIMEOUT);
    writers = Math.max(writers, waiting.flows(Priority.SMALL));
    reserveForWriters();
  }

  /// Smaller batches cost CPU time, so the window grows with the number of writing connections. It
  /// does not while a linearizable read or a lease renewal would wait behind their proposals.
  private void reserveForWriters() {
    window.reserveFor(hasReaders || readSinceSweep ? 0 : writers);
  }

  /// Notes a request that waits for a read index, and so for the proposals in flight.
  public void noteRead() {
    if (!readSinceSweep) {
      readSinceSweep = true;
      synchronized (this) {
        reserveForWriters();
      }
    }
  }

  private boolean isOverfull() {
    return count > limits.maxCount() || bytes > limits.maxBytes();
  }

  /// Ends at the latest with the proposal that has made the queue overfull.
  private List<PendingReply<?>> rejectHeaviest() {
    var rejected = new ArrayList<PendingReply<?>>();
    while (isOverfull()) {
      var reply = requireNonNull(waiting.rejectHeaviest()).item();
      reply.waiting = null;
      forget(reply);
      rejected.add(reply);
    }
    return rejected;
  }

  /// Notes that a request is no longer pending: it was applied, has failed or has timed out.
  void left(PendingReply<?> reply) {
    boolean wakes;
    synchronized (this) {
      if (reply.waiting != null) {
        waiting.remove(reply.waiting);
        reply.waiting = null;
      } else if (reply.index() > 0 && reply.bypassCost == 0) {
        long latency = nanoTime.getAsLong() - reply.takenNanos();
        window.applied(reply.position, latency, !waiting.isEmpty());
      } else {
        window.release(reply.position);
      }
      forget(reply);
      wakes = needsWake();
    }
    wakeIf(wakes);
  }

  private void forget(PendingReply<?> reply) {
    if (reply.bytes >= 0) {
      count--;
      bytes -= reply.bytes;
      bypassing -= reply.bypassCost;
      reply.bytes = -1;
      var _ = reply.release();
    }
  }

  /// Whether the caller must wake the Raft actor, after it has released the lock.
  private boolean needsWake() {
    boolean wakes = !woken && (!ready.isEmpty() || (window.hasRoomForBatch() && nextFits()));
    woken |= wakes;
    return wakes;
  }

  private boolean nextFits() {
    var next = waiting.peek(0);
    return next != null && (next.item().isDone() || window.fits(next.cost()));
  }

  private void wakeIf(boolean wakes) {
    if (wakes) {
      wake.run();
    }
  }

  /// Takes the proposals whose turn it is. Only the Raft actor calls it.
  public ProposalBatch take() {
    long now = nanoTime.getAsLong();
    var taken = new ArrayList<Taken>();
    var abandoned = new ArrayList<PendingReply<?>>();
    boolean wakes;
    synchronized (this) {
      woken = false;
      while (nextFits()) {
        var next = requireNonNull(waiting.poll(now));
        next.item().waiting = null;
        send(next.item(), next.item().isDone() ? 0 : next.cost());
      }
      for (var reply : ready) {
        reply.taken(now);
        if (reply.isDone() || reply.bytes < 0) {
          // It must not release the proposals before it, which may be in flight.
          reply.position = 0;
          abandoned.add(reply);
        } else {
          lastTaken = reply.position;
          taken.add(new Taken(reply, reply.release()));
        }
      }
      ready = new ArrayList<>();
      window.rewind(lastTaken);
      wakes = needsWake();
    }
    abandoned.forEach(pending::forget);
    wakeIf(wakes);
    return new Batch(taken);
  }

  /// Keeps proposals that were lost from blocking the window. Must be called a few times a second.
  public void sweep() {
    long now = nanoTime.getAsLong();
    boolean wakes;
    synchronized (this) {
      // Without a leader nothing is taken.
      ready.removeIf(reply -> reply.bytes < 0);
      if (readSinceSweep) {
        readSinceSweep = false;
        hasReaders = true;
        lastRead = now;
      }
      hasReaders &= now - lastRead < READERS_NANOS;
      writers = Math.max(writers * 7 / 8, waiting.flows(Priority.SMALL));
      reserveForWriters();
      if (waiting.isEmpty() || window.released() != releasedAtSweep) {
        releasedAtSweep = window.released();
        stalledSince = now;
      } else if (now - stalledSince >= limits.lostAfter().toNanos()) {
        window.releaseAll();
      }
      wakes = needsWake();
    }
    wakeIf(wakes);
  }

  /// The bytes of the proposals whose clients wait.
  public synchronized long bytes() {
    return bytes;
  }

  /// The clients whose proposals wait for the window.
  public synchronized Backlog backlog() {
    return waiting.backlog(nanoTime.getAsLong());
  }

  private record Taken(PendingReply<?> reply, ByteString proposal) {}

  /// Proposals that were taken together. Not thread-safe: the Raft actor owns it.
  private static final class Batch implements ProposalBatch {

    private final List<Taken> taken;

    /// The first proposal whose client may still wait.
    private int first;

    private Batch(List<Taken> taken) {
      this.taken = taken;
    }

    @Override
    public List<ByteString> awaited() {
      var awaited = new ArrayList<ByteString>(taken.size() - first);
      for (Taken one : taken.subList(first, taken.size())) {
        if (!one.reply().isDone()) {
          awaited.add(one.proposal());
        }
      }
      return awaited;
    }

    @Override
    public boolean isOver() {
      while (first < taken.size() && taken.get(first).reply().isDone()) {
        first++;
      }
      return first == taken.size();
    }
  }
}
