package sampo.undo;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Counts the steps of each action, and keeps the first keys of each. Thread-safe.
public final class Tally implements Consumer<Step> {

  /// The number of keys that are kept of each action.
  public static final int LISTED = 20;

  private final long[] counts = new long[Action.values().length];
  private final Map<Action, List<ByteString>> keys = new EnumMap<>(Action.class);

  @Override
  @SuppressWarnings("EnumOrdinal") // the positions do not leave this object
  public synchronized void accept(Step step) {
    if (counts[step.action().ordinal()]++ < LISTED) {
      keys.computeIfAbsent(step.action(), _ -> new ArrayList<>()).add(step.key());
    }
  }

  @SuppressWarnings("EnumOrdinal")
  public synchronized long count(Action action) {
    return counts[action.ordinal()];
  }

  public synchronized boolean isEmpty() {
    return keys.isEmpty();
  }

  /// The number of steps that write.
  public synchronized long writes() {
    return Arrays.stream(Action.values()).filter(Action::writes).mapToLong(this::count).sum();
  }

  /// The first [#LISTED] keys of an action.
  public synchronized List<ByteString> keys(Action action) {
    return List.copyOf(keys.getOrDefault(action, List.of()));
  }
}
