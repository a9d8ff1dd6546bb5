package sampo.pekko.journal;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static sampo.pekko.journal.CombinedTxns.MAX_OPERATIONS;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.persistence.AtomicWrite;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.pekko.plugin.Plugin;
import scala.jdk.javaapi.CollectionConverters;

/// Writes events. Each sequence number of an entity is written at most once:
///
/// 1. A transaction puts the events and the new highest number, only if the stored highest number
///    is the one that the writer knows. So a stale incarnation fails, and so does one that is ahead
///    of a restored store.
/// 2. If the outcome is unknown, the same transaction is sent again. At most one attempt passes the
///    comparison. After the others, the writer finds its own event, which names its incarnation.
/// 3. Only a write that was never sent is rejected. All other problems are failures.
///
/// The calls for one entity must not overlap.
///
/// With the event alone, without the highest number, members would need a quarter less CPU time.
/// But deleting the last event of an entity would then need a put, which a full store rejects.
final class Appends {

  /// Three levels of nested transactions hold these.
  private static final int MAX_EVENTS = 60_000;

  /// The events of one transaction.
  ///
  /// @param last the highest of their sequence numbers
  private record Append(List<RequestOp> puts, long bytes, long last) {}

  /// The serialized writes of one call of Pekko.
  static final class Batch {
    final String id;

    /// For each atomic write, the reason if it is rejected.
    final List<Optional<Exception>> rejections = new ArrayList<>();

    private final List<Append> appends = new ArrayList<>();
    private final String writer;
    private final long first;
    private long last;

    private Batch(AtomicWrite first) {
      this.id = first.persistenceId();
      this.writer = first.payload().head().writerUuid();
      this.first = first.lowestSequenceNr();
    }
  }

  private final Plugin plugin;
  private final JournalKeys keys;
  private final Events events;
  private final long maxBytes;
  private final CombinedTxns txns;
  private final Gaps gaps;

  Appends(Plugin plugin, Events events, Gaps gaps, long maxBytes) {
    this.plugin = plugin;
    this.keys = new JournalKeys(plugin.prefix());
    this.events = events;
    this.gaps = gaps;
    this.maxBytes = maxBytes;
    this.txns = new CombinedTxns(plugin.client());
  }

  /// Serializes events immediately, because the entity may change them afterwards.
  ///
  /// @param writes those of one entity, at least one
  Batch prepare(Iterable<AtomicWrite> writes) {
    var batch = new Batch(writes.iterator().next());
    for (var write : writes) {
      if (!write.persistenceId().equals(batch.id)) {
        throw new IllegalArgumentException("one call has the events of several entities");
      }
      batch.last = write.highestSequenceNr();
      try {
        add(batch.appends, serialize(write));
        batch.rejections.add(Optional.empty());
      } catch (Exception rejected) {
        batch.rejections.add(Optional.of(rejected));
      }
    }
    return batch;
  }

  /// The writes of a call that Pekko has rejected itself.
  static Batch rejected(List<AtomicWrite> writes) {
    var batch = new Batch(writes.get(0));
    batch.last = writes.get(writes.size() - 1).highestSequenceNr();
    return batch;
  }

  private Append serialize(AtomicWrite write) {
    var id = write.persistenceId();
    long now = plugin.requests().time().millis();
    var puts = new ArrayList<RequestOp>();
    // The comparison and the highest number have the id too, and each operation has a frame.
    long bytes = 2L * keys.highest(id).size();
    for (var event : CollectionConverters.asJava(write.payload())) {
      var value = StoredEvent.encode(event, now, plugin.serialization());
      var put = Operations.put(keys.event(id, event.sequenceNr()), value);
      puts.add(put);
      bytes += put.getSerializedSize() + 4;
    }
    if (bytes > maxBytes || puts.size() > MAX_EVENTS) {
      throw new IllegalArgumentException(
          ("%d events of %s take %d bytes, but one atomic write may have %d events and"
                  + " max-write-bytes = %d: persist fewer or smaller events at a time")
              .formatted(puts.size(), id, bytes, MAX_EVENTS, maxBytes));
    }
    return new Append(puts, bytes, write.highestSequenceNr());
  }

  /// Atomic writes share a transaction as long as they fit.
  private void add(List<Append> appends, Append next) {
    var open = appends.isEmpty() ? null : appends.get(appends.size() - 1);
    if (open == null
        || open.bytes + next.bytes > maxBytes
        || open.puts.size() + next.puts.size() > MAX_EVENTS) {
      appends.add(next);
    } else {
      open.puts.addAll(next.puts);
      appends.set(appends.size() - 1, new Append(open.puts, open.bytes + next.bytes, next.last));
    }
  }

  CompletionStage<Void> write(Batch batch) {
    long known = gaps.storedBefore(batch.id, batch.writer, batch.first);
    CompletionStage<Long> stored =
        known == Gaps.UNKNOWN
            ? failedFuture(
                new IllegalStateException(
                    "cannot append to %s, because an earlier append has failed; recover the entity"
                        .formatted(batch.id)))
            : completedFuture(known);
    for (var append : batch.appends) {
      stored = stored.thenCompose(previous -> write(batch.id, previous, append));
    }
    return stored
        .thenAccept(highest -> gaps.written(batch.id, batch.writer, highest, batch.last))
        .exceptionallyCompose(failure -> {
          gaps.failed(batch.id, batch.writer, batch.last);
          return failedFuture(failure);
        });
  }

  /// @return the new highest number
  private CompletionStage<Long> write(String id, long previous, Append append) {
    var highest = keys.highest(id);
    var puts = new ArrayList<>(append.puts);
    puts.add(Operations.put(highest, JournalKeys.value(append.last)));
    var txn =
        TxnRequest.newBuilder()
            .addCompare(
                previous == 0
                    ? Operations.exists(highest, false)
                    : Operations.hasValue(highest, JournalKeys.value(previous)))
            .addAllSuccess(inLevels(puts))
            .build();
    return plugin
        .requests()
        .send(() -> txns.send(txn))
        .exceptionallyCompose(failure -> Operations.explained(id, failure))
        .thenCompose(succeeded ->
            succeeded ? completedFuture(append.last) : earlierAttempt(id, previous, append));
  }

  /// The same operations, nested so that no level has too many.
  private static List<RequestOp> inLevels(List<RequestOp> operations) {
    if (operations.size() <= MAX_OPERATIONS) {
      return operations;
    }
    var groups = new ArrayList<RequestOp>();
    for (int i = 0; i < operations.size(); i += MAX_OPERATIONS) {
      var group = operations.subList(i, Math.min(i + MAX_OPERATIONS, operations.size()));
      groups.add(Operations.nested(Operations.all(group)));
    }
    return inLevels(groups);
  }

  /// Fails unless an earlier attempt has written the events.
  private CompletionStage<Long> earlierAttempt(String id, long previous, Append append) {
    PutRequest own = append.puts.get(append.puts.size() - 1).getRequestPut();
    return plugin
        .get(own.getKey())
        .thenCompose(found ->
            found.filter(event -> event.getValue().equals(own.getValue())).isPresent()
                ? completedFuture(append.last)
                : events.highest(id).thenApply(stored -> conflict(id, previous, stored)));
  }

  private static long conflict(String id, long previous, long stored) {
    throw new IllegalStateException(
        ("cannot append to %s, because its highest sequence number is %d and not %d. Another"
                + " incarnation of the entity may be running, or the store was restored; recover"
                + " the entity again")
            .formatted(id, stored, previous));
  }
}
