package sampo.components;

import actors.DiskWriter;
import actors.ElectionCause;
import actors.JournalFailure;
import actors.RaftContext;
import actors.RaftStatus;
import actors.RoleName;
import actors.peers.Handshake;
import actors.peers.PeerAddresses;
import actors.peers.RemovedFromCluster;
import actors.peers.SecondCluster;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.config.InvalidSettings;
import sampo.raft.EntryId;
import sampo.raft.MemberId;
import sampo.raft.Membership;
import sampo.raft.impairment.Candidacy;
import sampo.util.time.Time;

/// The last status that a member's Raft actor has published, and the failure that stopped the
/// member. Thread-safe.
public final class MemberStatus implements RaftContext.Listener {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.raft");

  /// The failure of a part outside of the actors, such as the files of the store. The message tells
  /// an operator the cause, and what to do.
  public static final class PartFailure extends RuntimeException {
    private static final long serialVersionUID = 1;

    public PartFailure(String message, Throwable cause) {
      super(message, cause);
    }
  }

  /// The reason for an election that this member has caused.
  ///
  /// @param term the term that it has started, or in which it has given up its lead
  public record Cause(long term, ElectionCause cause) {}

  /// Enough for the elections that the web page shows.
  private static final int KEPT_CAUSES = 64;

  private final Deque<Cause> causes = new ArrayDeque<>();
  private final Candidacy candidacy = new Candidacy();
  private final String name;
  private final Duration stallAfter;
  private final Consumer<Membership> onMembers;
  private final LongSupplier applied;
  private final PeerAddresses peers;
  private final Time time;
  private final CountDownLatch recovered = new CountDownLatch(1);
  private volatile RaftStatus status;
  private volatile boolean hasLostData;
  private volatile EntryId recoveredEnd = EntryId.ZERO;
  private volatile long refusedProposals;
  private final AtomicLong diskStalls = new AtomicLong();

  /// The beginning of each write that stalls, as [Time#nanoTime].
  private final Map<DiskWriter, Long> stalledSince = new ConcurrentHashMap<>();

  private final Map<List<MemberId>, String> missingVotes = new ConcurrentHashMap<>();
  private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
  private volatile @Nullable PartFailure storeFailure;

  /// @param name the member's name, for the log
  /// @param stallAfter the duration of a write after which the disk counts as stalled
  /// @param onMembers called when the log names other members
  /// @param applied the last index that the store has applied
  MemberStatus(
      String name,
      MemberId self,
      Duration stallAfter,
      Consumer<Membership> onMembers,
      LongSupplier applied,
      PeerAddresses peers,
      Time time) {
    this.peers = peers;
    this.applied = applied;
    this.time = time;
    this.name = name;
    this.onMembers = onMembers;
    this.stallAfter = stallAfter;
    this.status =
        new RaftStatus(
            self, RoleName.RECOVERING, 0, null, 0, 0, 0, 0, List.of(), true, false, false);
  }

  public RaftStatus status() {
    var now = status.withApplied(applied.getAsLong());
    return stalls(DiskWriter.STORE) ? now.withStall() : now;
  }

  @Override
  public void members(Membership now) {
    onMembers.accept(now);
  }

  @Override
  public void lostData(boolean isLost) {
    hasLostData = isLost;
  }

  /// Whether the member has lost its data, and may not vote yet.
  public boolean hasLostData() {
    return hasLostData;
  }

  public @Nullable MemberId leader() {
    return status.leader();
  }

  /// Whether the member has no data and has not taken part in the cluster yet. False until the
  /// journal has been read.
  boolean isNew() {
    var now = status;
    return now.role() != RoleName.RECOVERING && now.term() == 0;
  }

  /// Whether neither the log nor the store has an entry. False until the journal has been read.
  boolean hasNoEntry() {
    var now = status;
    return now.role() != RoleName.RECOVERING && now.lastIndex() == 0 && applied.getAsLong() == 0;
  }

  @Override
  public void recovered(EntryId last) {
    recoveredEnd = last;
  }

  /// The last entry of the log at the startup.
  public EntryId recoveredEnd() {
    return recoveredEnd;
  }

  /// Whether the store has applied all entries that the log had at the startup.
  boolean hasReplayed() {
    return status.role() != RoleName.RECOVERING && applied.getAsLong() >= recoveredEnd.index();
  }

  /// Whether the member has stopped because it has begun a [SecondCluster].
  public boolean isSecondCluster() {
    return hasFailed() && failure.join() instanceof SecondCluster;
  }

  /// Whether the member has stopped because peers reject it.
  public boolean wasRejected() {
    return hasFailed() && failure.join() instanceof Handshake.RefusedByPeers;
  }

  /// Waits until the journal has been recovered or the member has failed.
  ///
  /// @return false if the time ended first
  public boolean awaitRecovery(long millis) throws InterruptedException {
    return recovered.await(millis, TimeUnit.MILLISECONDS);
  }

  /// Notes a failure that stops the member. The first one is the reason of all others.
  public void fail(Throwable cause) {
    failure.complete(cause);
    recovered.countDown();
  }

  /// Notes why the member will stop. The failures that follow from it do not count.
  public void explainBy(PartFailure reason) {
    storeFailure = reason;
  }

  public boolean hasFailed() {
    return failure.isDone();
  }

