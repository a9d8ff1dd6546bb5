package sampo.tools.copy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import sampo.cli.RunInJvm;

/// Locks and elections have the same queue after an import, and the command says what it loses.
@Tag("slow")
final class CreationOrderTest extends ImportFixture {

  @BeforeEach
  void grantLease() {
    source.grant(1, 600);
  }

  private void enqueue(String... keys) {
    List.of(keys).forEach(key -> source.put(key, "waits", 1));
  }

  @Test
  void aQueueOfSeveralTransactionsKeepsItsOrderAndIsWrittenOnce() {
    IntStream.range(0, TargetWriter.MAX_KEYS + 20).forEach(i -> enqueue("lock/" + (999 - i)));
    source.put("lock/999", "the oldest key has the newest value", 1);
    importOnce();
    assertThat(target.queue()).isEqualTo(source.queue());

    long before = target.revision();
    importOnce();
    assertThat(target.revision() - before).as("writes of the marker").isLessThan(10);
  }

  /// Each would find no older key, and hold the lock.
  @Test
  void twoWaitersDoNotShareARevision() {
    enqueue("a", "b");
    importOnce();
    assertThat(target.queue()).containsExactly("a", "b");
  }

  @Test
  void aLaterRunFindsChangesOfOnlyTheOrder() {
    source.put("z", "gets its lease later");
    enqueue("a", "b", "c");
    importOnce();
    assertThat(source.delete("a")).isTrue();
    enqueue("a", "z");
    importOnce();
    assertThat(target.queue()).containsExactly("z", "b", "c", "a");
  }

  @Test
  void followingKeepsTheOrderBeforeAnyComparison() {
    enqueue("a");
    try (var copy = begin(false)) {
      copy.copy();
      enqueue("d", "c");
      assertThat(source.delete("a")).isTrue();
      enqueue("a", "b", "d");
      followUntil(copy, () -> report.followed == source.revision());
      assertThat(target.queue()).containsExactly("d", "c", "a", "b");
    }
  }

  @Test
  void theCommandWarnsOfLowerRevisionsAndOfKubernetes() throws Exception {
    var words = List.of("import", "--once", "--from=" + source.endpoint);
    while (target.revision() < source.revision()) {
      target.put("ahead", "1");
    }
    target.clear();
    assertThat(RunInJvm.run(target.endpoint, 0, words).err())
        .contains("does not keep", "keys without a lease")
        .doesNotContain("warning");

    do {
      source.put("/registry/pods/default/web", "pod");
    } while (source.revision() < target.revision() + 20);
    var ran = RunInJvm.run(target.endpoint, 0, words);
    assertThat(ran.err()).contains("a lower revision", "the keys of Kubernetes");
    assertThat(ran.exit()).isZero();
  }
}
