package sampo.state.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import sampo.fixture.Defaults;
import sampo.storage.Backend;
import sampo.storage.MemoryBackend;

/// The ranges of rows in which the files of a store are compacted.
final class DefragmentationTest {

  private static final long DENSE = 1_000_000;

  private record Range(long from, long to) {}

  private final List<Range> ranges = new ArrayList<>();
  private final Store store = Store.open(recording(), Defaults.storeLimits());

  /// A backend in memory that notes the ranges to compact. Its files seem to have 1 MiB for each
  /// revision after DENSE, and nothing before it.
  private Backend recording() {
    var memory = new MemoryBackend();
    return (Backend)
        Proxy.newProxyInstance(
            Backend.class.getClassLoader(),
            new Class<?>[] {Backend.class},
            (_, method, arguments) -> {
              if (method.getName().equals("compact")) {
                ranges.add(range(arguments));
              }
              return method.getName().equals("fileBytes")
                  ? dense(range(arguments)) << 20
                  : method.invoke(memory, arguments);
            });
  }

  private static long dense(Range range) {
    return Math.max(0, range.to() - Math.max(DENSE, range.from()));
  }

  private static Range range(Object[] keys) {
    return new Range(RowKey.main((byte[]) keys[0]), RowKey.main((byte[]) keys[1]));
  }

  private void defragment(long last) {
    ranges.clear();
    store.defragment(last, Throttle.FULL);
    assertThat(ranges.getFirst().from()).isZero();
    for (int i = 1; i < ranges.size(); i++) {
      assertThat(ranges.get(i).from()).isLessThanOrEqualTo(ranges.get(i - 1).to());
    }
  }

  /// Later rows are readable, and a copy of them would need disk space.
  @Test
  void rowsAfterTheLastRevisionAreNotCompacted() {
    for (long last : new long[] {1, 31, 1000, 1_000_017}) {
      defragment(last);
      assertThat(ranges.getLast().to()).isEqualTo(last + 1);
    }
  }

  /// Each step first writes what is in memory to a new file, so many small steps would slow down
  /// writes. A large one would delay the end of the member.
  @Test
  void stepsDependOnTheSizeOfTheFiles() {
    defragment(DENSE + 1000);
    assertThat(ranges).hasSizeLessThan(100);
    assertThat(ranges)
        .filteredOn(range -> range.to() > DENSE)
        .hasSizeGreaterThan(30)
        .allMatch(range -> dense(range) <= 32);
  }
}
