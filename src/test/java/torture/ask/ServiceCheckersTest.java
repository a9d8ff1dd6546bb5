package torture.ask;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sampo.etcd.mvccpb.KeyValue;

/// The checkers of `ops/torture --coordination` find planted violations.
final class ServiceCheckersTest {

  private final List<String> violations = new ArrayList<>();
  private final ServiceHistory history = new ServiceHistory(violations::add);
  private final StoreHistory store = new StoreHistory(violations::add);

  private static KeyValue key(String key, String value, long revision) {
    return KeyValue.newBuilder()
        .setKey(copyFromUtf8(key))
        .setValue(copyFromUtf8(value))
        .setCreateRevision(revision)
        .setModRevision(revision)
        .build();
  }

  /// @param lines each begins with the letter of its service, and ends with a semicolon
  private void check(String lines) {
    store.add(1, List.of(key("data/x", "1", 1), key("data/y", "1", 1), key("other", "", 1)));
    store.add(2, List.of(key("data/x", "2", 2), key("data/y", "2", 2)));
    for (String line : lines.split(" *; *")) {
      history.add(line.substring(0, 1), line.substring(2));
    }
    history.check(store::cachedAt);
  }

  @Test
  void aCorrectHistoryPassesAndItsEventsAreCounted() {
    check(
        "a write job 5 10 20; b write job 6 30 40; a write job 5 10 20;"
            + "a view listener 0 true {}; a view listener 1 false {x=1, y=1};"
            + "a view listener 1 true {x=1, y=1}; b view listener 2 false {x=2, y=2}");
    assertThat(violations).isEmpty();
    assertThat(history.counts())
        .hasToString("{compared view=4, handover of job=1, rejected write=1, stale view=1}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a write job 5 10 20; b write job 5 30 40; a write job 5 10 20 | accepted a write of a
          a write job 6 10 20; b write job 5 30 40                      | fencing tokens grow
          a write job 5 10 10; b write job 6 30 40; a write job 5 10 35 | lock has one owner
          a view reader 2 false {x=2, y=1}                              | differs from the store
          a view reader 2 true {x=1, y=1}                               | differs from the store
          a view reader 3 false {x=2, y=2}                              | differs from the store
          a view reader 0 false {}                                      | differs from the store
          a view reader 2 false {x=2, y=2}; a view reader 1 false {x=1, y=1} | went back
          a wrong the thread t stays after close()                      | a: the thread t stays
          """)
  void aViolationIsFound(String lines, String expected) {
    check(lines);
    assertThat(violations).anyMatch(violation -> violation.contains(expected));
  }

  @Test
  void onlyTheTurnOfADeletedKeyMayOverlapTheNext() {
    history.keyIsDeleted(5);
    check("a write job 5 10 35; b write job 6 30 55; c write job 7 50 60");
    assertThat(violations).singleElement().asString().contains("token 6", "token 7");
  }

  @Test
  void onlyTheFirstKeyOfTheQueueMayWriteToTheCluster() {
    var first = key("job/b", "", 5);
    var second = key("job/a", "", 6);
    store.add(7, List.of(key("fenced/job", "5", 7), second, first));
    store.add(8, List.of(key("fenced/job", "5", 7), second));
    assertThat(violations).isEmpty();
    store.add(9, List.of(key("fenced/job", "5", 9), second));
    store.add(10, List.of(key("fenced/job", "6", 10)));
    assertThat(violations).hasSize(2);
  }
}
