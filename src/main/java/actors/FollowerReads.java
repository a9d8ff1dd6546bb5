package actors;

import actors.Raft.FollowerTimer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import sampo.raft.MemberId;
import sampo.raft.proposal.ReadBatch;

/// The read-index requests of a follower, for the reads of its own clients (thesis §6.4).
///
/// 1. Reads go to the leader with a request that has an id of its own, because the response to an
///    earlier request proves nothing about reads that began after it.
/// 2. Reads that arrive meanwhile wait for the response, at most for [#MAX_WAIT], and then share
///    the next request. So nearby leaders get few messages, and a read takes one round trip on a
///    long link too.
/// 3. A response serves the reads of its request and of all earlier ones, which began before it was
///    sent. So a later request is also the retry of a lost one, and cancels none.
final class FollowerReads {

  /// A bound on the latency that batching adds, whatever the round trip is.
  private static final Duration MAX_WAIT = Duration.ofMillis(10);

  /// A request in flight, and the reads that wait for its response.
  private record Pending(long readId, ReadBatch reads) {}

  private final RaftState state;

  /// The oldest first.
  private final Deque<Pending> pending = new ArrayDeque<>();

  /// Whether the last request is in flight, and younger than [#MAX_WAIT].
  private boolean isResponseNear;

  FollowerReads(RaftState state) {
    this.state = state;
  }

  void add(Raft.Read read, MemberId leader) {
    if (isResponseNear) {
      state.held().add(read);
      return;
    }
    ReadBatch reads = read.source().get();
    if (!reads.isEmpty()) {
      while (!pending.isEmpty() && pending.getFirst().reads().isExpired()) {
        pending.removeFirst();
      }
      pending.add(new Pending(state.freshId(), reads));
      isResponseNear = true;
      ask(leader, MAX_WAIT);
    }
  }

  /// Requests a read index for the reads that were held back.
  void addHeld(MemberId leader) {
    state.held().releaseReads().forEach(read -> add(read, leader));
  }

  private void ask(MemberId leader, Duration timeout) {
    state.tell(leader, new Raft.ReadIndex(state.self(), state.term(), pending.getLast().readId()));
    state.start(FollowerTimer.READ_RETRY_TIMEOUT, timeout);
  }

  void onReply(Raft.ReadIndexReply reply) {
    if (pending.stream().noneMatch(request -> request.readId() == reply.readId())) {
      return;
    }
    var served = new ArrayList<ReadBatch>();
    Pending first;
    do {
      first = pending.removeFirst();
      served.add(first.reads());
    } while (first.readId() != reply.readId());
    state.serveReadsAt(reply.index(), served);
    if (pending.isEmpty()) {
      isResponseNear = false;
      state.cancel(FollowerTimer.READ_RETRY_TIMEOUT);
      addHeld(reply.from());
    }
  }

  /// Ends the wait of later reads, or else sends the last request again.
  void onTimeout(MemberId leader) {
    if (isResponseNear) {
      isResponseNear = false;
      state.start(FollowerTimer.READ_RETRY_TIMEOUT, state.settings().readRetryInterval());
      addHeld(leader);
    } else if (!pending.isEmpty()) {
      ask(leader, state.settings().readRetryInterval());
    }
  }

  /// Holds the reads back for the next leader.
  void leave() {
    pending.forEach(request -> state.held().add(Raft.Read.again(request.reads())));
    pending.clear();
    isResponseNear = false;
  }
}
