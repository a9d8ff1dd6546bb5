package sampo.state.mvcc.index;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Compares the index with a sorted map, with enough keys to split and merge nodes on three levels.
class IndexTest {

  /// A family of keys, by number. Two numbers may have the same key.
  enum Keys {
    NUMBERS,
    KUBERNETES,
    /// The empty key, and keys of extreme bytes that are prefixes of each other.
    NESTED,
    /// Short keys among those that are longer than a leaf, with or without a long common prefix.
    LONG;

    byte[] get(int i) {
      var random = new Random(i * 0x9e3779b97f4a7c15L);
      return switch (this) {
        case NUMBERS -> ByteBuffer.allocate(Integer.BYTES).putInt(i).array();
        case KUBERNETES ->
            "/registry/pods/namespace-%04d/deployment-%016x"
                .formatted(random.nextInt(100), random.nextLong())
                .getBytes(UTF_8);
        case NESTED -> fill(new byte[random.nextInt(12)], 0, random);
        case LONG -> {
          byte[] key = new byte[random.nextInt(10) == 0 ? random.nextInt(70_000) : 12];
          Arrays.fill(key, 0, Math.min(key.length, random.nextInt(6)), (byte) random.nextInt(4));
          yield fill(key, Math.max(0, key.length - 6), random);
        }
      };
    }

    private static byte[] fill(byte[] key, int from, Random random) {
      byte[] extremes = {0, 0x7f, (byte) 0x80, (byte) 0xff};
      for (int i = from; i < key.length; i++) {
        key[i] = extremes[random.nextInt(extremes.length)];
      }
      return key;
    }
  }

  private record Found(ByteBuffer key, KeyRevision keyRevision) {}

  /// The revisions of each key as a plain list.
  private static final class Model extends TreeMap<byte[], List<KeyRevision>> {
    private static final long serialVersionUID = 1L;

    Model() {
      super(Arrays::compareUnsigned);
    }

    List<Found> range(byte @Nullable [] from, byte @Nullable [] to, long revision) {
      List<Found> found = new ArrayList<>();
      for (var entry : (from == null ? this : tailMap(from)).entrySet()) {
        if (to != null && Arrays.compareUnsigned(entry.getKey(), to) >= 0) {
          break;
        }
        entry.getValue().reversed().stream()
            .filter(one -> one.main() <= revision)
            .findFirst()
            .filter(one -> !one.isTombstone())
            .ifPresent(one -> found.add(new Found(ByteBuffer.wrap(entry.getKey()), one)));
      }
      return found;
    }
  }

  @Property(tries = 24)
  void agreesWithASortedMap(
      @ForAll long seed, @ForAll Keys family, @ForAll @IntRange(min = 1, max = 15_000) int wanted)
      throws IOException {
    Random random = new Random(seed);
    int edits = family == Keys.LONG ? 1 + wanted / 4 : wanted;
    var keys = IntStream.rangeClosed(0, random.nextInt(edits)).mapToObj(family::get).toList();
    // Numbers of all lengths, up to those that need 63 bits.
    long first = 1L << random.nextInt(63);
    var model = new Model();
    IndexEdit edit = new IndexEdit(IndexNode.empty());
    boolean shrinking = false;
    for (int done = 0; done < edits; ) {
      IndexNode before = edit.freeze();
      var entriesBefore = model.range(null, null, Long.MAX_VALUE);
      for (int n = random.nextInt(shrinking ? 6_000 : 2_000); n >= 0; n--) {
        done += shrinking && n > 0 ? 0 : 1;
        change(random, keys.get(random.nextInt(keys.size())), first + done, shrinking, model, edit);
      }
      assertThat(ascending(before, null, null, Long.MAX_VALUE)).isEqualTo(entriesBefore);
      if (random.nextInt(4) == 0) {
        edit = new IndexEdit(writtenAndRead(edit.root()));
      }
      shrinking = random.nextInt(3) == 0;
      sameSums(model, edit.root());
      for (int i = 0; i < 6; i++) {
        byte[] from = keys.get(random.nextInt(keys.size()));
        byte[] to = random.nextInt(4) == 0 ? null : family.get(random.nextInt(2 * keys.size()));
        long revision = first + (random.nextBoolean() ? done : random.nextInt(done + 1));
        byte[] cut = Arrays.copyOf(from, random.nextInt(from.length + 2));
        sameRange(model, edit.root(), random.nextBoolean() ? from : cut, to, revision);
      }
    }
  }

