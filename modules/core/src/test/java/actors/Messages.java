package actors;

import static actors.TestMember.B;
import static actors.TestMember.entries;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.stream.Stream;
import sampo.raft.EntryId;
import sampo.raft.proposal.RequestId;

/// One message of every type, for tests that cover all types.
final class Messages {

  /// The term of the messages of B.
  static final long TERM = 4;

  private Messages() {}

  static Stream<Raft.Rpc> ofPeers() {
    return ofPeers(TERM);
  }

  /// One message of every type that B may send.
  static Stream<Raft.Rpc> ofPeers(long term) {
    return Stream.of(
        new Raft.RequestPreVote(B, term, new EntryId(9, term)),
        new Raft.RequestPreVoteReply(B, term, false),
        new Raft.RequestVote(B, term, new EntryId(9, term), false),
        new Raft.RequestVoteReply(B, term, false),
        new Raft.AppendEntries(B, term, EntryId.ZERO, List.of(), 0),
        new Raft.AppendEntriesAccepted(B, term, 0),
        new Raft.AppendEntriesRejected(B, term, 0, EntryId.ZERO),
        new Raft.InstallSnapshot(B, term, EntryId.ZERO),
        new Raft.Heartbeat(B, term, 0, 1),
        new Raft.HeartbeatReply(B, term, 0),
        new Raft.Committed(B, term, 0),
        new Raft.TimeoutNow(B, term),
        new Raft.ForwardProposals(B, term, 77, List.of(ByteString.copyFromUtf8("put"))),
        new Raft.ForwardPart(
            B, term, 78, new RequestId(1, 2), ByteString.copyFromUtf8("put"), 0, 9),
        new Raft.ReadIndex(B, term, 5),
        new Raft.ReadIndexReply(B, term, 5, 0),
        new Raft.IsBootstrapped(B, term, 6),
        new Raft.IsBootstrappedReply(B, term, 6, false, List.of()));
  }

  static Stream<Raft.Message> ofTimersAndSiblings() {
    return Stream.concat(
        Stream.concat(Raft.Timer.ofRoles(), Stream.of(Raft.BootstrapTimer.values())),
        Stream.of(
            new Raft.Written(new EntryId(1, 1)),
            new Raft.EntriesRead(entries(1, 1)),
            new Raft.Applied(1),
            new Raft.StoreSynced(0),
            new Raft.EventsLost(1),
            new Raft.LogCompacted(EntryId.ZERO),
            new Raft.SnapshotBegun(B, 1),
            new Raft.SnapshotSent(B),
            new Raft.TransferLeadership(null),
            new Raft.BulkConnectionLost(B),
            new Raft.AppendNoOp(),
            new Raft.ProposeAsLeader(1, List.of())));
  }
}
