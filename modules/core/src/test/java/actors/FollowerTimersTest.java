package actors;

import static actors.TestMember.B;
import static actors.TestMember.ELECTION_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import actors.Raft.ElectionTimer;
import actors.Raft.FollowerTimer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import sampo.raft.EntryId;
import sampo.raft.HardState;

/// The election timeout of a follower (§5.2).
final class FollowerTimersTest {

  private static final long TERM = Messages.TERM;

  private final TestMember member =
      TestMember.restarted(3, new HardState(TERM, null), 1, 1, 2, 2, 3);

  private static EntryId id(long index, long term) {
    return new EntryId(index, term);
  }

  // §5.2: a follower remains one as long as it hears a leader.
  @Test
  void everySignOfItsLeaderPutsTheElectionOff() {
    for (Raft.Rpc sign :
        List.of(
            new Raft.AppendEntries(B, TERM, id(5, 3), List.of(), 0),
            new Raft.AppendEntries(B, TERM, id(9, 4), List.of(), 0),
            new Raft.Heartbeat(B, TERM, 0, 1),
            new Raft.Committed(B, TERM, 0))) {
      member.timers().clear();
      member.tell(sign);

      assertThat(member.timers())
          .containsExactly(Map.entry(FollowerTimer.LEADER_SILENT, ELECTION_TIMEOUT));
    }
  }

  @Test
  void forgetsALeaderThatIsSilentAndWaitsARandomTimeMore() {
    member.tell(new Raft.Heartbeat(B, TERM, 0, 1));
    member.draw(Duration.ofMillis(300));

    member.fire(FollowerTimer.LEADER_SILENT);

    assertThat(member.leader()).isNull();
    assertThat(member.role()).isEqualTo("follower");
    assertThat(member.timers())
        .containsExactly(Map.entry(ElectionTimer.ELECTION_TIMEOUT, Duration.ofMillis(400)));
  }

  // §5.2: without a leader it begins an election; thesis §9.6: with a pre-vote.
  @Test
  void becomesAPreCandidateWhenTheElectionTimeoutPasses() {
    member.fire(ElectionTimer.ELECTION_TIMEOUT);

    assertThat(member.role()).isEqualTo("pre-candidate");
    assertThat(member.term()).isEqualTo(TERM);
  }

  @Test
  void neverStandsIfItIsNoVoter() {
    var learner = TestMember.outsider(3);

    learner.fire(ElectionTimer.ELECTION_TIMEOUT);

    assertThat(learner.role()).isEqualTo("follower");
    assertThat(learner.timers()).containsOnlyKeys(ElectionTimer.ELECTION_TIMEOUT);
    assertThat(learner.sent()).isEmpty();
  }

  // Figure 2, Rules for Followers: a granted vote restarts the election timeout.
  @Test
  void aVoteGivenPutsTheElectionOff() {
    member.tell(new Raft.RequestVote(B, TERM, id(5, 3), false));

    assertThat(member.timers()).containsOnlyKeys(FollowerTimer.LEADER_SILENT);
  }

  @Test
  void aVoteRefusedDoesNot() {
    member.tell(new Raft.RequestVote(B, TERM, id(4, 2), false));

    assertThat(member.timers()).containsOnlyKeys(ElectionTimer.ELECTION_TIMEOUT);
  }

  // Thesis §3.10
  @Test
  void standsAtOnceWhenItsLeaderSaysSo() {
    member.tell(new Raft.TimeoutNow(B, TERM));

    assertThat(member.role()).isEqualTo("candidate");
    assertThat(member.term()).isEqualTo(TERM + 1);
  }
}