  private static void change(
      Random random, byte[] key, long main, boolean shrinking, Model model, IndexEdit edit) {
    KeyHistory old = edit.get(key);
    List<KeyRevision> revisions = model.getOrDefault(key, List.of());
    assertThat(list(old)).isEqualTo(revisions);
    if (old != null && (shrinking || random.nextInt(12) == 0)) {
      int count = shrinking ? old.size() : 1;
      edit.set(key, old.dropOldest(count));
      model.put(key, new ArrayList<>(revisions.subList(count, revisions.size())));
      model.remove(key, List.of());
    } else if (!shrinking) {
      KeyRevision last = old == null ? null : old.newest();
      int sub = random.nextInt() >>> (1 + random.nextInt(31));
      int bytes = random.nextInt() >>> (1 + random.nextInt(31));
      long lease = random.nextBoolean() ? 0 : random.nextLong();
      KeyRevision next =
          random.nextInt(3) == 0
              ? KeyRevision.tombstone(main, sub, bytes)
              : last == null
                  ? new KeyRevision(sub, main, main, 1, lease, bytes)
                  : new KeyRevision(sub, main, last.create(), last.version() + 1, lease, bytes);
      edit.put(key, old == null ? next : old.append(next));
      model.computeIfAbsent(key, _ -> new ArrayList<>()).add(next);
    }
  }

  private static List<KeyRevision> list(@Nullable KeyHistory history) {
    return history == null
        ? List.of()
        : IntStream.range(0, history.size()).mapToObj(history::get).toList();
  }

  private static IndexNode writtenAndRead(IndexNode root) throws IOException {
    var bytes = new ByteArrayOutputStream();
    IndexFormat.write(root, new DataOutputStream(bytes));
    return IndexFormat.read(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())));
  }

  private static List<Found> ascending(
      IndexNode root, byte @Nullable [] from, byte @Nullable [] to, long revision) {
    List<Found> up = new ArrayList<>();
    root.ascend(from, to, revision, (key, one) -> up.add(new Found(ByteBuffer.wrap(key), one)));
    return up;
  }

  private static void sameRange(
      Model model, IndexNode root, byte[] from, byte @Nullable [] to, long revision) {
    List<Found> expected = model.range(from, to, revision);
    assertThat(root.count(from, to, revision)).isEqualTo(expected.size());
    assertThat(ascending(root, from, to, revision)).isEqualTo(expected);
    List<Found> down = new ArrayList<>();
    root.scan(
        from,
        to,
        revision,
        true,
        at -> down.add(new Found(ByteBuffer.wrap(at.key()), at.keyRevision())));
    assertThat(down.reversed()).isEqualTo(expected);
    assertThat(list(root.get(from))).isEqualTo(model.getOrDefault(from, List.of()));
    assertThat(root.bytes(from, null)).isEqualTo(weight(model.tailMap(from).values()));
  }

  private static long weight(Iterable<List<KeyRevision>> histories) {
    long weight = 0;
    for (var history : histories) {
      weight += history.stream().mapToLong(KeyRevision::bytes).sum();
    }
    return weight;
  }

  private static void sameSums(Model model, IndexNode root) {
    assertThat(root.live).isEqualTo(model.range(null, null, Long.MAX_VALUE).size());
    assertThat(root.revisions).isEqualTo(model.values().stream().mapToLong(List::size).sum());
    assertThat(root.weight).isEqualTo(weight(model.values()));
    checkSums(root);
    Set<List<KeyRevision>> compactable = new HashSet<>();
    root.ascendCompactable(
        null,
        (_, history) -> {
          compactable.add(list(history));
          return true;
        });
    assertThat(model.values())
        .filteredOn(history -> history.size() > 1 || history.getLast().isTombstone())
        .allMatch(compactable::contains);
  }

  /// The sums that edits have kept equal those of a new node with the same slots.
  private static void checkSums(IndexNode node) {
    IndexNode fresh = node.slice(new Object(), 0, node.size);
    assertThat(List.of(node.live, node.revisions, node.weight))
        .isEqualTo(List.of(fresh.live, fresh.revisions, fresh.weight));
    assertThat(node.newest).isGreaterThanOrEqualTo(fresh.newest);
    switch (node) {
      case IndexBranch branch -> {
        assertThat(node.memory).isEqualTo(fresh.memory);
        IntStream.range(0, branch.size).mapToObj(branch::child).forEach(IndexTest::checkSums);
      }
      case IndexLeaf leaf ->
          assertThat(leaf.memory - leaf.packedKeys().length)
              .isEqualTo(fresh.memory - ((IndexLeaf) fresh).packedKeys().length);
    }
  }

  private static IndexNode indexOf(Keys family, int keys) {
    IndexEdit edit = new IndexEdit(IndexNode.empty());
    for (int i = 0; i < keys; i++) {
      edit.put(family.get(i), new KeyRevision(0, i + 1, i + 1, 1, 0, 1100));
    }
    return edit.root();
  }

  @Test
  void keysInOrderFillTheNodes() {
    assertThat(leaves(indexOf(Keys.NUMBERS, 100_000)))
        .isLessThan(100_000 / (IndexLeaf.SLOTS * 3 / 4));
  }

  @Test
  void aKeyOfKubernetesOf57BytesTakesAtMost72() {
    assertThat(indexOf(Keys.KUBERNETES, 50_000).memory / 50_000).isLessThanOrEqualTo(72);
  }

  private static int leaves(IndexNode node) {
    return node instanceof IndexBranch branch
        ? IntStream.range(0, branch.size).map(i -> leaves(branch.child(i))).sum()
        : 1;
  }
}
