package sampo.tools.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.etcd.authpb.Permission;
import sampo.etcd.etcdserverpb.LeaseRevokeRequest;
import sampo.etcd.etcdserverpb.TxnRequest;

/// A write of another client at the target stops an import, and stays.
final class ForeignWritesTest extends ImportFixture {

  @SuppressWarnings("ImmutableEnumChecker") // the functions have no state
  enum Write {
    PUT("has written the key \"a\"", at -> at.put("a", "foreign")),
    PUT_OF_THE_SAME_VALUE("the key \"a\"", at -> at.put("a", "1")),
    PUT_OF_A_NEW_KEY("the key \"new\"", at -> at.put("new", "foreign")),
    DELETE("deleted the key \"a\"", at -> at.delete("a")),
    DELETE_OF_A_LEASED_KEY("deleted the key \"leased\"", at -> at.delete("leased")),
    GRANT("the lease 0000000000000009", at -> at.grant(9, 600)),
    REVOKE("another client has", at -> at.revoke(1)),
    REVOKE_WITHOUT_KEYS("revoked the lease 0000000000000002", at -> at.revoke(2)),
    ADD_USER("the user \"bob\"", at -> at.addUser("bob")),
    DELETE_USER("removed the user \"alice\"", at -> at.deleteUser("alice")),
    GRANT_ROLE("the role \"root\" of the user \"alice\"", at -> at.grantRole("alice", "root")),
    REVOKE_ROLE("removed the role \"r\" of", at -> at.revokeRole("alice", "r")),
    CHANGE_PERMISSION("permission", at -> at.grantPermission("r", "a", Permission.Type.WRITE));

    final String message;
    final Consumer<TestCluster> action;

    Write(String message, Consumer<TestCluster> action) {
      this.message = message;
      this.action = action;
    }
  }

  private void fillSource() {
    source.put("a", "1");
    source.grant(1, 600);
    source.grant(2, 600);
    source.put("leased", "1", 1);
    source.addRole("r");
    source.grantPermission("r", "a", Permission.Type.READ);
    source.addUser("alice");
    source.grantRole("alice", "r");
  }

