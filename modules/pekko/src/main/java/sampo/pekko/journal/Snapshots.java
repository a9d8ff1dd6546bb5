package sampo.pekko.journal;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static sampo.etcd.KeyRange.endOfPrefix;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.pekko.plugin.Payload;
import sampo.pekko.plugin.Plugin;
import scala.jdk.javaapi.OptionConverters;

/// Saves, loads and deletes snapshots. A snapshot exists if its part 0 does, and is then whole:
///
/// 1. The other parts are put first, each in a request of its own.
/// 2. One transaction puts part 0 if they all still exist, and deletes any other snapshot of that
///    sequence number.
/// 3. A deletion removes all parts at once. It names snapshots that it has listed, so an attempt
///    that arrives late removes no later ones. It also removes the parts that a crash has left.
final class Snapshots {

  private static final int PART_BYTES = 1 << 20;

  /// Step 2 compares each part, and etcd allows 128 comparisons.
  private static final int MAX_PARTS = 100;

  /// Also the operations of one deletion.
  private static final int KEYS_PER_PAGE = 64;

  private final Plugin plugin;
  private final ActorSystem system;

  Snapshots(Plugin plugin, ActorSystem system) {
    this.plugin = plugin;
    this.system = system;
  }

  private ByteString entity(String id) {
    return plugin.prefix().concat(ByteString.copyFromUtf8(JournalKeys.escaped(id) + "/"));
  }

  /// Serializes a snapshot immediately, because the entity may change it afterwards.
  ///
  /// @return starts the write
  Supplier<CompletionStage<Void>> prepareSave(SnapshotMetadata about, Object snapshot) {
    var serialization = plugin.serialization();
    var metadata = OptionConverters.toJava(about.metadata()).map(m -> Payload.of(serialization, m));
    var payload = Payload.of(serialization, snapshot);
    var bytes = new StoredObject(about.timestamp(), payload, metadata, List.of()).encode();
    var id = about.persistenceId();
    int count = (bytes.size() - 1) / PART_BYTES + 1;
    if (count > MAX_PARTS) {
      throw new IllegalArgumentException(
          "the snapshot of %s has %d bytes, but the limit is %d MiB: split or compress its state"
              .formatted(id, bytes.size(), MAX_PARTS));
    }
    var write = UUID.randomUUID().toString();
    var first =
        new SnapshotPart(entity(id), about.sequenceNr(), about.timestamp(), write, count, 0);
    return () ->
        save(id, first, bytes)
            .exceptionallyCompose(
                failure -> abandon(first).thenCompose(none -> Operations.explained(id, failure)));
  }

  private CompletionStage<Void> save(String id, SnapshotPart first, ByteString bytes) {
    var all = SnapshotPart.prefixOf(first.entity(), first.sequenceNr());
    var commit =
        TxnRequest.newBuilder()
            .addSuccess(Operations.delete(all, first.prefix()))
            .addSuccess(Operations.delete(endOfPrefix(first.prefix()), endOfPrefix(all)))
            .addSuccess(Operations.put(first.keyOf(0), part(bytes, 0)));
    CompletionStage<?> parts = completedFuture(null);
    for (int i = 1; i < first.count(); i++) {
      var put = Operations.all(List.of(Operations.put(first.keyOf(i), part(bytes, i))));
      parts = parts.thenCompose(earlier -> plugin.txn(put));
      commit.addCompare(Operations.exists(first.keyOf(i), true));
    }
    return parts
        .thenCompose(stored -> plugin.txn(commit.build()))
        .thenAccept(response -> {
          if (!response.getSucceeded()) {
            throw new IllegalStateException(
                "snapshot %d of %s was deleted or replaced while it was saved"
                    .formatted(first.sequenceNr(), id));
          }
        });
  }

  private static ByteString part(ByteString bytes, int index) {
    return bytes.substring(index * PART_BYTES, Math.min(bytes.size(), (index + 1) * PART_BYTES));
  }

  /// Tries to remove the parts of a failed write, unless it has taken effect after all.
  private CompletionStage<Void> abandon(SnapshotPart first) {
    if (first.count() == 1) {
      return completedFuture(null);
    }
    var txn = TxnRequest.newBuilder().addCompare(Operations.exists(first.keyOf(0), false));
    return plugin
        .client()
        .txn(txn.addSuccess(first.deletion()).build())
        .handle((response, failure) -> null);
  }

  /// The parts that match, those of the highest sequence number first.
  private Source<SnapshotPart, NotUsed> list(String id, SnapshotSelectionCriteria wanted) {
    long lowest = Math.max(0, wanted.minSequenceNr());
    if (wanted.maxSequenceNr() < lowest) {
      return Source.empty();
    }
    var entity = entity(id);
    var first = SnapshotPart.prefixOf(entity, wanted.maxSequenceNr());
    return plugin
        .keys(first, endOfPrefix(SnapshotPart.prefixOf(entity, lowest)), KEYS_PER_PAGE)
        .map(key -> SnapshotPart.of(entity, key))
        .filter(part ->
            part.timestamp() >= wanted.minTimestamp() && part.timestamp() <= wanted.maxTimestamp());
  }

  /// Begins again if the snapshot is deleted or replaced meanwhile.
  CompletionStage<Optional<SelectedSnapshot>> load(String id, SnapshotSelectionCriteria wanted) {
    return list(id, wanted)
        .filter(part -> part.index() == 0)
        .runWith(Sink.headOption(), system)
        .thenCompose(newest ->
            newest.isEmpty()
                ? completedFuture(Optional.empty())
                : read(newest.get(), 0, ByteString.EMPTY)
                    .thenCompose(bytes ->
                        bytes.isEmpty()
                            ? load(id, wanted)
                            : completedFuture(Optional.of(decode(id, newest.get(), bytes.get())))));
  }

  /// @return empty if the snapshot is gone
  private CompletionStage<Optional<ByteString>> read(SnapshotPart of, int index, ByteString head) {
    if (index >= of.count()) {
      return completedFuture(Optional.of(head));
    }
    return plugin
        .get(of.keyOf(index))
        .thenCompose(part ->
            part.isPresent()
                ? read(of, index + 1, head.concat(part.get().getValue()))
                : plugin.get(of.keyOf(0)).thenApply(first -> gone(of, index, first.isPresent())));
  }

  private static Optional<ByteString> gone(SnapshotPart of, int missing, boolean hasFirstPart) {
    if (hasFirstPart) {
      throw new IllegalStateException(
          "a snapshot lacks its key %s: restore that, or delete the snapshot's other keys"
              .formatted(of.keyOf(missing).toStringUtf8()));
    }
    return Optional.empty();
  }

  private SelectedSnapshot decode(String id, SnapshotPart first, ByteString bytes) {
    var stored = StoredObject.decode(first.keyOf(0), bytes, 0);
    Supplier<String> name = () -> "snapshot " + first.sequenceNr() + " of " + id;
    var metadata = stored.metadata().map(one -> one.deserialize(plugin.serialization(), name));
    return new SelectedSnapshot(
        new SnapshotMetadata(
            id, first.sequenceNr(), stored.timestamp(), OptionConverters.toScala(metadata)),
        stored.payload().deserialize(plugin.serialization(), name));
  }

  CompletionStage<Void> delete(String id, SnapshotSelectionCriteria wanted) {
    return list(id, wanted)
        .map(SnapshotPart::deletion)
        .grouped(KEYS_PER_PAGE)
        .mapAsync(1, some -> plugin.txn(Operations.all(some.stream().distinct().toList())))
        .run(system)
        .thenAccept(done -> {});
  }
}
