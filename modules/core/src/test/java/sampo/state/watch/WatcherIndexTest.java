package sampo.state.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import sampo.etcd.KeyRange;

/// Compares the index with a search through all entries.
final class WatcherIndexTest {

  private record Entry(KeyRange keys, int value) {
    boolean isAt(ByteString key) {
      return switch (keys) {
        case KeyRange.OneKey(var one) -> one.equals(key);
        case KeyRange.Span span -> span.contains(key);
      };
    }
  }

  @Property(tries = 300)
  void findsExactlyTheValuesThatWatchAKey(@ForAll long seed) {
    var random = new Random(seed);
    var index = new WatcherIndex<Integer>();
    List<Entry> entries = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      if (random.nextInt(3) == 0 && !entries.isEmpty()) {
        var gone = entries.remove(random.nextInt(entries.size()));
        index.remove(gone.keys(), gone.value());
      } else {
        var added = new Entry(KeyRange.ofWatch(name(random), name(random)), i);
        entries.add(added);
        index.add(added.keys(), added.value());
      }
      var key = name(random);
      List<Integer> found = new ArrayList<>();
      index.forEachAt(key, found::add);
      assertThat(found)
          .containsExactlyInAnyOrderElementsOf(
              entries.stream().filter(entry -> entry.isAt(key)).map(Entry::value).toList());
      assertThat(index.isEmpty()).isEqualTo(entries.isEmpty());
    }
  }

  private static ByteString name(Random random) {
    var name = new byte[random.nextInt(3)];
    for (int i = 0; i < name.length; i++) {
      name[i] = (byte) (random.nextInt(4) * 0x55);
    }
    return ByteString.copyFrom(name);
  }
}
