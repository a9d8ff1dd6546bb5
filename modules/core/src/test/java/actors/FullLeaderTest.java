package actors;

import static actors.TestMember.B;
import static actors.TestMember.C;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.AlarmRequest;
import sampo.etcd.etcdserverpb.AlarmRequest.AlarmAction;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.raft.Entry;
import sampo.raft.EntryId;
import sampo.raft.proposal.AlarmReserve;
import sampo.raft.proposal.RequestId;
import sampo.raft.proposal.wire.LeaseCheckpoints;
import sampo.raft.proposal.wire.LeaseGrantId;
import sampo.raft.proposal.wire.Proposal;

/// A leader with too many uncommitted entries rejects forwarded proposals for good, and keeps room
/// for the end of an alarm and for leases.
final class FullLeaderTest {

  private static final long TERM = 5;
  private static final long LIFE = 77;

  private static final Proposal PUT =
      Proposal.newBuilder()
          .setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")))
          .build();
  private static final Proposal COMPACTION =
      Proposal.newBuilder().setCompaction(CompactionRequest.newBuilder().setRevision(2)).build();
  private static final AlarmRequest END =
      AlarmRequest.newBuilder().setAction(AlarmAction.DEACTIVATE).build();
  private static final Proposal END_OF_ALARM = Proposal.newBuilder().setFoundAlarm(END).build();

  private final TestMember leader = TestMember.establishedLeader(3, TERM);
  private long full;

  @BeforeEach
  void fill() {
    leader.tell(TestMember.propose(TestMember.put("x".repeat(10_000))));
    full = leader.lastIndex();
  }

  private static ByteString signed(long number, Proposal proposal) {
    return proposal.toBuilder().setId(number).setProposerLife(LIFE).build().toByteString();
  }

  private void forward(long id, Proposal proposal) {
    leader.tell(new Raft.ForwardProposals(B, TERM, id, List.of(signed(id, proposal))));
  }

  private void commitAll() {
    leader.flush();
    leader.tell(new Raft.AppendEntriesAccepted(B, TERM, leader.lastIndex()));
  }

  /// The numbers of the requests that were rejected since the last call.
  private List<Long> rejected() {
    return leader.sentTo(B).stream()
        .filter(Raft.ProposalsRejected.class::isInstance)
        .flatMap(message -> ((Raft.ProposalsRejected) message).requests().stream())
        .map(RequestId::number)
        .toList();
  }

  @Test
  void ofOneMessageOnlyTheEndOfAnAlarmIsTaken() {
    var disarm = Proposal.newBuilder().setAlarm(END).build();
    var list = Proposal.newBuilder().setAlarm(AlarmRequest.getDefaultInstance()).build();
    var proposals =
        List.of(
            signed(1, PUT),
            signed(2, COMPACTION),
            signed(3, END_OF_ALARM),
            signed(4, disarm),
            signed(5, list));

    leader.tell(new Raft.ForwardProposals(B, TERM, 1, proposals));

    assertThat(rejected()).containsExactly(1L, 5L);
    assertThat(leader.lastIndex()).isEqualTo(full + 3);
  }

  @Test
  void aProposalInChunksIsRejected() {
    var data = signed(1, PUT);
    var request = new RequestId(LIFE, 1);
    leader.tell(new Raft.ForwardPart(B, TERM, 1, request, data.substring(0, 3), 0, data.size()));
    leader.tell(new Raft.ForwardPart(B, TERM, 1, request, data.substring(3), 3, data.size()));

    assertThat(rejected()).containsExactly(1L);
  }

  @Test
  void noCopyOfARejectedMessageIsTakenHoweverLateItIs() {
    LongStream.rangeClosed(1, 5000).forEach(id -> forward(id, PUT));
    assertThat(rejected()).hasSize(5000);
    commitAll();

    forward(1, PUT);
    forward(5000, PUT);
    assertThat(leader.lastIndex()).isEqualTo(full);

    forward(5001, PUT);
    assertThat(leader.lastIndex()).isEqualTo(full + 1);
  }

  @Test
  void noCopyOfATakenMessageIsRejected() {
    commitAll();
    forward(1, PUT);
    fill();

    forward(1, PUT);

    assertThat(rejected()).isEmpty();
  }

  @Test
  void compactionsHaveABoundedRoomThatIsNotThatOfAlarms() {
    LongStream.rangeClosed(1, 100).forEach(id -> forward(id, COMPACTION));
    forward(101, END_OF_ALARM);
    assertThat(leader.lastIndex()).isEqualTo(full + AlarmReserve.PROPOSALS + 1);

    commitAll();
    fill();
    forward(102, COMPACTION);
    assertThat(leader.lastIndex()).isEqualTo(full + 1);
  }

  @Test
  void expiriesAndCheckpointsOfLeasesHaveBoundedRoomsOfTheirOwn() {
    var lease = LeaseGrantId.newBuilder().setId(Long.MAX_VALUE).build();
    var expiries = LeaseProposals.expiries(Collections.nCopies(100_000, lease));
    var checkpoint =
        Proposal.newBuilder().setLeaseCheckpoints(LeaseCheckpoints.getDefaultInstance());
    var checkpoints = Collections.nCopies(100, checkpoint.build().toByteString());

    leader.tell(new Raft.ProposeAsLeader(TERM, checkpoints));
    assertThat(leader.lastIndex()).isEqualTo(full + AlarmReserve.PROPOSALS);
    leader.tell(new Raft.ProposeAsLeader(TERM, expiries));
    forward(1, COMPACTION);
    assertThat(leader.lastIndex()).isEqualTo(full + 2 * AlarmReserve.PROPOSALS + 1);

    commitAll();
    fill();
    leader.tell(new Raft.ProposeAsLeader(TERM, expiries.subList(0, 1)));
    assertThat(leader.lastIndex()).isEqualTo(full + 1);
  }

  /// A request that still waited after that entry would be proposed again.
  @Test
  void aFollowerFailsTheRequestBeforeItAppliesAnEntryOfALaterTerm() {
    var follower = TestMember.fresh(3);
    var request = new RequestId(LIFE, 1);
    follower.tell(new Raft.Heartbeat(B, 1, 0, 0));

    follower.tell(new Raft.ProposalsRejected(B, 1, List.of(request)));
    follower.tell(new Raft.AppendEntries(C, 2, EntryId.ZERO, List.of(Entry.noOp(1, 2)), 1));
    follower.flush();

    assertThat(follower.applier())
        .hasSize(2)
        .startsWith(new Applier.Refuse(request, EtcdError.TOO_MANY_REQUESTS));
  }

  /// The request may have been proposed again since.
  @Test
  void aRejectionOfAnEarlierTermFailsNothing() {
    var follower = TestMember.fresh(3);
    follower.tell(new Raft.Heartbeat(C, 2, 0, 0));

    follower.tell(new Raft.ProposalsRejected(B, 1, List.of(new RequestId(LIFE, 1))));

    assertThat(follower.applier()).isEmpty();
  }
}