  /// Whether the member has failed because its log is lost or damaged.
  public boolean hasLostLog() {
    // A corrupt store says nothing about the journal.
    return hasFailed()
        && !(failure.join() instanceof PartFailure)
        && JournalFailure.isLossOfLog(failure.join());
  }

  /// Whether the member has stopped because its cluster has removed it.
  public boolean wasRemoved() {
    return hasFailed() && failure.join() instanceof RemovedFromCluster;
  }

  /// Runs a short task once the member has failed, at once if it has failed already.
  public void whenFailed(Runnable task) {
    var _ = failure.thenRun(task);
  }

  /// The reason why a step of the start has failed. If the member has stopped in the meantime, the
  /// step has failed because of that, and its own exception would mislead the operator.
  public RuntimeException reasonOf(RuntimeException symptom) {
    return hasFailed() && !(symptom instanceof InvalidSettings)
        ? new InvalidSettings(explainFailure())
        : symptom;
  }

  /// One line that says why the member stopped and what an operator can do.
  public String explainFailure() {
    var store = storeFailure;
    if (store != null) {
      return String.valueOf(store.getMessage());
    }
    if (!hasFailed()) {
      return "its actor system ended, for a reason that was logged before";
    }
    return failure.join() instanceof PartFailure part
        ? String.valueOf(part.getMessage())
        : JournalFailure.explain(failure.join());
  }

  @Override
  public void status(RaftStatus status) {
    if (status.diskStalls() != this.status.diskStalls()) {
      noteStall(DiskWriter.JOURNAL, status.diskStalls());
    }
    if (status.leader() != null && this.status.leader() == null) {
      missingVotes.clear();
    }
    this.status = status;
    recovered.countDown();
  }

  /// Notes the beginning or the end of a stall. The calls for one writer alternate.
  public void noteStall(DiskWriter writer, boolean begins) {
    long now = time.nanoTime();
    if (begins) {
      diskStalls.incrementAndGet();
      stalledSince.put(writer, now - stallAfter.toNanos());
      LOGGER.warn(
          "{}: the disk stalls, or the machine is overloaded: a write to the {} is not complete"
              + " after {} ms",
          name,
          writer.label(),
          stallAfter.toMillis());
    } else {
      long since = Objects.requireNonNullElse(stalledSince.remove(writer), now);
      LOGGER.info(
          "{}: the write to the {} is complete after {} ms",
          name,
          writer.label(),
          TimeUnit.NANOSECONDS.toMillis(now - since));
    }
  }

  /// Whether a write of a component has taken longer than `sampo.journal.stall-after`, and still
  /// waits.
  public boolean stalls(DiskWriter writer) {
    return stalledSince.containsKey(writer);
  }

  /// The number of times that the disk has stalled.
  long diskStalls() {
    return diskStalls.get();
  }

  @Override
  public void transition(MemberId member, RoleName role, long term, String what) {
    LOGGER.info("{} ({}) {}@{}: {}", name, member, role, term, what);
  }

  @Override
  public synchronized void causesElection(long term, ElectionCause cause) {
    causes.add(new Cause(term, cause));
    if (causes.size() > KEPT_CAUSES) {
      causes.remove();
    }
    if (cause == ElectionCause.STANDSTILL) {
      candidacy.noteStall(time.nanoTime());
    }
  }

  /// Whether a leader may hand over to this member automatically.
  public Candidacy candidacy() {
    return candidacy;
  }

  /// The reasons for the last elections that this member has caused, the oldest first.
  public synchronized List<Cause> causes() {
    return List.copyOf(causes);
  }

  /// Called by the Raft actor only. Logs refusals number 1, 2, 4, 8 and so on, so that another
  /// member cannot fill the log.
  @Override
  @SuppressWarnings("NonAtomicVolatileUpdate") // one thread writes
  public void refused(MemberId from, Exception reason) {
    refusedProposals++;
    if (Long.bitCount(refusedProposals) == 1) {
      LOGGER.warn(
          "{} dropped a proposal that {} has forwarded: {}; {} so far. Both members should run the"
              + " same release",
          name,
          from,
          reason.getMessage(),
          refusedProposals);
    }
  }

  /// Called by the Raft actor only. The status of a member without a leader has the last reason of
  /// each voter.
  @Override
  public void noVote(MemberId voter, MemberId candidate, long term, String why) {
    LOGGER.debug("{}: {} has not voted for {} in term {}: {}", name, voter, candidate, term, why);
    if (leader() == null) {
      missingVotes.put(
          List.of(voter, candidate),
          "%s has not voted for %s in term %d: %s".formatted(voter, candidate, term, why));
    }
  }

  /// The reasons why no leader has been elected, one line for each vote that is missing. Empty
  /// while a leader is known.
  public List<String> missingVotes() {
    return missingVotes.values().stream().sorted().toList();
  }

  /// The running peers that have another history than this member, and exchange nothing with it.
  public Set<MemberId> divergedPeers() {
    return peers.fence().divergedPeers();
  }

  /// The errors for the status: another history, or else the [#missingVotes] that it would cause.
  public List<String> errors() {
    var diverged = divergedPeers();
    return diverged.isEmpty()
        ? missingVotes()
        : List.of(Handshake.explainDivergence(diverged, peers.clusterId()));
  }

  /// The number of forwarded proposals that this member has dropped as leader, because they may not
  /// enter the log.
  long refusedProposals() {
    return refusedProposals;
  }
}
