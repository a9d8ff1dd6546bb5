package sampo.state.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static sampo.state.watch.Requests.watchAll;

import java.util.ArrayDeque;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Events leave the memory by their age, unless a stream has yet to send them.
final class OldEventsTest {

  private final WatchedStore store = new WatchedStore();
  private final RecordingClient client = store.client();

  private List<Long> received() {
    return client.drain().stream()
        .flatMap(response -> response.getEventsList().stream())
        .map(event -> event.getKv().getModRevision())
        .toList();
  }

  private long oldestAfterRelease() {
    store.hub().releaseOldEvents();
    return store.store().events().oldest();
  }

  @Test
  void anEventThatWasSentStaysForOneWholePeriod() {
    store.open(client).request(watchAll(all -> all));
    long first = store.put("a", "1");
    assertThat(oldestAfterRelease()).isEqualTo(first);
    long second = store.put("a", "2");
    assertThat(oldestAfterRelease()).isEqualTo(second);
    assertThat(oldestAfterRelease()).isEqualTo(second + 1);
    assertThat(received()).containsExactly(first, second);
  }

  @Test
  void aLaterWatcherGetsReleasedEventsFromTheStore() {
    long first = store.put("a", "1");
    oldestAfterRelease();
    long second = store.put("a", "2");
    assertThat(oldestAfterRelease()).isEqualTo(second);
    store.open(client).request(watchAll(all -> all.setStartRevision(first)));
    assertThat(received()).containsExactly(first, second);
  }

  @Test
  void aSlowClientKeepsItsEventsThroughACompaction() {
    var stream = store.open(client);
    stream.request(watchAll(all -> all));
    client.stopReading();
    long first = store.put("a", "1");
    long second = store.put("a", "2");
    store.compact(second);
    oldestAfterRelease();
    assertThat(oldestAfterRelease()).isEqualTo(first);
    client.readOn();
    stream.run();
    assertThat(received()).containsExactly(first, second);
    assertThat(oldestAfterRelease()).isEqualTo(second + 1);
  }

  @Test
  void aStreamWhoseThreadIsBusyKeepsItsEvents() {
    var tasks = new ArrayDeque<Runnable>();
    store.open(client, tasks::add).request(watchAll(all -> all));
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
    long first = store.put("a", "1");
    oldestAfterRelease();
    assertThat(oldestAfterRelease()).isEqualTo(first);
  }
}
