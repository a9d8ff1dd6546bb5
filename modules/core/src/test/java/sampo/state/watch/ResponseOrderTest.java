package sampo.state.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static sampo.state.watch.Requests.cancel;
import static sampo.state.watch.Requests.progress;
import static sampo.state.watch.Requests.watch;
import static sampo.state.watch.Requests.watchFrom;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The order of the responses on a stream when requests arrive while earlier work is still queued.
final class ResponseOrderTest {

  /// The reads of history and the wake-ups of the stream that have not run yet.
  private final Queue<Runnable> queued = new ArrayDeque<>();

  /// Its event log holds nothing, so watchers read their history from the store.
  private final WatchedStore store =
      new WatchedStore(0, new WatchLimits(WatchedStore.WINDOW, 2 << 20, 4, 1000), queued::add);

  private final RecordingClient client = store.client();
  private final WatchStream stream = store.open(client, queued::add);

  private void runQueued() {
    while (!queued.isEmpty()) {
      queued.remove().run();
    }
  }

  /// A client applies a progress notification to all watchers that it knows by then.
  @Test
  void progressNeverOvertakesTheHistoryOfANewWatcher() {
    store.put("old", "v");
    stream.request(watch("quiet"));
    stream.request(progress());
    stream.request(watchFrom(2, "old"));
    stream.request(progress());
    runQueued();
    stream.request(progress());

    assertThat(client.lines())
        .containsExactly("0 created @2", "-1 @2", "1 created @2", "1 @2: 2 put old=v", "-1 @2");
  }

  /// A client resumes after the revision of the notification, which would be too early.
  @Test
  void thereIsNoProgressBelowTheStartRevisionOfAWatcher() {
    stream.request(watch("quiet"));
    stream.request(watchFrom(10, "future"));
    store.put("other", "v");
    stream.request(progress());
    runQueued();

    assertThat(client.lines()).containsExactly("0 created @1", "1 created @1");
  }

  @Test
  void aWatcherGetsNothingOfTheCanceledOneWithTheSameId() {
    store.put("a", "history");
    stream.request(watch("a", create -> create.setWatchId(7).setStartRevision(2)));
    store.put("a", "live");
    stream.request(cancel(7));
    stream.request(watch("b", create -> create.setWatchId(7).setStartRevision(2)));
    store.put("b", "v");
    runQueued();

    assertThat(client.lines())
        .containsExactly("7 created @2", "7 canceled @3", "7 created @3", "7 @4: 4 put b=v");
  }

  @Test
  void theFirstEventOfAWatcherHasItsPreviousValue() {
    store.put("k", "1");
    store.put("k", "2");
    stream.request(watch("k", create -> create.setStartRevision(3).setPrevKv(true)));
    runQueued();

    assertThat(client.lines()).containsExactly("0 created @3", "0 @3: 3 put k=2 was 1");
  }

  @Test
  void aCompactionDoesNotCancelAWatcherThatHasMissedNothing() {
    stream.request(watch("quiet"));
    store.put("other", "1");
    store.compact(store.put("other", "2"));
    store.put("quiet", "v");
    runQueued();

    assertThat(client.lines()).containsExactly("0 created @1", "0 @4: 4 put quiet=v");
  }

  @Test
  void eachOfManyCompactedWatchersIsCanceledOnce() {
    store.put("k", "1");
    IntStream.range(0, 900).forEach(_ -> stream.request(watchFrom(2, "k")));
    client.drain();
    store.compact(store.put("k", "2"));
    runQueued();
    store.put("k", "3");
    runQueued();

    assertThat(client.lines())
        .hasSize(900)
        .doesNotHaveDuplicates()
        .allMatch(line -> line.contains("canceled compacted 3"));
  }
}
