package checkers;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import actors.RoleName;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sampo.fixture.Defaults;
import sampo.raft.Entry;
import sampo.raft.MemberId;

final class LeaderCompletenessTest {

  private static final MemberId ONE = new MemberId(1);
  private static final MemberId TWO = new MemberId(2);

  private final Logs logs =
      new Logs(Defaults.membership(List.of(new MemberId(1), new MemberId(2), new MemberId(3))));
  private final LeaderCompleteness checker = new LeaderCompleteness();

  @BeforeEach
  void anEntryIsCommittedInTermThree() {
    logs.appended(ONE, List.of(Entry.noOp(1, 1)));
    checker.committed(ONE, 3, 1, logs);
  }

  @Test
  void aLeaderOfALaterTermHasAllCommittedEntries() {
    assertThatThrownBy(() -> checker.entered(TWO, RoleName.LEADER, 4, logs))
        .isInstanceOf(Violation.class);
  }

  /// The votes of an earlier term may arrive late. Such a leader has no followers any more.
  @Test
  void aLeaderOfAnEarlierTermMayLackCommittedEntries() {
    assertThatCode(() -> checker.entered(TWO, RoleName.LEADER, 2, logs)).doesNotThrowAnyException();
  }
}
