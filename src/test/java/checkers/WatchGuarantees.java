package checkers;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import sampo.raft.Entry;
import sampo.raft.MemberId;
import sampo.raft.proposal.wire.Proposal;
import sampo.tools.verify.PlainEventHistory;
import sampo.tools.verify.Violation;
import sampo.tools.verify.watches.StreamChecker;
import sampo.tools.verify.watches.StreamTranscript;

/// Every watcher at every member receives the events of the log: each event once, in order, and
/// whole revisions at a time. [StreamChecker] documents the rules. The previous pairs of the events
/// must also be right, unless they are compacted by then. An entry of the log takes effect when the
/// first member begins to apply it.
public final class WatchGuarantees implements Checker {

  private final LongSupplier now;
  private final PlainEventHistory log = new PlainEventHistory();
  private final List<StreamTranscript> transcripts = new ArrayList<>();
  private long lastIndex;

  /// @param now the clock of the transcripts, in nanoseconds
  public WatchGuarantees(LongSupplier now) {
    this.now = now;
  }

  @Override
  public void applies(MemberId member, List<Entry> entries) {
    for (var entry : entries) {
      if (entry.index() == lastIndex + 1) {
        lastIndex++;
        if (entry.kind() == Entry.Kind.PROPOSAL) {
          apply(LeaseHistory.proposal(entry));
        }
      }
    }
  }

  private void apply(Proposal proposal) {
    switch (proposal.getRequestCase()) {
      case PUT -> log.next(proposal.getPut(), now.getAsLong());
      case DELETE_RANGE -> log.next(proposal.getDeleteRange(), now.getAsLong());
      case TXN -> log.next(proposal.getTxn(), now.getAsLong());
      case COMPACTION -> log.next(proposal.getCompaction(), now.getAsLong());
      default -> {}
    }
  }

  /// Adds the transcript of a closed stream.
  public void add(StreamTranscript transcript) {
    transcripts.add(transcript);
  }

  /// Checks all transcripts.
  public void check() {
    transcripts.forEach(
        transcript -> StreamChecker.judge(transcript, log.eventHistory(), this::fail));
  }

  private void fail(Violation violation) {
    throw Property.WATCH_GUARANTEES.violation(violation.toString());
  }
}
