package sampo.raft.impairment;

import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import sampo.raft.MemberId;
import sampo.raft.proposal.ReadBatch;

/// Measures health on the path of the work: by a linearizable read of nothing, once in an election
/// timeout. It needs a read index from the leader and all committed entries, whereas heartbeats
/// also pass a link that works in one direction, or only for small packets. Not thread-safe.
public final class ReadProbe {

  /// The state of the latest read.
  public enum Result {
    SERVED,
    /// It is new, or the member has no leader, or is catching up.
    WAITING,
    /// For an election timeout, the leader has sent no read index.
    LACKS_INDEX,
    /// For an election timeout, none of the entries up to the read index has arrived.
    LACKS_ENTRIES;

    public boolean isStuck() {
      return this == LACKS_INDEX || this == LACKS_ENTRIES;
    }
  }

  /// The election timeouts after which a read is submitted again, as a client would do.
  private static final int RETRY_AFTER = 7;

  private static final class Read implements ReadBatch {
    volatile boolean hasIndex;
    volatile boolean isServed;
    volatile boolean isReplaced;

    @Override
    public boolean isExpired() {
      return isReplaced;
    }

    @Override
    public void indexed() {
      hasIndex = true;
    }

    @Override
    public void serve() {
      isServed = true;
    }
  }

  private final long electionTimeout;
  private final Consumer<ReadBatch> raft;
  private @Nullable Read read;
  private @Nullable MemberId leader;
  private long submitted;
  private long progressed;
  private long position;
  private long appliedIndex;
  private long appliedAt;

  /// @param raft submits a read to the Raft actor
  public ReadProbe(Duration electionTimeout, Consumer<ReadBatch> raft) {
    this.electionTimeout = electionTimeout.toNanos();
    this.raft = raft;
  }

  /// Checks the latest read, and begins the next one. Must be called several times a second.
  ///
  /// @param received any number that grows when entries arrive, or chunks of a large one
  public Result observe(long nanos, Vitals own, long received) {
    boolean isCatchingUp =
        position != received + own.appliedIndex() || own.appliedIndex() < own.commitIndex();
    boolean isLeaderSteady = leader != null && Objects.equals(leader, own.leader());
    position = received + own.appliedIndex();
    appliedAt = own.appliedIndex() == appliedIndex ? appliedAt : nanos;
    appliedIndex = own.appliedIndex();
    leader = own.leader();
    Read latest = read;
    if (latest == null || latest.isServed) {
      if (latest == null || !isLeaderSteady || nanos - submitted >= electionTimeout) {
        submit(new Read(), nanos);
      }
      progressed = nanos;
      return latest == null ? Result.WAITING : Result.SERVED;
    }
    if (!isLeaderSteady || (latest.hasIndex && isCatchingUp)) {
      progressed = nanos;
    } else if (nanos - submitted >= RETRY_AFTER * electionTimeout) {
      var again = new Read();
      again.hasIndex = latest.hasIndex;
      latest.isReplaced = true;
      submit(again, nanos);
    }
    if (nanos - progressed < electionTimeout) {
      return Result.WAITING;
    }
    return latest.hasIndex ? Result.LACKS_ENTRIES : Result.LACKS_INDEX;
  }

  /// Whether the member has applied an entry in the last two election timeouts.
  public boolean appliesEntries(long nanos) {
    return appliedIndex > 0 && nanos - appliedAt < 2 * electionTimeout;
  }

  private void submit(Read next, long nanos) {
    read = next;
    submitted = nanos;
    raft.accept(next);
  }
}
