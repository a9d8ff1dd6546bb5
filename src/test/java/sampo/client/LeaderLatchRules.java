package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;
import static sampo.client.RecipeRules.TIMEOUT;
import static sampo.client.RecipeRules.await;
import static sampo.client.RecipeRules.get;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import sampo.coordination.Fence;
import sampo.coordination.LeaderLatch;

/// The rules of a [LeaderLatch], for any real cluster. A test with the number of a bug report of
/// Curator arranges the race of that report.
abstract class LeaderLatchRules extends CoordinationFixture {

  private final Turns turns = new Turns();
  private final Turns rivals = new Turns();

  LeaderLatchRules(String endpoint) {
    super(endpoint);
  }

  private LeaderLatch stand() {
    return session.leaderLatch(name, "first", turns);
  }

  private LeaderLatch standAsRival() {
    return rival.leaderLatch(name, "rival", rivals);
  }

  private static Task<Void> close(LeaderLatch latch) {
    return Task.start(() -> {
      latch.close();
      return null;
    });
  }

  @Test
  void theNextLeaderBeginsWhenTheLastHasStopped() throws InterruptedException {
    List<String> leaders = new CopyOnWriteArrayList<>();
    get(direct.observeLeader(name, key -> leaders.add(key.getValue().toStringUtf8())).started());
    var stopped = new CompletableFuture<Void>();
    turns.atLoss = stopped::join;
    var first = stand();
    assertThat(first.await(ChronoUnit.FOREVER.getDuration())).isTrue();
    await(() -> leaders.equals(List.of("first")));
    var second = standAsRival();
    awaitKeys(2);
    turns.await(1);
    var closed = close(first);
    turns.await(2);
    assertThat(first.isLeader()).isFalse();
    assertThat(second.await(Duration.ofMillis(50))).isFalse();
    assertThat(accepts(turns.fences.getFirst())).isTrue();
    assertThat(closed.result()).isNotDone();
    stopped.complete(null);
    get(closed.result());
    assertThat(second.await(TIMEOUT)).isTrue();
    assertThat(first.await(TIMEOUT)).isFalse();
    await(() -> leaders.equals(List.of("first", "rival")));
    second.close();
    second.close();
    assertThat(keys()).isEmpty();
    assertThat(log.with(name)).isEmpty();
  }

  /// CURATOR-3 and CURATOR-18.
  @Test
  void aLatchThatIsClosedWhileItsKeyIsCreatedLeavesNone() throws InterruptedException {
    var creation = proxy.holdRequest("Txn");
    var latch = stand();
    creation.awaitArrival();
    var closed = close(latch);
    assertThat(latch.await(TIMEOUT)).isFalse();
    creation.pass();
    get(closed.result());
    assertThat(keys()).isEmpty();
    assertThat(turns.calls).isEmpty();
  }

  /// CURATOR-653 and CURATOR-537: the response that makes a candidate the leader is outdated.
  @Test
  void aCandidateThatLeadsOnADeletedKeyIsFencedAndStepsDown() {
    var won = proxy.holdResponse("Txn");
    var latch = stand();
    won.awaitArrival();
    get(direct.delete(keys().getFirst()));
    var other = standAsRival();
    rivals.await(1);
    won.pass();
    turns.await(2);
    assertThat(accepts(turns.fences.getFirst())).isFalse();
    awaitKeys(2);
    assertThat(latch.fence()).isEmpty();
    assertThat(other.fence()).contains(rivals.fences.getFirst());
    other.close();
    turns.await(3);
    assertThat(latch.fence()).contains(turns.fences.getLast());
  }

  /// CURATOR-645.
  @Test
  void aCandidateWhosePredecessorLeavesBeforeTheWatchKeepsItsPlace() {
    var leader = standAsRival();
    rivals.await(1);
    var watch = proxy.holdRequest("Watch");
    stand();
    watch.awaitArrival();
    var third = rival.leaderLatch(name, "third", new Turns());
    awaitKeys(3);
    leader.close();
    watch.pass();
    turns.await(1);
    assertThat(third.isLeader()).isFalse();
    get(close(third).result());
    assertThat(keys()).containsExactly(turns.fences.getFirst().key().toStringUtf8());
  }

  /// CURATOR-518 and CURATOR-16: a second loss arrives while the first is handled.
  @Test
  void aLatchStandsAgainAfterLossesInARow() {
    var stopped = new CompletableFuture<Void>();
    turns.atLoss = stopped::join;
    stand();
    turns.await(1);
    get(direct.delete(turns.fences.getFirst().key()));
    turns.await(2);
    revoke();
    stopped.complete(null);
    turns.await(3);
    revoke();
    turns.await(5);
    assertThat(turns.fences.stream().map(Fence::token)).isSorted().doesNotHaveDuplicates();
    assertThat(keys()).containsExactly(turns.fences.getLast().key().toStringUtf8());
  }

  /// CURATOR-110.
  @Test
  void aLatchThatStartsInAnOutageStandsOnce() {
    proxy.cut();
    var latch = stand();
    assertThat(latch.isLeader()).isFalse();
    var won = proxy.holdResponse("Txn");
    proxy.heal();
    won.loseConnection();
    turns.await(1);
    assertThat(keys()).hasSize(1);
  }

  @Test
  void aLeaderWhoseListenerThrowsMakesWayAndStandsAgain() {
    var other = standAsRival();
    rivals.await(1);
    turns.atGain =
        () -> {
          turns.atGain = () -> {};
          throw new AssertionError("a bug of the application");
        };
    turns.atLoss = turns.atGain;
    stand();
    awaitKeys(2);
    get(direct.delete(other.fence().orElseThrow().key()));
    rivals.await(3);
    turns.await(2);
    other.close();
    turns.await(3);
    assertThat(log.with("listener of the candidate of \"" + name)).hasSize(2);
  }

  @Test
  void aListenerCanCloseItsLatch() {
    var own = new CompletableFuture<LeaderLatch>();
    turns.atGain = () -> own.join().close();
    turns.atLoss = turns.atGain;
    own.complete(stand());
    turns.await(2);
    awaitKeys(0);
  }

  @Test
  void aLeaderLearnsThatItsSessionOrClientIsClosed() throws InterruptedException {
    var first = stand();
    turns.await(1);
    var second = standAsRival();
    session.close();
    turns.await(2);
    assertThat(first.await(TIMEOUT)).isFalse();
    rivals.await(1);
    direct.close();
    rivals.await(2);
    assertThat(second.await(TIMEOUT)).isFalse();
    second.close();
    assertThat(log.with(name)).isEmpty();
  }
}
