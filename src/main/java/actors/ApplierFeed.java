package actors;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import sampo.raft.Entry;
import sampo.raft.RaftLog;

/// Hands the committed entries to the applier, in pieces, so that a member that is far behind needs
/// bounded memory.
///
/// 1. Entries are handed over in the order of the log, once they are committed and durable at this
///    member.
/// 2. Entries that are no longer in memory are read from the journal. A store is far behind its log
///    after a power failure, when it was built anew, or when other members write faster than this
///    one can apply.
/// 3. While the applier has enough to do, the next pieces wait in the log or in the journal.
/// 4. The applier syncs the store now and then, so that the log has little to repeat after a power
///    failure, and can be compacted.
final class ApplierFeed {

  private static final int PIECES_IN_FLIGHT = 8;

  /// Entries that are handed over and not applied.
  private record Piece(long lastIndex, long bytes) {}

  private final RaftContext raftContext;
  private final RaftLog log;
  private final int pieceBytes;
  private final Deque<Piece> inFlight = new ArrayDeque<>();
  private long bytesInFlight;
  private long bytesSinceSync;
  private long handedOver;
  private long lastApplied;
  private boolean reading;

  /// @param lastApplied the last index that the store has applied
  ApplierFeed(RaftContext raftContext, RaftLog log, long lastApplied) {
    this.raftContext = raftContext;
    this.log = log;
    this.pieceBytes = raftContext.settings().maxAppendBytes();
    this.handedOver = lastApplied;
    this.lastApplied = lastApplied;
  }

  long lastApplied() {
    return lastApplied;
  }

  /// Hands over the next entries, as far as the applier can take them now.
  ///
  /// @param upTo the last index that is committed and durable at this member
  void advance(long upTo) {
    if (handedOver < log.base().index()) {
      return; // The store needs a snapshot first.
    }
    while (handedOver < upTo && !reading && hasRoom()) {
      long next = handedOver + 1;
      if (log.isInMemory(next)) {
        handOver(log.from(next, upTo, pieceBytes));
      } else {
        reading = true;
        raftContext.journal().tell(new Journal.Read(next, pieceBytes));
      }
    }
  }

  private boolean hasRoom() {
    return bytesInFlight < (long) PIECES_IN_FLIGHT * pieceBytes;
  }

  private void handOver(List<Entry> entries) {
    long bytes = Entry.sizeOf(entries);
    // The first applied entry of a term shows which proposals an earlier leader has lost.
    boolean beginsTerm = entries.getLast().term() != log.termAt(handedOver);
    handedOver = entries.getLast().index();
    inFlight.add(new Piece(handedOver, bytes));
    bytesInFlight += bytes;
    raftContext.applier().tell(new Applier.Apply(entries, beginsTerm || !hasRoom()));
    bytesSinceSync += bytes;
    if (bytesSinceSync >= raftContext.settings().storeSyncBytes()) {
      bytesSinceSync = 0;
      raftContext.applier().tell(new Applier.Sync(_ -> {}));
    }
  }

  /// Hands over entries that were read from the journal, if they are the next ones. A leader also
  /// reads entries for its peers, and some of these may have been replaced since.
  ///
  /// @param upTo the last index that is committed and durable at this member
  void noteRead(List<Entry> read, long upTo) {
    var next =
        read.stream()
            .takeWhile(entry -> entry.index() <= upTo && log.contains(entry.id()))
            .toList();
    if (reading && !next.isEmpty() && next.getFirst().index() == handedOver + 1) {
      reading = false;
      handOver(next);
      advance(upTo);
    }
  }

  /// Notes that the store has applied the log up to `index`.
  void noteApplied(long index) {
    if (index < lastApplied || index > handedOver) {
      throw new IllegalStateException(
          "applied " + index + " of " + lastApplied + ".." + handedOver);
    }
    lastApplied = index;
    while (!inFlight.isEmpty() && inFlight.element().lastIndex() <= index) {
      bytesInFlight -= inFlight.remove().bytes();
    }
  }
}
