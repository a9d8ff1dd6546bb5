package sampo.tools.verify.permissions;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import sampo.tools.verify.Guarantee;
import sampo.tools.verify.Violation;

/// A watcher may only be created for a user who may read its whole range. Alice may read the keys 0
/// to 3 from time 10 on, and the keys 3 to 5 from time 20 to 30. Each change takes 1.
final class PermissionCheckerTest {

  private static final List<PermissionChange> CHANGES =
      List.of(
          new PermissionChange("alice", 10, 11, new KeySpan(0, 3), true),
          new PermissionChange("alice", 20, 21, new KeySpan(3, 5), true),
          new PermissionChange("alice", 30, 31, new KeySpan(3, 5), false));

  @Test
  void aUserWithPermissionForTheWholeRangeGetsAWatcher() {
    assertThat(created(12, 13, 0, 3)).isEmpty();
    assertThat(created(12, 13, 1, 2)).isEmpty();
    assertThat(created(22, 23, 0, 5)).as("by two permissions").isEmpty();
    assertThat(created(12, 22, 0, 5)).as("while permissions change").isEmpty();
    assertThat(created(30, 30, 0, 5)).as("while permissions change").isEmpty();
  }

  @Test
  void aUserWithoutPermissionForTheWholeRangeGetsNone() {
    assertThat(created(1, 2, 0, 1)).containsExactly(Guarantee.PERMITTED);
    assertThat(created(12, 13, 0, 4)).containsExactly(Guarantee.PERMITTED);
    assertThat(created(22, 23, 4, 6)).containsExactly(Guarantee.PERMITTED);
  }

  @Test
  void aRevokedPermissionDoesNotCount() {
    assertThat(created(32, 33, 0, 5)).containsExactly(Guarantee.PERMITTED);
    assertThat(created(32, 33, 0, 3)).isEmpty();
  }

  @Test
  void aWatcherIsDeniedOnlyWithoutPermission() {
    assertThat(denied(12, 13, 0, 5)).isEmpty();
    assertThat(denied(20, 20, 0, 5)).isEmpty();
    assertThat(denied(22, 23, 0, 5)).containsExactly(Guarantee.PERMITTED);
    assertThat(denied(32, 33, 0, 3)).containsExactly(Guarantee.PERMITTED);
  }

  @Test
  void aChangeWithoutAResponseMayHaveTakenEffect() {
    List<PermissionChange> withoutResponse =
        List.of(
            CHANGES.getFirst(),
            new PermissionChange("alice", 20, Long.MAX_VALUE, new KeySpan(0, 3), false));
    assertThat(broken(withoutResponse, decision(25, 26, 0, 3, true))).isEmpty();
    assertThat(broken(withoutResponse, decision(25, 26, 0, 3, false))).isEmpty();
    assertThat(broken(withoutResponse, decision(12, 13, 0, 3, false)))
        .containsExactly(Guarantee.PERMITTED);
  }

  @Test
  void aUserDoesNotHaveThePermissionsOfAnother() {
    assertThat(broken(CHANGES, new WatchDecision("bob", "here", 12, 13, new KeySpan(0, 1), true)))
        .containsExactly(Guarantee.PERMITTED);
  }

  private static List<Guarantee> created(long since, long received, int first, int end) {
    return broken(CHANGES, decision(since, received, first, end, true));
  }

  private static List<Guarantee> denied(long since, long received, int first, int end) {
    return broken(CHANGES, decision(since, received, first, end, false));
  }

  private static WatchDecision decision(
      long since, long received, int first, int end, boolean isCreated) {
    return new WatchDecision("alice", "here", since, received, new KeySpan(first, end), isCreated);
  }

  private static List<Guarantee> broken(List<PermissionChange> changes, WatchDecision decision) {
    var violations = new ArrayList<Violation>();
    new PermissionChecker(changes, violations::add).judge(decision);
    return violations.stream().map(Violation::guarantee).toList();
  }
}
