package sampo.state.mvcc.index;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.io.ByteStreams;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Keys with many revisions: their content, compared with a list, and their memory.
final class LongHistoryTest {

  private static final byte[] KEY = {1};
  private static final int CHUNK = 1024;

  private static KeyRevision version(int number) {
    return new KeyRevision(0, number, 1, number, 0, 10);
  }

  private static KeyHistory versions(int count) {
    KeyHistory history = version(1);
    for (int i = 2; i <= count; i++) {
      history = history.append(version(i));
    }
    return history;
  }

  private static IndexNode index(KeyHistory history) {
    var edit = new IndexEdit(IndexNode.empty());
    edit.put(KEY, history);
    return edit.root();
  }

  private static KeyHistory reloaded(KeyHistory history) throws IOException {
    var out = ByteStreams.newDataOutput();
    IndexFormat.write(index(history), out);
    return requireNonNull(IndexFormat.read(ByteStreams.newDataInput(out.toByteArray())).get(KEY));
  }

  /// The relative bound is for many keys that are written in turn, and so grow together.
  @ParameterizedTest
  @ValueSource(ints = {64, 700, 50_000})
  void memoryGrowsInSmallStepsAlsoAfterACheckpoint(int loaded) throws IOException {
    KeyHistory history = reloaded(versions(loaded));
    for (int i = loaded + 1; i < loaded + 3 * CHUNK; i++) {
      long before = index(history).memory;
      history = history.append(version(i));
      assertThat(index(history).memory - before).isLessThan(Math.min(before / 7, 21_000));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {200, 1000, 3000, 50_000})
  void aCompactionOfAQuarterFreesItsShare(int count) {
    KeyHistory history = versions(count);
    KeyHistory rest = requireNonNull(history.dropOldest(count / 4));
    assertThat((double) index(rest).memory / index(history).memory).isLessThan(0.8);
  }

  @ParameterizedTest
  @ValueSource(ints = {CHUNK, 2 * CHUNK})
  void aChunkCannotBeginAfterAGap(int count) {
    assertThatThrownBy(() -> versions(count).append(version(count + 2)))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void generatedHistoriesEqualAList() throws IOException {
    for (int seed = 0; seed < Integer.getInteger("seeds", 12); seed++) {
      var random = new Random(seed);
      long first = (1L << 32) - 3000;
      var model = new ArrayList<>(List.of(new KeyRevision(0, first, 5, 9, 0, 1)));
      KeyHistory history = model.getFirst();
      for (int step = 0; step < 25; step++) {
        KeyHistory published = history;
        var publishedModel = List.copyOf(model);
        switch (random.nextInt(6)) {
          case 0 -> history = reloaded(history);
          // A batch that is abandoned.
          case 1 -> extend(history, new ArrayList<>(model), random);
          case 2, 3 -> {
            int left = Math.clamp(count(random), 1, model.size());
            int dropped = random.nextBoolean() ? model.size() - left : left - 1;
            history = requireNonNull(history.dropOldest(dropped));
            model.subList(0, dropped).clear();
          }
          default -> history = extend(history, model, random);
        }
        compare(history, model);
        compare(published, publishedModel);
      }
    }
  }

  /// Often a number at the end of a chunk.
  private static int count(Random random) {
    return random.nextInt(3) * CHUNK + random.nextInt(-1, random.nextInt(4) == 0 ? CHUNK : 3);
  }

  private static KeyHistory extend(KeyHistory start, List<KeyRevision> model, Random random) {
    KeyHistory history = start;
    int rarity = random.nextBoolean() ? 3 : 2000;
    for (int i = count(random); i > 0; i--) {
      KeyRevision last = model.getLast();
      long main = last.main() + random.nextInt(3);
      int sub = main == last.main() ? last.sub() + 1 : 0;
      long create = last.isTombstone() ? main : last.create();
      long lease = random.nextInt(rarity) == 0 ? random.nextLong() : 0;
      model.add(
          !last.isTombstone() && random.nextInt(rarity) == 0
              ? KeyRevision.tombstone(main, sub, i)
              : new KeyRevision(sub, main, create, last.version() + 1, lease, i));
      history = history.append(model.getLast());
    }
    return history;
  }

  private static void compare(KeyHistory history, List<KeyRevision> model) {
    assertThat(IntStream.range(0, history.size()).mapToObj(history::get).toList()).isEqualTo(model);
    assertThat(history.weight()).isEqualTo(model.stream().mapToLong(KeyRevision::bytes).sum());
    assertThat(history.newest()).isEqualTo(model.getLast().newest());
    assertThat(history.newestMain()).isEqualTo(model.getLast().main());
    assertThat(history.dropOldest(model.size())).isNull();
    assertThat(index(history).memory).isBetween(20L * model.size(), 30_000 + 32L * model.size());
    int i = 0;
    for (long at = model.getFirst().main() - 1; at <= model.getLast().main() + 1; at++) {
      while (i + 1 < model.size() && model.get(i + 1).main() <= at) {
        i++;
      }
      assertEquals(model.get(i).at(at), history.at(at));
      assertEquals(i + model.get(i).dead(at), history.dead(at));
    }
  }
}
