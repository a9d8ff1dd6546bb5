package sampo.wire;

import static sampo.wire.Encoding.readEntries;
import static sampo.wire.Encoding.readEntryId;
import static sampo.wire.Encoding.readMemberId;
import static sampo.wire.Encoding.writeEntries;
import static sampo.wire.Encoding.writeEntryId;
import static sampo.wire.Encoding.writeMemberId;

import actors.Raft;
import actors.Raft.AppendEntries;
import actors.Raft.AppendEntriesAccepted;
import actors.Raft.AppendEntriesRejected;
import actors.Raft.AppendPart;
import actors.Raft.Committed;
import actors.Raft.ForwardPart;
import actors.Raft.ForwardProposals;
import actors.Raft.Heartbeat;
import actors.Raft.HeartbeatReply;
import actors.Raft.InstallSnapshot;
import actors.Raft.IsBootstrapped;
import actors.Raft.IsBootstrappedReply;
import actors.Raft.ProposalTooLarge;
import actors.Raft.ProposalsRejected;
import actors.Raft.ReadIndex;
import actors.Raft.ReadIndexReply;
import actors.Raft.RequestPreVote;
import actors.Raft.RequestPreVoteReply;
import actors.Raft.RequestVote;
import actors.Raft.RequestVoteReply;
import actors.Raft.TimeoutNow;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import sampo.raft.EntryId;
import sampo.raft.MemberId;
import sampo.raft.proposal.RequestId;

/// The codecs of the messages of `actors.Raft`: sender, term, then the other fields.
final class RaftCodecs {

  static final List<Codec<? extends Raft.Rpc>> ALL =
      List.of(
          rpc("P2", RequestPreVote.class, RaftCodecs::write, RaftCodecs::requestPreVote),
          rpc("p2", RequestPreVoteReply.class, RaftCodecs::write, RaftCodecs::requestPreVoteReply),
          rpc("V2", RequestVote.class, RaftCodecs::write, RaftCodecs::requestVote),
          rpc("v2", RequestVoteReply.class, RaftCodecs::write, RaftCodecs::requestVoteReply),
          rpc("A2", AppendEntries.class, RaftCodecs::write, RaftCodecs::appendEntries),
          rpc("E2", AppendPart.class, RaftCodecs::write, RaftCodecs::appendPart),
          rpc("S2", InstallSnapshot.class, RaftCodecs::write, RaftCodecs::installSnapshot),
          rpc("a2", AppendEntriesAccepted.class, RaftCodecs::write, RaftCodecs::accepted),
          rpc("r2", AppendEntriesRejected.class, RaftCodecs::write, RaftCodecs::rejected),
          rpc("H2", Heartbeat.class, RaftCodecs::write, RaftCodecs::heartbeat),
          rpc("h2", HeartbeatReply.class, RaftCodecs::write, RaftCodecs::heartbeatReply),
          rpc("C2", Committed.class, RaftCodecs::write, RaftCodecs::committed),
          rpc("T2", TimeoutNow.class, (out, m) -> {}, RaftCodecs::timeoutNow),
          rpc("F2", ForwardProposals.class, RaftCodecs::write, RaftCodecs::forwardProposals),
          rpc("G2", ForwardPart.class, RaftCodecs::write, RaftCodecs::forwardPart),
          rpc("I2", ReadIndex.class, RaftCodecs::write, RaftCodecs::readIndex),
          rpc("i2", ReadIndexReply.class, RaftCodecs::write, RaftCodecs::readIndexReply),
          rpc("L2", ProposalTooLarge.class, RaftCodecs::write, RaftCodecs::proposalTooLarge),
          rpc("J2", ProposalsRejected.class, RaftCodecs::write, RaftCodecs::proposalsRejected),
          rpc("B2", IsBootstrapped.class, RaftCodecs::write, RaftCodecs::isBootstrapped),
          rpc("b3", IsBootstrappedReply.class, RaftCodecs::write, RaftCodecs::bootstrapped));

  private RaftCodecs() {}

  private static <T extends Raft.Rpc> Codec<T> rpc(
      String manifest, Class<T> type, Codec.Writer<T> fields, Codec.Reader<T> reader) {
    return Codec.rpc(manifest, type, Raft.Rpc::from, Raft.Rpc::term, fields, reader);
  }

  private static void write(CodedOutputStream out, RequestPreVote m) throws IOException {
    writeEntryId(out, m.lastLog());
  }

  private static RequestPreVote requestPreVote(CodedInputStream in) throws IOException {
    return new RequestPreVote(readMemberId(in), in.readUInt64(), readEntryId(in));
  }

