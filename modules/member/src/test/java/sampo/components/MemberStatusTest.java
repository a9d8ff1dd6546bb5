package sampo.components;

import static org.assertj.core.api.Assertions.assertThat;

import actors.RaftStatus;
import actors.RoleName;
import actors.peers.PeerAddresses;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import sampo.config.InvalidSettings;
import sampo.fixture.ManualTime;
import sampo.raft.MemberId;
import sampo.storage.BackendException;
import sampo.storage.IoFailure;

final class MemberStatusTest {

  private static final MemberId SELF = new MemberId(1);

  private long applied;
  private final MemberStatus status =
      new MemberStatus(
          "m1",
          SELF,
          Duration.ofSeconds(2),
          _ -> {},
          () -> applied,
          new PeerAddresses(7, Map.of()),
          new ManualTime());

  private void hear(@Nullable MemberId leader) {
    status.status(
        new RaftStatus(
            SELF, RoleName.FOLLOWER, 5, leader, 0, 0, 0, 0, List.of(), true, false, false));
  }

  /// A client that has its answer must find its entry applied, before the Raft actor wakes up.
  @Test
  void theAppliedIndexIsThatOfTheStoreUpToTheCommitIndex() {
    status.status(
        new RaftStatus(SELF, RoleName.LEADER, 5, SELF, 9, 7, 9, 0, List.of(), true, false, false));
    applied = 8;
    assertThat(status.status().lastApplied()).isEqualTo(8);
    applied = 10;
    assertThat(status.status().lastApplied()).isEqualTo(9);
  }

  @Test
  void aCorruptStoreIsNoLossOfTheLog() {
    status.fail(
        new MemberStatus.PartFailure("store", new BackendException("x", IoFailure.DAMAGED)));
    assertThat(status.hasLostLog()).isFalse();
  }

  @Test
  void saysWhichVotesAreMissingWhileThereIsNoLeader() {
    hear(null);
    status.noVote(new MemberId(2), SELF, 5, "it has not answered");
    status.noVote(new MemberId(2), SELF, 6, "it has not answered");
    status.noVote(SELF, new MemberId(3), 6, "it has voted for 1");
    assertThat(status.missingVotes())
        .containsExactly(
            "1 has not voted for 3 in term 6: it has voted for 1",
            "2 has not voted for 1 in term 6: it has not answered");

    hear(new MemberId(3));
    status.noVote(SELF, new MemberId(2), 7, "it hears the leader 3");
    assertThat(status.missingVotes()).isEmpty();
  }

  /// A member that its peers refuse ends its actor system while the start still creates actors.
  @Test
  void aStartThatFailsBecauseTheMemberHasStoppedSaysWhyItHas() {
    var symptom = new IllegalStateException("cannot create children while terminating");
    assertThat(status.reasonOf(symptom)).isSameAs(symptom);
    status.fail(new IllegalStateException("refused by its peers"));
    assertThat(status.reasonOf(symptom))
        .isInstanceOf(InvalidSettings.class)
        .hasMessageContaining("refused by its peers");
    var settings = new InvalidSettings("a port is taken");
    assertThat(status.reasonOf(settings)).isSameAs(settings);
  }
}
