package manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/// The acknowledged writes, and which of them the cluster must have. Each write creates a key of
/// its own. One without an acknowledgement may or may not have happened, and is not here.
final class Ledger {

  /// @param cluster the id of the cluster that has acknowledged it
  record Write(String key, long revision, String cluster) {}

  private final List<Write> acknowledged = new ArrayList<>();

  /// The writes that no procedure has given up before the last [#verify].
  private final List<Write> history = new ArrayList<>();

  private Predicate<Write> mayBeLost = _ -> false;
  private Predicate<Write> mustBeLost = _ -> false;

  synchronized void add(Write write) {
    acknowledged.add(write);
    history.add(write);
  }

  synchronized int size() {
    return acknowledged.size();
  }

  synchronized Write last() {
    return acknowledged.getLast();
  }

  /// The writes that the cluster has now, for [#returnsTo].
  synchronized List<Write> state() {
    return List.copyOf(history);
  }

  /// Lets the present cluster lose its newest writes, but none up to a revision.
  synchronized void mayLoseAfter(long revision) {
    String cluster = last().cluster();
    mayBeLost = write -> write.cluster().equals(cluster) && write.revision() > revision;
  }

  /// Expects a new cluster that begins with exactly the writes of an earlier state.
  synchronized void returnsTo(List<Write> state) {
    String cluster = last().cluster();
    var kept = Set.copyOf(state);
    history.clear();
    history.addAll(state);
    mustBeLost = write -> write.cluster().equals(cluster) && !kept.contains(write);
  }

  /// Checks the keys that a member has listed after the last write. The losses that were announced
  /// have then happened, and no further one may.
  synchronized void verify(Set<String> keys) {
    for (int i = 1; i < acknowledged.size(); i++) {
      assertThat(acknowledged.get(i).revision())
          .as("the revision of %s, after %s", acknowledged.get(i), acknowledged.get(i - 1))
          .isGreaterThan(acknowledged.get(i - 1).revision());
    }
    history.removeIf(mustBeLost);
    // Only the end of a history can be lost.
    var uncertain = history.stream().filter(mayBeLost).toList().reversed();
    history.removeAll(uncertain.stream().takeWhile(write -> !keys.contains(write.key())).toList());
    mustBeLost = _ -> false;
    mayBeLost = _ -> false;
    assertThat(history.stream().filter(write -> !keys.contains(write.key())))
        .as("acknowledged writes that are missing")
        .isEmpty();
    var kept = Set.copyOf(history);
    assertThat(acknowledged.stream().filter(one -> keys.contains(one.key()) && !kept.contains(one)))
        .as("writes that were given up, and are there")
        .isEmpty();
  }
}
