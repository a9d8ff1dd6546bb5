package sampo.backup.undo;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import sampo.etcd.mvccpb.KeyValue;

/// Counts the steps of each action, and keeps the first keys of each. Writes of keys with a lease
/// are kept apart, so that many other keys cannot hide them. Thread-safe.
public final class Tally implements Consumer<UndoStep> {

  /// The number of keys that are kept of each group.
  public static final int LISTED = 20;

  private static final int VALUE_BYTES = 200;

  /// The beginning of a value, and the size of all of it in bytes.
  public record Excerpt(ByteString start, int size) {
    static @Nullable Excerpt of(@Nullable KeyValue keyValue) {
      if (keyValue == null) {
        return null;
      }
      ByteString value = keyValue.getValue();
      // A substring would keep the whole value in memory.
      byte[] start = value.substring(0, Math.min(value.size(), VALUE_BYTES)).toByteArray();
      return new Excerpt(ByteString.copyFrom(start), value.size());
    }
  }

  /// A key of a preview. A value is null if the key did not exist then, or does not now.
  public record Sample(ByteString key, @Nullable Excerpt past, @Nullable Excerpt current) {}

  /// The number of some steps, and the first [#LISTED] of them.
  public record Group(long count, List<Sample> first) {
    private static final Group EMPTY = new Group(0, List.of());

    private Group plus(UndoStep step) {
      if (count >= LISTED) {
        return new Group(count + 1, first);
      }
      var longer = new ArrayList<>(first);
      longer.add(new Sample(step.key(), Excerpt.of(step.past()), Excerpt.of(step.current())));
      return new Group(count + 1, List.copyOf(longer));
    }
  }

  private final Map<Action, Group> plain = new EnumMap<>(Action.class);
  private final Map<Action, Group> leased = new EnumMap<>(Action.class);

  @Override
  public synchronized void accept(UndoStep step) {
    var groups = step.action().writes() && step.lease() != 0 ? leased : plain;
    groups.put(step.action(), groups.getOrDefault(step.action(), Group.EMPTY).plus(step));
  }

  /// The steps of an action that are not in [#leased].
  public synchronized Group plain(Action action) {
    return plain.getOrDefault(action, Group.EMPTY);
  }

  /// The steps of an action that write a key with a lease.
  public synchronized Group leased(Action action) {
    return leased.getOrDefault(action, Group.EMPTY);
  }

  public synchronized long count(Action action) {
    return plain(action).count() + leased(action).count();
  }

  public synchronized boolean isEmpty() {
    return plain.isEmpty() && leased.isEmpty();
  }

  /// The number of steps that write.
  public synchronized long writes() {
    return Arrays.stream(Action.values()).filter(Action::writes).mapToLong(this::count).sum();
  }

  /// The first [#LISTED] keys of an action, of both groups.
  public synchronized List<ByteString> keys(Action action) {
    return Stream.concat(plain(action).first().stream(), leased(action).first().stream())
        .map(Sample::key)
        .sorted(ByteString.unsignedLexicographicalComparator())
        .limit(LISTED)
        .toList();
  }
}