  private static void write(CodedOutputStream out, RequestPreVoteReply m) throws IOException {
    out.writeBoolNoTag(m.voteGranted());
  }

  private static RequestPreVoteReply requestPreVoteReply(CodedInputStream in) throws IOException {
    return new RequestPreVoteReply(readMemberId(in), in.readUInt64(), in.readBool());
  }

  private static void write(CodedOutputStream out, RequestVote m) throws IOException {
    writeEntryId(out, m.lastLog());
    out.writeBoolNoTag(m.transfer());
  }

  private static RequestVote requestVote(CodedInputStream in) throws IOException {
    return new RequestVote(readMemberId(in), in.readUInt64(), readEntryId(in), in.readBool());
  }

  private static void write(CodedOutputStream out, RequestVoteReply m) throws IOException {
    out.writeBoolNoTag(m.voteGranted());
  }

  private static RequestVoteReply requestVoteReply(CodedInputStream in) throws IOException {
    return new RequestVoteReply(readMemberId(in), in.readUInt64(), in.readBool());
  }

  private static void write(CodedOutputStream out, AppendEntries m) throws IOException {
    writeEntryId(out, m.previous());
    out.writeUInt64NoTag(m.leaderCommit());
    writeEntries(out, m.entries());
  }

  private static AppendEntries appendEntries(CodedInputStream in) throws IOException {
    var from = readMemberId(in);
    long term = in.readUInt64();
    EntryId previous = readEntryId(in);
    long leaderCommit = in.readUInt64();
    return new AppendEntries(from, term, previous, readEntries(in, previous.index()), leaderCommit);
  }

  private static void write(CodedOutputStream out, InstallSnapshot m) throws IOException {
    writeEntryId(out, m.base());
  }

  private static InstallSnapshot installSnapshot(CodedInputStream in) throws IOException {
    return new InstallSnapshot(readMemberId(in), in.readUInt64(), readEntryId(in));
  }

  private static void write(CodedOutputStream out, AppendPart m) throws IOException {
    writeEntryId(out, m.previous());
    out.writeUInt64NoTag(m.leaderCommit());
    out.writeUInt32NoTag(m.offset());
    out.writeUInt32NoTag(m.size());
    writeEntries(out, List.of(m.part()));
  }

  private static AppendPart appendPart(CodedInputStream in) throws IOException {
    var from = readMemberId(in);
    long term = in.readUInt64();
    EntryId previous = readEntryId(in);
    long leaderCommit = in.readUInt64();
    int offset = in.readUInt32();
    int size = in.readUInt32();
    var part = readEntries(in, previous.index()).getFirst();
    return new AppendPart(from, term, previous, part, offset, size, leaderCommit);
  }

  private static void write(CodedOutputStream out, AppendEntriesAccepted m) throws IOException {
    out.writeUInt64NoTag(m.matchIndex());
  }

  private static AppendEntriesAccepted accepted(CodedInputStream in) throws IOException {
    return new AppendEntriesAccepted(readMemberId(in), in.readUInt64(), in.readUInt64());
  }

  private static void write(CodedOutputStream out, AppendEntriesRejected m) throws IOException {
    out.writeUInt64NoTag(m.previousIndex());
    writeEntryId(out, m.hint());
  }

  private static AppendEntriesRejected rejected(CodedInputStream in) throws IOException {
    return new AppendEntriesRejected(
        readMemberId(in), in.readUInt64(), in.readUInt64(), readEntryId(in));
  }

  private static void write(CodedOutputStream out, Heartbeat m) throws IOException {
    out.writeUInt64NoTag(m.leaderCommit());
    out.writeUInt64NoTag(m.round());
  }

  private static Heartbeat heartbeat(CodedInputStream in) throws IOException {
    return new Heartbeat(readMemberId(in), in.readUInt64(), in.readUInt64(), in.readUInt64());
  }

  private static void write(CodedOutputStream out, HeartbeatReply m) throws IOException {
    out.writeUInt64NoTag(m.round());
  }

  private static HeartbeatReply heartbeatReply(CodedInputStream in) throws IOException {
    return new HeartbeatReply(readMemberId(in), in.readUInt64(), in.readUInt64());
  }

  private static void write(CodedOutputStream out, Committed m) throws IOException {
    out.writeUInt64NoTag(m.leaderCommit());
  }

  private static Committed committed(CodedInputStream in) throws IOException {
    return new Committed(readMemberId(in), in.readUInt64(), in.readUInt64());
  }

