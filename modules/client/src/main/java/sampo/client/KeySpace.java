package sampo.client;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import sampo.client.recipes.CachedKeys;
import sampo.client.requests.Updates;
import sampo.coordination.PrefixCache;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.Compare;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;
import sampo.util.AbsentPekko;

/// All keys with a prefix, with keys and values of the application's types; see
/// [SampoClient#keySpace].
///
/// Requests fail as those of [SampoClient], and with the exception of a codec that cannot decode
/// what another client has written.
public final class KeySpace<K, V> {

  /// An element of [#listAndWatch()]. To keep a copy of the keys in memory, take [#cache], whose
  /// listeners get a [PrefixCache.Change].
  public sealed interface Change<K, V> {

    /// A key has this value.
    ///
    /// @param revision the revision of the put
    record Put<K, V>(K key, V value, long revision) implements Change<K, V> {}

    /// A key was deleted.
    record Deleted<K, V>(K key, long revision) implements Change<K, V> {}

    /// All changes up to this revision have been delivered, or all keys at this revision. Without
    /// changes this is repeated every few seconds.
    record Complete<K, V>(long revision) implements Change<K, V> {}

    /// Changes were lost by a compaction, or the history of the cluster has changed. The
    /// application must drop what it knows; all present keys follow.
    record Restarted<K, V>() implements Change<K, V> {}

    /// The knowledge of the application may be out of date, and the watch goes on:
    ///
    /// - No member answers at present. No change is lost.
    /// - A codec cannot decode a pair. The cause is a [MalformedPair] with its key.
    record Interrupted<K, V>(RuntimeException cause) implements Change<K, V> {}
  }

  static {
    AbsentPekko.permitReflection();
  }

  private final SampoClient client;
  private final ByteString prefix;
  private final Codec<K> keys;
  private final Codec<V> values;

  KeySpace(SampoClient client, String prefix, Codec<K> keys, Codec<V> values) {
    this.client = client;
    this.prefix = ByteString.copyFromUtf8(prefix);
    this.keys = keys;
    this.values = values;
  }

  ByteString encode(K key) {
    return prefix.concat(keys.encode(key));
  }

  private K keyOf(KeyValue pair) {
    return keys.decode(pair.getKey().substring(prefix.size()));
  }

  /// Reads one key, linearizably.
  public CompletionStage<Optional<V>> get(K key) {
    return client
        .get(encode(key))
        .thenApply(found ->
            found.getKvsList().stream().findFirst().map(KeyValue::getValue).map(values::decode));
  }

  /// Writes one key.
  ///
  /// @return the revision of the put
  public CompletionStage<Long> put(K key, V value) {
    return client
        .put(encode(key), values.encode(value))
        .thenApply(response -> response.getHeader().getRevision());
  }

  /// A value and what etcd knows of its key.
  ///
  /// @param revision the revision of the last put, for [#replace]
  /// @param created the revision at which the key was created
  /// @param lease the lease that the key ends with; 0 for none
  public record Entry<V>(V value, long revision, long created, long lease) {}

  /// Reads one key with its revisions, linearizably.
  public CompletionStage<Optional<Entry<V>>> entry(K key) {
    return client
        .get(encode(key))
        .thenApply(found -> found.getKvsList().stream().findFirst().map(this::entryOf));
  }

  Entry<V> entryOf(KeyValue pair) {
    return new Entry<>(
        values.decode(pair.getValue()),
        pair.getModRevision(),
        pair.getCreateRevision(),
        pair.getLease());
  }

  /// A key with its [Entry], in a [Page].
  public record Item<K, V>(K key, Entry<V> entry) {

    public V value() {
      return entry.value();
    }
  }

  /// Some keys of a list, in the order of their bytes. All pages of a list have one revision.
  public static final class Page<K, V> {
    private final List<Item<K, V>> items;
    private final long revision;
    private final @Nullable Supplier<CompletionStage<Page<K, V>>> next;

    private Page(
        List<Item<K, V>> items,
        long revision,
        @Nullable Supplier<CompletionStage<Page<K, V>>> next) {
      this.items = items;
      this.revision = revision;
      this.next = next;
    }

    public List<Item<K, V>> items() {
      return items;
    }

    /// The revision of the store that the list shows.
    public long revision() {
      return revision;
    }

    /// Whether more keys follow.
    public boolean hasNext() {
      return next != null;
    }

    /// Reads the next page.
    ///
    /// @return fails with COMPACTED if a compaction has removed the revision; list again then
    /// @throws NoSuchElementException if this page is the last
    public CompletionStage<Page<K, V>> next() {
      if (next == null) {
        throw new NoSuchElementException("this page is the last; ask hasNext() first");
      }
      return next.get();
    }
  }

