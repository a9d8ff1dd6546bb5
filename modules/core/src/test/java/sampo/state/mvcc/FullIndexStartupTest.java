package sampo.state.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.fixture.Allocations;
import sampo.fixture.Defaults;
import sampo.memory.IndexTooLarge;

/// A startup needs no memory for revisions that are compacted.
final class FullIndexStartupTest {

  private static RandomStore compacted(int seed) {
    var random = new RandomStore(seed);
    random.write(5000);
    random.compact(random.store().view().revision() - 100L * seed);
    random.store().sync();
    return random;
  }

  private static Store openWithAThird(RandomStore random) {
    return Store.open(
        random.backend, new StoreLimits(0, 0, random.store().view().indexBytes() / 3));
  }

  private static List<String> rows(RandomStore random) {
    var rows = new ArrayList<String>();
    random.backend.scan(new byte[0], (key, _) -> rows.add(HexFormat.of().formatHex(key)));
    return rows;
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 5})
  void compactedRevisionsAreRemovedIfTheyDoNotFit(int seed) {
    var roomy = compacted(seed);
    roomy.removeCompacted();
    var tight = compacted(seed);
    Store opened = openWithAThird(tight);
    while (opened.compactSlice(100)) {}
    assertThat(rows(tight)).isEqualTo(rows(roomy));
    assertThat(opened.view().liveBytes()).isEqualTo(roomy.store().view().liveBytes());
    opened.verify(Throttle.FULL);
  }

  @Test
  void aCompactionThatACrashCanUndoRemovesNothing() {
    var random = new RandomStore(1);
    random.write(5000);
    random.compact(random.store().view().revision());
    var before = rows(random);
    assertThatThrownBy(() -> openWithAThird(random)).isInstanceOf(IndexTooLarge.class);
    assertThat(rows(random)).isEqualTo(before);
  }

  @Test
  void theIndexOfAnOutdatedCheckpointIsNotLoaded(@TempDir Path directory) {
    var random = new RandomStore(1);
    random.write(30_000);
    var checkpoint = new IndexCheckpoint(directory.resolve("checkpoint"), 1);
    checkpoint.write(random.store().view());
    random.compact(random.store().view().revision());
    random.removeCompacted();
    Runnable open =
        () -> Store.open(random.backend, Defaults.storeLimits(), LeaseCheck.NONE, checkpoint);
    open.run();
    // The buffers of the file take 1 MiB.
    assertThat(Allocations.of(open)).isLessThan(3 << 19);
  }
}