  private static TimeoutNow timeoutNow(CodedInputStream in) throws IOException {
    return new TimeoutNow(readMemberId(in), in.readUInt64());
  }

  private static void write(CodedOutputStream out, ForwardProposals m) throws IOException {
    out.writeUInt64NoTag(m.forwardId());
    Encoding.writeBytes(out, m.proposals());
  }

  private static ForwardProposals forwardProposals(CodedInputStream in) throws IOException {
    return new ForwardProposals(
        readMemberId(in), in.readUInt64(), in.readUInt64(), Encoding.readBytes(in));
  }

  private static void write(CodedOutputStream out, ForwardPart m) throws IOException {
    out.writeUInt64NoTag(m.forwardId());
    write(out, m.request());
    out.writeUInt32NoTag(m.offset());
    out.writeUInt32NoTag(m.size());
    out.writeBytesNoTag(m.part());
  }

  private static ForwardPart forwardPart(CodedInputStream in) throws IOException {
    var from = readMemberId(in);
    long term = in.readUInt64();
    long forwardId = in.readUInt64();
    var request = readRequestId(in);
    int offset = in.readUInt32();
    int size = in.readUInt32();
    return new ForwardPart(from, term, forwardId, request, in.readBytes(), offset, size);
  }

  private static void write(CodedOutputStream out, RequestId request) throws IOException {
    out.writeFixed64NoTag(request.life());
    out.writeFixed64NoTag(request.number());
  }

  private static RequestId readRequestId(CodedInputStream in) throws IOException {
    return new RequestId(in.readFixed64(), in.readFixed64());
  }

  private static void write(CodedOutputStream out, ProposalTooLarge m) throws IOException {
    write(out, m.request());
  }

  private static ProposalTooLarge proposalTooLarge(CodedInputStream in) throws IOException {
    return new ProposalTooLarge(readMemberId(in), in.readUInt64(), readRequestId(in));
  }

  private static void write(CodedOutputStream out, ProposalsRejected m) throws IOException {
    out.writeUInt32NoTag(m.requests().size());
    for (RequestId request : m.requests()) {
      write(out, request);
    }
  }

  private static ProposalsRejected proposalsRejected(CodedInputStream in) throws IOException {
    var from = readMemberId(in);
    long term = in.readUInt64();
    int count = Encoding.readCount(in, 2 * Long.BYTES);
    var requests = new ArrayList<RequestId>(count);
    for (int i = 0; i < count; i++) {
      requests.add(readRequestId(in));
    }
    return new ProposalsRejected(from, term, List.copyOf(requests));
  }

  private static void write(CodedOutputStream out, ReadIndex m) throws IOException {
    out.writeUInt64NoTag(m.readId());
  }

  private static ReadIndex readIndex(CodedInputStream in) throws IOException {
    return new ReadIndex(readMemberId(in), in.readUInt64(), in.readUInt64());
  }

  private static void write(CodedOutputStream out, ReadIndexReply m) throws IOException {
    out.writeUInt64NoTag(m.readId());
    out.writeUInt64NoTag(m.index());
  }

  private static ReadIndexReply readIndexReply(CodedInputStream in) throws IOException {
    return new ReadIndexReply(readMemberId(in), in.readUInt64(), in.readUInt64(), in.readUInt64());
  }

  private static void write(CodedOutputStream out, IsBootstrapped m) throws IOException {
    out.writeFixed64NoTag(m.askId());
  }

  private static IsBootstrapped isBootstrapped(CodedInputStream in) throws IOException {
    return new IsBootstrapped(readMemberId(in), in.readUInt64(), in.readFixed64());
  }

  private static void write(CodedOutputStream out, IsBootstrappedReply m) throws IOException {
    out.writeFixed64NoTag(m.askId());
    out.writeBoolNoTag(m.bootstrapped());
    out.writeUInt32NoTag(m.members().size());
    for (MemberId member : m.members()) {
      writeMemberId(out, member);
    }
  }

  private static IsBootstrappedReply bootstrapped(CodedInputStream in) throws IOException {
    var from = readMemberId(in);
    long term = in.readUInt64();
    long askId = in.readFixed64();
    boolean isBootstrapped = in.readBool();
    int count = Encoding.readCount(in, Long.BYTES);
    var members = new ArrayList<MemberId>(count);
    for (int i = 0; i < count; i++) {
      members.add(readMemberId(in));
    }
    return new IsBootstrappedReply(from, term, askId, isBootstrapped, List.copyOf(members));
  }
}