  /// Reads the first page of all keys, linearizably.
  ///
  /// @param limit the most keys of a page
  /// @return fails with a [MalformedPair] if a codec cannot decode a key or a value
  /// @throws IllegalArgumentException if the limit is not positive
  public CompletionStage<Page<K, V>> list(int limit) {
    return page(prefix.isEmpty() ? KeyRange.ZERO_BYTE : prefix, limit, 0);
  }

  /// Continues a list without its [Page], for example in another process. Otherwise as [#list].
  ///
  /// @param last the last key of the page before
  /// @param revision that of the page before; 0 for the newest
  public CompletionStage<Page<K, V>> listAfter(K last, int limit, long revision) {
    return page(encode(last).concat(KeyRange.ZERO_BYTE), limit, revision);
  }

  private CompletionStage<Page<K, V>> page(ByteString from, int limit, long revision) {
    if (limit < 1 || revision < 0) {
      throw new IllegalArgumentException(
          "a page needs a positive limit and no negative revision, not %d and %d"
              .formatted(limit, revision));
    }
    var range = RangeRequest.newBuilder().setKey(from).setRangeEnd(KeyRange.endOfPrefix(prefix));
    return client
        .get(range.setLimit(limit).setRevision(revision).build())
        .thenApply(found -> {
          long listed = revision == 0 ? found.getHeader().getRevision() : revision;
          var items = found.getKvsList().stream().map(this::itemOf).toList();
          if (!found.getMore()) {
            return new Page<>(items, listed, null);
          }
          var next = found.getKvs(items.size() - 1).getKey().concat(KeyRange.ZERO_BYTE);
          return new Page<>(items, listed, () -> page(next, limit, listed));
        });
  }

  private Item<K, V> itemOf(KeyValue stored) {
    try {
      return new Item<>(keyOf(stored), entryOf(stored));
    } catch (RuntimeException malformed) {
      throw new MalformedPair(stored, malformed);
    }
  }

  /// Writes one key that is deleted when a session ends.
  ///
  /// @return the revision of the put
  public CompletionStage<Long> put(K key, V value, Session owner) {
    return client
        .put(request(key, value, owner.lease()))
        .thenApply(response -> response.getHeader().getRevision());
  }

  PutRequest request(K key, V value, long lease) {
    return PutRequest.newBuilder()
        .setKey(encode(key))
        .setValue(values.encode(value))
        .setLease(lease)
        .build();
  }

  /// Writes one key if it does not exist.
  ///
  /// @return whether it was written
  public CompletionStage<Boolean> create(K key, V value) {
    return replace(key, value, 0);
  }

  /// Writes one key if it does not exist. It is deleted when a session ends.
  ///
  /// @return whether it was written
  public CompletionStage<Boolean> create(K key, V value, Session owner) {
    return replace(key, 0, request(key, value, owner.lease()));
  }

  /// Writes one key if nobody has changed it since a revision (compare-and-set). Its lease stays.
  ///
  /// @param revision of the [Entry] that the new value is based on
  /// @return whether it was written
  public CompletionStage<Boolean> replace(K key, V value, long revision) {
    var put = request(key, value, 0).toBuilder().setIgnoreLease(revision != 0).build();
    return replace(key, revision, put);
  }

  private CompletionStage<Boolean> replace(K key, long revision, PutRequest put) {
    return client
        .transaction()
        .ifRevision(encode(key), revision)
        .put(put)
        .run()
        .thenApply(TxnResponse::getSucceeded);
  }

  /// Changes one key based on its present value, and retries while other clients change it first.
  ///
  /// Concurrent updates of one key by one client, through any key space or [Counter], are applied
  /// in the order of their calls and share one write. Each caller gets its own result, but a watch
  /// sees only the last of them, unless `sampo.client.combine-updates` is off.
  ///
  /// The client's timeout covers the whole call. An update that fails with
  /// [ClientException.TimedOut] is not written. One that fails with
  /// [ClientException.OutcomeUnknown], or is cancelled, may be.
  ///
  /// @param change gets the present value, if there is one, and returns the new one. It may run
  ///   several times. The client's other updates of the key wait for it, so it should not block.
  /// @return the new value; fails as a write does, or with the exception of `change`
  public CompletionStage<V> update(K key, Function<Optional<V>, V> change) {
    return client
        .inner()
        .calls()
        .updates()
        .update(
            client,
            encode(key),
            present -> {
              V value = change.apply(present.map(values::decode));
              return new KeyUpdates.Changed<>(value, values.encode(value));
            });
  }

