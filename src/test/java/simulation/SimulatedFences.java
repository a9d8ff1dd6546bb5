package simulation;

import actors.Raft;
import actors.peers.PeerMessage;
import checkers.Property;
import checkers.Violation;
import java.util.HashMap;
import java.util.Map;
import sampo.raft.EntryId;
import sampo.raft.HistoryFence;
import sampo.raft.MemberId;
import sampo.state.mvcc.Store;

/// The [HistoryFence] of the latest process of each member, and the part that remoting has in it.
final class SimulatedFences {

  private final Map<MemberId, HistoryFence> fences = new HashMap<>();
  private long processes = 1;
  private boolean tagsEntries = true;

  /// Makes leaders write entries as older releases do. To be called before the members start.
  void omitTags() {
    tagsEntries = false;
  }

  /// The fence for a new process.
  HistoryFence open(MemberId member, Store store) {
    var applied = new EntryId(store.appliedIndex(), store.appliedTerm());
    var fence =
        new HistoryFence(++processes, tagsEntries, applied, store.termMarks(), store::lineage);
    fences.put(member, fence);
    return fence;
  }

  HistoryFence of(MemberId member) {
    return fences.computeIfAbsent(member, _ -> HistoryFence.none());
  }

  /// A message with the claim of its sender.
  PeerMessage envelope(long clusterId, MemberId to, PeerMessage.Body body) {
    return new PeerMessage(clusterId, to, body).claiming(of(body.from()).claimFor(to));
  }

  /// A message to the Raft actor without its claim.
  static Raft.Message bare(Raft.Message message) {
    return message instanceof Raft.Claimed claimed ? claimed.rpc() : message;
  }

  /// For runs with one history.
  ///
  /// @throws Violation if a member takes a peer for diverged
  void requireOneHistory(MemberId member) {
    var diverged = of(member).divergedPeers();
    if (!diverged.isEmpty()) {
      throw Property.ONE_HISTORY.violation(member + " rejects the history of " + diverged);
    }
  }
}