  private void assertStops(Runnable step, String message) {
    var before = target.state();
    report.equalKeys = -1;
    assertThatThrownBy(step::run).isInstanceOf(CopyFailed.class).hasMessageContaining(message);
    assertThat(report.equalKeys).isNegative();
    assertThat(target.state()).isEqualTo(before);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  void stopsTheComparisonAndEveryLaterRun(Write write) {
    fillSource();
    try (var copy = begin(false)) {
      copy.copy();
      write.action.accept(target);
      assertStops(copy::awaitEqual, write.message);
    }
    source.put("a", "2");
    assertStops(this::importOnce, write.message);
    importOnce(true);
    assertThat(target.keys()).containsAllEntriesOf(source.keys());
    assertThat(target.leases()).containsAllEntriesOf(source.leases());
    assertThat(target.accounts()).containsAll(source.accounts());
  }

  @ParameterizedTest
  @EnumSource(names = {"DELETE", "GRANT", "ADD_USER"})
  void stopsAnImportThatFollowsAnIdleSource(Write write) {
    fillSource();
    try (var copy = begin(false)) {
      copy.copy();
      write.action.accept(target);
      assertStops(() -> followUntil(copy, () -> false), write.message);
    }
  }

  private static boolean writesKeys(Object request) {
    return request instanceof TxnRequest txn
        && txn.getCompareCount() > 0
        && txn.getSuccessCount() > 1;
  }

  @ParameterizedTest
  @EnumSource(names = {"PUT", "DELETE"})
  void winsARaceWithATransaction(Write write) {
    for (boolean merges : new boolean[] {false, true}) {
      reset();
      fillSource();
      try (var copy = begin(merges)) {
        copy.copy();
        atTarget.onRequest =
            before(ForeignWritesTest::writesKeys, () -> write.action.accept(target));
        source.put("a", "late");
        assertThatThrownBy(() -> followUntil(copy, () -> false)).hasMessageContaining("\"a\"");
      }
      assertThat(target.keys().get("a")).isEqualTo(write == Write.PUT ? "foreign" : null);
    }
  }

  /// The transaction succeeds, because it has other keys, and its marker is the newest revision.
  @Test
  void aDeletionBeforeTheLastTransactionStopsTheNextRun() {
    fillSource();
    importOnce();
    source.put("b", "1");
    atTarget.onRequest = before(ForeignWritesTest::writesKeys, () -> target.delete("a"));
    assertThatThrownBy(this::importOnce).hasMessageContaining("deleted the key \"a\"");
    assertThat(target.keys()).containsKey("b");
    assertStops(this::importOnce, "deleted the key \"a\"");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void winsARaceWithARevocation(boolean merges) {
    fillSource();
    importOnce();
    source.revoke(2);
    atTarget.onRequest =
        before(
            request -> request instanceof LeaseRevokeRequest revoke && revoke.getID() == 2,
            () -> target.put("mine", "1", 2));
    assertThatThrownBy(() -> importOnce(merges)).hasMessageContaining("\"mine\"");
    assertThat(target.keys()).containsEntry("mine", "1@2");
  }

  @Test
  void isFoundWithoutTheHistoryOfTheTarget() {
    fillSource();
    importOnce();
    assertThat(target.delete("a")).isTrue();
    target.compact();
    assertStops(this::importOnce, "deleted the key \"a\"");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("slow") // the lease expires in real time
  void anExpiryAtTheTargetIsNoForeignWrite(boolean compacts) {
    source.put("a", "1");
    source.grant(1, 5);
    source.put("leased", "1", 1);
    try (var copy = begin(false)) {
      copy.copy();
      boolean _ = copy.awaitEqual();
    }
    await().until(() -> !target.leaseIds().contains(1L) && source.leaseIds().isEmpty());
    if (compacts) {
      target.compact();
    }
    source.grant(1, 600);
    source.put("leased", "2", 1);
    importOnce();
  }

  @Test
  void aSecondImportStopsTheFirstOne() {
    source.put("a", "1");
    try (var first = begin(false)) {
      importOnce();
      source.put("a", "2");
      assertStops(first::copy, "another import");
    }
  }

  @Test
  void aTargetThatIsNotEmptyIsNotChanged() {
    source.put("a", "1");
    Map<String, Runnable> contents =
        Map.of(
            "the key \"b\"", () -> target.put("b", "1"),
            "the key \"sampo-import\"", () -> target.put("sampo-import", "1"),
            "the lease", () -> target.grant(7, 600),
            "such as \"r\"", () -> target.addRole("r"));
    contents.forEach((message, write) -> {
      target.clear();
      write.run();
      long revision = target.revision();
      assertStops(this::importOnce, message);
      assertThat(target.revision()).isEqualTo(revision);
    });
  }

  @Test
  void aMergeKeepsWhatOnlyTheTargetHas() {
    fillSource();
    target.put("a", "replaced");
    target.grant(7, 600);
    target.put("mine", "1", 7);
    importOnce(true);
    target.addUser("bob");
    target.grantRole("bob", "r");
    source.clear();
    source.put("b", "1");
    report.afterPage = _ -> target.put("meanwhile", "1");
    importOnce(true);
    assertThat(target.keys()).isEqualTo(Map.of("b", "1", "meanwhile", "1", "mine", "1@7"));
    assertThat(target.leases()).containsOnlyKeys(7L);
    assertThat(target.accounts()).containsExactlyInAnyOrder("user bob", "role r", "bob has r");
  }

  @Test
  void aMergeIsNotEqualAfterAWriteToAKeyThatWasCompared() {
    source.put("a", "1");
    try (var copy = begin(true)) {
      copy.copy();
      report.afterPage = _ -> target.put("a", "foreign");
      assertThatThrownBy(copy::awaitEqual).hasMessageContaining("changed the key \"a\"");
    }
    assertThat(target.keys()).containsEntry("a", "foreign");
  }
}