  /// Deletes one key if nobody has changed it since a revision.
  ///
  /// @return whether it was deleted
  public CompletionStage<Boolean> delete(K key, long revision) {
    ByteString encoded = encode(key);
    return client
        .transaction()
        .ifRevision(encoded, revision)
        .delete(encoded)
        .run()
        .thenApply(done -> revision != 0 && done.getSucceeded());
  }

  /// Deletes one key.
  ///
  /// @return whether it was there
  public CompletionStage<Boolean> delete(K key) {
    return client.delete(encode(key)).thenApply(response -> response.getDeleted() > 0);
  }

  /// Lists all present keys, and then watches them, as [SampoClient#listAndWatch(String)]. The
  /// source goes on after a pair that a codec cannot decode, and names it ([Change.Interrupted]).
  public Source<Change<K, V>, NotUsed> listAndWatch() {
    return WithPekko.changes(client.listAndWatch(prefix), this);
  }

  /// Passes the changes of [#listAndWatch()] to a callback.
  public RunningWatch listAndWatch(Consumer<? super Change<K, V>> callback) {
    return RunningWatch.start(client.inner(), updates(), this::changes, callback);
  }

  /// Starts a local copy of all keys, which the application must close. It fills in the background.
  public PrefixCache<K, V> cache() {
    return WatchedPrefix.start(client.inner(), this);
  }

  Updates<WatchUpdate> updates() {
    return client.updates(SampoClient.ofPrefix(prefix), true);
  }

  /// The keys of a cache that has none yet.
  CachedKeys<K, V> noKeys() {
    return CachedKeys.empty(
        new CachedKeys.Codecs<>() {
          @Override
          public ByteString encode(K key) {
            return KeySpace.this.encode(key);
          }

          @Override
          public Map.Entry<K, V> decode(KeyValue stored) {
            V value = values.decode(stored.getValue());
            return Map.entry(keyOf(stored), Objects.requireNonNull(value, "the value is null"));
          }
        });
  }

  /// A read that costs nothing, and that the user may send who may read these keys.
  RangeRequest newestRevision() {
    var key = prefix.isEmpty() ? KeyRange.ZERO_BYTE : prefix;
    return RangeRequest.newBuilder().setKey(key).setCountOnly(true).build();
  }

  /// A read that succeeds if no key has changed after a revision, and counts the keys.
  TxnRequest unchangedSince(long revision) {
    var all = newestRevision().toBuilder().setRangeEnd(KeyRange.endOfPrefix(prefix));
    return TxnRequest.newBuilder()
        .addCompare(
            Compare.newBuilder()
                .setKey(all.getKey())
                .setRangeEnd(all.getRangeEnd())
                .setTarget(Compare.CompareTarget.MOD)
                .setResult(Compare.CompareResult.LESS)
                .setModRevision(revision + 1))
        .addSuccess(RequestOp.newBuilder().setRequestRange(all))
        .build();
  }

  String prefix() {
    return prefix.toStringUtf8();
  }

  List<Change<K, V>> changes(WatchUpdate update) {
    if (update instanceof WatchUpdate.Events changes) {
      return changes.events().stream().map(this::change).toList();
    } else if (update instanceof WatchUpdate.Listed listed) {
      return Stream.concat(
              listed.pairs().stream().map(this::put),
              listed.isLast()
                  ? Stream.of(new Change.Complete<K, V>(listed.revision()))
                  : Stream.of())
          .toList();
    } else if (update instanceof WatchUpdate.Progress progress) {
      return List.of(new Change.Complete<>(progress.revision()));
    } else if (update instanceof WatchUpdate.Interrupted interrupted) {
      return List.of(new Change.Interrupted<>(interrupted.cause()));
    }
    return List.of(new Change.Restarted<>());
  }

  private Change<K, V> put(KeyValue pair) {
    return decoded(pair, () -> decodedPut(pair));
  }

  private static <K, V> Change<K, V> decoded(KeyValue pair, Supplier<Change<K, V>> change) {
    try {
      return change.get();
    } catch (RuntimeException malformed) {
      return new Change.Interrupted<>(new MalformedPair(pair, malformed));
    }
  }

  private Change<K, V> decodedPut(KeyValue pair) {
    return new Change.Put<>(keyOf(pair), values.decode(pair.getValue()), pair.getModRevision());
  }

  private Change<K, V> change(Event event) {
    var pair = event.getKv();
    return event.getType() == Event.EventType.DELETE
        ? decoded(pair, () -> new Change.Deleted<>(keyOf(pair), pair.getModRevision()))
        : put(pair);
  }
}
