package sampo.pekko.journal;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import sampo.client.ClientException;
import sampo.etcd.Code;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.mvccpb.KeyValue;
import sampo.pekko.plugin.Plugin;
import sampo.util.threads.Failures;

/// One reading of a range of events, in pages of about the same number of bytes. A call must not
/// begin before the last one has completed.
///
/// A member counts all keys of a range, whatever its limit is. So each request spans only the
/// numbers that its page can hold, or more after an empty page. That keeps the time linear.
final class EventPages {

  private static final int FIRST_EVENTS = 16;
  private static final int MAX_EVENTS = 2000;
  private static final int GROWTH = 8;
  private static final long PAGE_BYTES = 1 << 20;

  private final Plugin plugin;
  private final JournalKeys keys;
  private final String id;
  private final long to;
  private final boolean isRecovery;

  /// The first number that has not been read.
  private long from;

  /// The last event that has been read; 0 before the first one.
  private long last;

  private long limit = FIRST_EVENTS;

  /// The numbers without an event right before [#from].
  private long skipped;

  EventPages(Plugin plugin, String id, long from, long to, boolean isRecovery) {
    this.plugin = plugin;
    this.keys = new JournalKeys(plugin.prefix());
    this.id = id;
    this.from = Math.max(1, from);
    this.to = to;
    this.isRecovery = isRecovery;
  }

  /// @return empty after the last page. A page can be empty too.
  CompletionStage<Optional<List<KeyValue>>> next() {
    if (from > to) {
      return completedFuture(Optional.empty());
    }
    long end = Math.min(to + 1, from + limit + skipped);
    return plugin
        .requests()
        .send(() -> attempt(end))
        .thenCompose(page -> checked(page).thenApply(none -> Optional.of(advance(page, end))));
  }

  /// A page fails or times out if its events are much larger than those before it.
  private CompletionStage<RangeResponse> attempt(long end) {
    var range =
        RangeRequest.newBuilder().setKey(keys.event(id, from)).setRangeEnd(keys.event(id, end));
    return plugin
        .client()
        .get(range.setLimit(limit).build())
        .exceptionallyCompose(failure -> {
          boolean shrinks = limit > 1 && isTooLarge(Failures.cause(failure));
          limit = Math.max(1, limit / GROWTH);
          return shrinks ? attempt(end) : failedFuture(failure);
        });
  }

  private static boolean isTooLarge(Throwable failure) {
    return failure instanceof ClientException.MemberFailed
        || (failure instanceof EtcdException rejected
            && rejected.code() == Code.RESOURCE_EXHAUSTED);
  }

  /// Numbers without events are those of rejected ones, unless the event before them is gone too.
  private CompletionStage<Void> checked(RangeResponse page) {
    boolean goesOn = page.getKvsCount() > 0 && JournalKeys.sequenceNr(page.getKvs(0)) == last + 1;
    if (!isRecovery || last == 0 || goesOn) {
      return completedFuture(null);
    }
    return plugin
        .get(keys.event(id, last))
        .thenAccept(found -> {
          if (found.isEmpty()) {
            throw new IllegalStateException(
                ("the events of %s after %d were deleted during its recovery. Another incarnation"
                        + " of the entity may be running; recover the entity again")
                    .formatted(id, last));
          }
        });
  }

  private List<KeyValue> advance(RangeResponse page, long end) {
    int count = page.getKvsCount();
    skipped = count == 0 ? skipped + end - from : 0;
    if (count > 0) {
      last = JournalKeys.sequenceNr(page.getKvs(count - 1));
      long fitting = PAGE_BYTES * count / page.getSerializedSize();
      limit = Math.max(1, Math.min(fitting, Math.min(GROWTH * limit, MAX_EVENTS)));
    }
    from = page.getMore() ? last + 1 : end;
    return page.getKvsList();
  }
}
