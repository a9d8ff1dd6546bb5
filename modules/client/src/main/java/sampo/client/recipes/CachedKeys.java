package sampo.client.recipes;

import com.google.common.collect.Iterators;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.coordination.PrefixCache.Change;
import sampo.etcd.mvccpb.KeyValue;

/// The decoded keys of a cache, as a map that never changes. A changed copy shares the other
/// entries, and so takes logarithmic time and memory.
public final class CachedKeys<K, V> extends AbstractMap<K, V> {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.client");

  /// The codecs of a key space.
  public interface Codecs<K, V> {

    /// The whole key, with the prefix.
    ByteString encode(K key);

    /// @throws RuntimeException if a codec cannot decode its bytes
    Map.Entry<K, V> decode(KeyValue stored);
  }

  /// @param hash of the bytes of the value. After a restore, another value may have the same
  ///   revision, and values need not have an `equals`.
  private record Item<K, V>(K key, V value, long revision, long hash) {}

  private final Codecs<K, V> codecs;
  private final TreePMap<ByteString, Item<K, V>> items;
  private final TreePSet<ByteString> malformed;

  private CachedKeys(
      Codecs<K, V> codecs, TreePMap<ByteString, Item<K, V>> items, TreePSet<ByteString> malformed) {
    this.codecs = codecs;
    this.items = items;
    this.malformed = malformed;
  }

  public static <K, V> CachedKeys<K, V> empty(Codecs<K, V> codecs) {
    var order = ByteString.unsignedLexicographicalComparator();
    return new CachedKeys<>(codecs, TreePMap.empty(order), TreePSet.empty(order));
  }

  /// A copy with a key-value. If that cannot be decoded, the key's earlier value is gone too.
  public CachedKeys<K, V> with(KeyValue stored) {
    var key = stored.getKey();
    try {
      return new CachedKeys<>(codecs, items.plus(key, decode(stored)), malformed.minus(key));
    } catch (RuntimeException undecodable) {
      LOGGER.warn(
          "a cache leaves out the key \"{}\" (revision {}), which cannot be decoded: {}",
          key.toStringUtf8(),
          stored.getModRevision(),
          undecodable.toString());
      return new CachedKeys<>(codecs, items.minus(key), malformed.plus(key));
    }
  }

  /// A key such as `007` for the number 7 could not be found, and might appear twice.
  private Item<K, V> decode(KeyValue stored) {
    var entry = codecs.decode(stored);
    if (!codecs.encode(entry.getKey()).equals(stored.getKey())) {
      throw new IllegalArgumentException("the codec writes this key differently");
    }
    long hash = Hashing.murmur3_128().hashBytes(stored.getValue().asReadOnlyByteBuffer()).asLong();
    return new Item<>(entry.getKey(), entry.getValue(), stored.getModRevision(), hash);
  }

  public CachedKeys<K, V> without(ByteString key) {
    return new CachedKeys<>(codecs, items.minus(key), malformed.minus(key));
  }

  public Set<ByteString> malformed() {
    return malformed;
  }

  /// The changes that lead from earlier keys to these, in the order of the keys.
  public List<Change<K, V>> since(CachedKeys<K, V> earlier) {
    var keys = new TreeSet<>(ByteString.unsignedLexicographicalComparator());
    keys.addAll(earlier.items.keySet());
    keys.addAll(items.keySet());
    return keys.stream().flatMap(key -> changeOf(key, earlier).stream()).toList();
  }

  /// The change of one key since earlier keys; empty if there is none.
  public Optional<Change<K, V>> changeOf(ByteString key, CachedKeys<K, V> earlier) {
    var before = Optional.ofNullable(earlier.items.get(key));
    var after = Optional.ofNullable(items.get(key));
    if (before.isPresent()
        && after.isPresent()
        && before.get().revision == after.get().revision
        && before.get().hash == after.get().hash) {
      return Optional.empty();
    }
    return after
        .or(() -> before)
        .map(item -> new Change<>(item.key, before.map(Item::value), after.map(Item::value)));
  }

  @Override
  @SuppressWarnings("unchecked") // a map may throw a ClassCastException for a key of another type
  public @Nullable V get(@Nullable Object key) {
    var item = key == null ? null : items.get(codecs.encode((K) key));
    return item == null ? null : item.value;
  }

  @Override
  public boolean containsKey(@Nullable Object key) {
    return get(key) != null;
  }

  @Override
  public Set<Map.Entry<K, V>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public Iterator<Map.Entry<K, V>> iterator() {
        return Iterators.transform(items.values().iterator(), it -> Map.entry(it.key, it.value));
      }

      @Override
      public int size() {
        return items.size();
      }
    };
  }
}
