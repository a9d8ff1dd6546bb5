package sampo.pekko.journal;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.stream.OverflowStrategy;
import org.apache.pekko.stream.javadsl.Source;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.mvccpb.KeyValue;
import sampo.pekko.plugin.Plugin;

/// Reads and deletes the events of entities. Events never change and are deleted oldest first, so
/// no read needs an old revision, and a compaction affects none.
final class Events {

  /// A member applies a deletion in one step, during which all writes wait.
  private static final long DELETED_AT_ONCE = 5000;

  private final Plugin plugin;
  private final JournalKeys keys;

  Events(Plugin plugin) {
    this.plugin = plugin;
    this.keys = new JournalKeys(plugin.prefix());
  }

  /// @return 0 if the entity has never had an event
  CompletionStage<Long> highest(String id) {
    return plugin.get(keys.highest(id)).thenApply(JournalKeys::number);
  }

  /// The events between two numbers, both included.
  ///
  /// @param to at most the highest number
  /// @param isRecovery whether to fail if a deletion overtakes the reader
  Source<PersistentRepr, NotUsed> read(String id, long from, long to, boolean isRecovery) {
    return Source.<List<KeyValue>, EventPages>unfoldResourceAsync(
            () -> completedFuture(new EventPages(plugin, id, from, to, isRecovery)),
            EventPages::next,
            pages -> completedFuture(Done.done()))
        // The member reads the next page while this one is deserialized.
        .buffer(1, OverflowStrategy.backpressure())
        .mapConcat(page -> page)
        .map(pair -> StoredEvent.decode(id, pair, plugin.serialization()));
  }

  /// Deletes only events that exist now, so an attempt that arrives late removes no later ones.
  ///
  /// It begins where the last deletion has ended, because members keep deleted keys in their index
  /// until a compaction, and would visit them all again.
  CompletionStage<Void> delete(String id, long to) {
    var deleted = plugin.get(keys.deleted(id)).thenApply(JournalKeys::number);
    return highest(id)
        .thenCombine(
            deleted,
            (highest, done) -> {
              long last = Math.min(to, highest);
              return done >= last
                  ? completedFuture((Void) null)
                  : delete(id, done + 1, last).thenCompose(none -> noteDeletion(id, last));
            })
        .thenCompose(stage -> stage);
  }

  private CompletionStage<Void> delete(String id, long first, long last) {
    long end = Math.min(last + 1, first + DELETED_AT_ONCE);
    var deletion = Operations.delete(keys.event(id, first), keys.event(id, end));
    return plugin
        .txn(Operations.all(List.of(deletion)))
        .thenCompose(response -> {
          if (end > last) {
            return completedFuture(null);
          }
          boolean isGap = response.getResponses(0).getResponseDeleteRange().getDeleted() == 0;
          return isGap ? deleteAfterGap(id, end, last) : delete(id, end, last);
        });
  }

  private CompletionStage<Void> deleteAfterGap(String id, long first, long last) {
    var rest =
        RangeRequest.newBuilder().setKey(keys.event(id, first)).setKeysOnly(true).setLimit(1);
    var request = rest.setRangeEnd(keys.event(id, last + 1)).build();
    return plugin
        .requests()
        .send(() -> plugin.client().get(request))
        .thenCompose(next ->
            next.getKvsCount() == 0
                ? completedFuture(null)
                : delete(id, JournalKeys.sequenceNr(next.getKvs(0)), last));
  }

  /// A full store takes no put, but the deletion has succeeded.
  private CompletionStage<Void> noteDeletion(String id, long last) {
    var put = Operations.put(keys.deleted(id), JournalKeys.value(last));
    return plugin
        .txn(Operations.all(List.of(put)))
        .thenAccept(response -> {})
        .exceptionallyCompose(
            failure -> Operations.isFull(failure) ? completedFuture(null) : failedFuture(failure));
  }
}
