package sampo.state.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static sampo.state.watch.Requests.watchAll;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import sampo.state.mvcc.EventHistory;

/// Events leave the memory by their age, unless a stream has yet to send them.
final class OldEventsTest {

  private static final WatchLimits LIMITS =
      new WatchLimits(new EventHistory.Bounds(3, 1 << 20), 2 << 20, 4, 1000);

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
  void aCompactionDoesNotCancelAWatcherThatStartedAtReleasedEvents() {
    long first = store.put("a", "1");
    long second = store.put("a", "2");
    oldestAfterRelease();
    assertThat(oldestAfterRelease()).isEqualTo(second + 1);
    var stream = store.open(client);
    client.stopReading();
    stream.request(watchAll(all -> all.setStartRevision(first)));
    store.compact(second);
    oldestAfterRelease();
    client.readOn();
    stream.run();
    assertThat(received()).containsExactly(first, second);
    assertThat(oldestAfterRelease()).isEqualTo(second + 1);
  }

  @Test
  void aCompactionThatPassesNoWatcherReloadsNothing() {
    long first = store.put("a", "1");
    long second = store.put("a", "2");
    oldestAfterRelease();
    oldestAfterRelease();
    client.stopReading();
    store.open(client).request(watchAll(all -> all.setStartRevision(second)));
    store.compact(first);
    assertThat(store.store().events().oldest()).isEqualTo(second + 1);
  }

  @Test
  void aLogThatWouldTakeLongToReloadReleasesNothing() {
    var large = new WatchedStore(64 << 20, LIMITS, Runnable::run);
    long first = large.put("a", "1");
    large.hub().releaseOldEvents();
    large.hub().releaseOldEvents();
    assertThat(large.store().events().oldest()).isEqualTo(first);
  }

  @Test
  void watchersGetTheSameResponsesWithAndWithoutReleases() {
    for (long seed = 0; seed < 300; seed++) {
      assertThat(responses(seed, true)).as("seed %d", seed).isEqualTo(responses(seed, false));
    }
  }

  /// The responses of slow watchers that start in the past, among writes and compactions. Each has
  /// its own stream, because the order in which the watchers of one are served is not defined.
  private static List<List<String>> responses(long seed, boolean releases) {
    var random = new SplittableRandom(seed);
    var watched = new WatchedStore(random.nextLong(20_000), LIMITS, Runnable::run);
    var clients = List.of(watched.client(), watched.client(), watched.client());
    var streams = new ArrayList<>(clients.stream().map(watched::open).toList());
    for (int step = 0; step < 300; step++) {
      var view = watched.store().view();
      long past = random.nextLong(Math.max(1, view.compactRevision()), view.revision() + 1);
      int chosen = random.nextInt(clients.size());
      switch (random.nextInt(20)) {
        case 0 -> {
          clients.get(chosen).stopReading();
          streams.set(chosen, watched.open(clients.get(chosen))).close();
          streams.get(chosen).request(watchAll(all -> all.setStartRevision(past)));
        }
        case 1, 2, 3 -> {
          clients.get(chosen).take(random.nextBoolean() ? Long.MAX_VALUE : random.nextInt(5));
          streams.get(chosen).run();
        }
        case 4 -> {
          if (past > view.compactRevision()) {
            watched.compact(past);
          }
        }
        case 5, 6, 7 -> {
          if (releases) {
            watched.hub().releaseOldEvents();
          }
        }
        case 8, 9 -> watched.delete("k" + chosen, "l");
        default -> watched.put("k" + chosen, "v" + step);
      }
    }
    return clients.stream().map(RecordingClient::lines).toList();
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
