package sampo.cli.kv;

import com.google.common.base.Throwables;
import com.google.common.collect.Comparators;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import sampo.backup.past.StoreHistory;
import sampo.cli.process.CommandFailed;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.etcd.mvccpb.Event;
import sampo.tools.client.Connection;
import sampo.tools.client.WatchFeed;

/// Reads the changes that the store has up to a revision, by a watch, which etcd has too.
///
/// A watch has no end, so it is asked for its progress whenever it is silent. Old releases of etcd
/// report progress before they have sent all events, hence their longer interval. A proxy may drop
/// these requests, hence the timeout.
final class StoredChanges {

  /// A member is silent while it scans a long history of other keys.
  private static final Duration MIN_TIMEOUT = Duration.ofSeconds(15);

  private final long last;
  private final Consumer<Event> events;
  private final Duration timeout;
  private final Duration interval;

  /// When the last response was passed on, by [System#nanoTime].
  private volatile long activeAt = System.nanoTime();

  /// Time that the consumer takes, as when the output is paged, is no silence.
  private volatile boolean isConsuming;

  StoredChanges(long last, Consumer<Event> events, Duration timeout, Duration interval) {
    this.last = last;
    this.events = events;
    this.timeout = timeout;
    this.interval = interval;
  }

  /// Passes on the events of the store's range from revision `first` to `last`, both included.
  static void read(
      Connection cluster, StoreHistory store, long first, long last, Consumer<Event> events)
      throws InterruptedException {
    var request =
        WatchCreateRequest.newBuilder()
            .setKey(store.range().toSpan().from())
            .setRangeEnd(store.range().rangeEnd())
            .setStartRevision(first);
    Duration timeout = Comparators.max(MIN_TIMEOUT, cluster.commandTimeout());
    new StoredChanges(last, events, timeout, Duration.ofMillis(store.hasTimes() ? 20 : 500))
        .watch(cluster, request.build());
  }

  void watch(Connection cluster, WatchCreateRequest request) throws InterruptedException {
    var feed = new WatchFeed(request);
    var reading =
        new FutureTask<>(() -> {
          feed.run(cluster, this::receive);
          return true;
        });
    Thread reader = Thread.ofVirtual().start(reading);
    Thread asker = Thread.ofVirtual().start(() -> askWhenSilent(feed));
    try {
      while (!isComplete(reading)) {
        if (isSilentFor(timeout)) {
          throw new CommandFailed(
              CommandFailed.FAILED,
              ("the list may be incomplete: for %d s the watch has not said whether more changes"
                      + " follow. A proxy such as etcd's grpc-proxy drops that request: give the"
                      + " members as --endpoints. For a busy member, raise --command-timeout")
                  .formatted(timeout.toSeconds()));
        }
      }
    } finally {
      asker.interrupt();
      reader.interrupt();
      reader.join();
    }
  }

  private boolean isComplete(FutureTask<Boolean> reading) throws InterruptedException {
    try {
      return reading.get(interval.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException running) {
      return false;
    } catch (ExecutionException failed) {
      Throwables.throwIfUnchecked(failed.getCause() == null ? failed : failed.getCause());
      throw new IllegalStateException(failed);
    }
  }

  private boolean isSilentFor(Duration time) {
    return !isConsuming && System.nanoTime() - activeAt > time.toNanos();
  }

  private void askWhenSilent(WatchFeed feed) {
    try {
      feed.awaitStart();
      while (true) {
        Thread.sleep(interval);
        if (isSilentFor(interval)) {
          feed.askForProgress();
        }
      }
    } catch (InterruptedException ended) {
      // The watch is complete.
    }
  }

  /// @return whether more is to come
  private boolean receive(WatchResponse response) {
    if (response.getCanceled()) {
      throw new CommandFailed(
          CommandFailed.FAILED, "the list is incomplete: " + WatchFeed.cancelReason(response));
    }
    var received = response.getEventsList();
    isConsuming = true;
    received.stream().filter(event -> event.getKv().getModRevision() <= last).forEach(events);
    activeAt = System.nanoTime();
    isConsuming = false;
    return last
        > (received.isEmpty()
            ? response.getHeader().getRevision()
            : received.getLast().getKv().getModRevision());
  }
}
