package actors;

import static actors.TestMember.B;
import static actors.TestMember.C;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sampo.components.NodeConfig;
import sampo.config.flags.Flags;
import sampo.raft.Entry;
import sampo.raft.EntryId;
import sampo.raft.HardState;

/// Applied entries stay in memory only for followers that lack them.
final class LogMemoryTest {

  private static final long LAST = 12;

  private final TestMember member =
      TestMember.recovering(3, new NodeConfig(Flags.parse("--name=m1")).raft());

  @BeforeEach
  void recoverThreeMebibytes() {
    var data = ByteString.copyFrom(new byte[256 << 10]);
    var log = LongStream.rangeClosed(1, LAST).mapToObj(i -> Entry.proposal(i, 1, data)).toList();
    member.tell(
        new Raft.Recovered(
            new HardState(1, null), EntryId.ZERO, EntryId.ZERO, List.of(), List.of(), log, 0));
  }

  @Test
  void aFollowerFreesTheEntriesThatItHasApplied() {
    member.tell(new Raft.Committed(B, 1, LAST));
    member.tell(new Raft.Applied(2));
    member.lead(2);
    assertThat(readsJournalForTheSecondEntry()).isTrue();
  }

  @Test
  void aLeaderKeepsThoseThatAFollowerLacks() {
    member.lead(2);
    member.tell(new Raft.AppendEntriesAccepted(B, 2, member.lastIndex()));
    member.tell(new Raft.Applied(2));
    assertThat(readsJournalForTheSecondEntry()).isFalse();
  }

  private boolean readsJournalForTheSecondEntry() {
    member.tell(new Raft.AppendEntriesRejected(C, 2, LAST, EntryId.ZERO));
    member.tell(new Raft.AppendEntriesAccepted(C, 2, 1));
    return member.journal().stream().anyMatch(Journal.Read.class::isInstance);
  }
}
