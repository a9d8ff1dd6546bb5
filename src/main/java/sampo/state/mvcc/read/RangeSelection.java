package sampo.state.mvcc.read;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import java.util.ArrayDeque;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeRequest.SortOrder;
import sampo.etcd.etcdserverpb.RangeRequest.SortTarget;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.etcd.mvccpb.KeyValue;
import sampo.state.mvcc.index.IndexNode;
import sampo.state.mvcc.index.KeyCursor;
import sampo.state.mvcc.index.KeyRevision;
import sampo.state.mvcc.read.KeyWalk.Hit;

/// The key-values that one range request returns. Keys are selected, filtered and sorted with the
/// index. Values are read only when they are returned, unless the request sorts by value.
///
/// 1. [#measure] passes over the keys, and finds their number and size.
/// 2. [#sort] passes over them again, unless the request is in key order, and keeps those that the
///    response has.
/// 3. [#next] reads the key-values. In key order it follows the index, so a range of any size needs
///    memory for one batch of keys.
///
/// The rules, including the surprising ones, are those of etcd's `server/etcdserver/txn/range.go`.
/// Used by one thread at a time.
public final class RangeSelection implements KeyValueSource {

  /// The most keys that are taken from the index at once. Smaller ranges need only one pass.
  private static final int BATCH_KEYS = 128;

  /// The memory of a hit or a key-value beside the bytes of its key and value.
  private static final int OBJECT_BYTES = 160;

  /// A read of more bytes bypasses the cache.
  private static final long SCAN_BYTES = 16L << 20;

  private final IndexNode index;
  private final Rows rows;
  private final RangeRequest request;
  private final long revision;
  private final long newest;

  /// The hits that the next step takes before it continues with `walk`.
  private ArrayDeque<Hit> hits = new ArrayDeque<>(1);

  /// The current pass; null if `hits` has all that remain.
  private @Nullable KeyWalk walk;

  private @Nullable Ranking ranking;
  private Step step = Step.MEASURE;
  private long keptHits = BATCH_KEYS;

  // -- the hits that may be in the response

  private long found;
  private long foundKeyBytes;
  private long foundRowBytes;
  private int largestKey;
  private int largestRow;

  private long count;
  private long bytes;

  private enum Step {
    MEASURE,
    RANK,
    ORDER,
    READ
  }

  /// @param revision the store revision to read
  /// @param newest the store revision for the header
  public RangeSelection(
      IndexNode index, Rows rows, RangeRequest request, long revision, long newest) {
    this.index = index;
    this.rows = rows;
    this.request = request;
    this.revision = revision;
    this.newest = newest;
    this.walk = request.getCountOnly() ? null : walk();
  }

  private KeyWalk walk() {
    boolean descending = isKeyOrder() && request.getSortOrder() == SortOrder.DESCEND;
    long most = stopsEarly() && limit() < Long.MAX_VALUE ? limit() + 1 : Long.MAX_VALUE;
    return new KeyWalk(index, request, revision, descending, most);
  }

  /// Continues step 1, and returns whether it is complete.
  public boolean measure(Effort effort) {
    if (step != Step.MEASURE) {
      return true;
    }
    if (walk != null && !walk.proceed(effort, this::measure)) {
      return false;
    }
    boolean whole = !request.getCountOnly() && !isFiltered() && found <= limit();
    var range = whole ? null : KeyRange.of(request.getKey(), request.getRangeEnd());
    count = range == null ? found : count(index, range, revision);
    walk = found > keptHits ? walk() : null;
    if (walk != null) {
      hits.clear();
    }
    step = isKeyOrder() ? Step.READ : Step.RANK;
    return true;
  }

  private void measure(KeyCursor at, long position) {
    if (++found <= keptHits) {
      hits.add(Hit.of(at, position));
    }
    if (isKeyOrder() && found > limit()) {
      return;
    }
    if (isKeyOrder()) {
      int encoded =
          request.getKeysOnly()
              ? encodedBytes(Hit.of(at, position))
              : at.bytes() - Rows.ROW_KEY_BYTES;
      bytes += KeyValueSource.fieldBytes(encoded);
    }
    int keyLength = at.keyLength();
    foundKeyBytes += keyLength;
    foundRowBytes += at.bytes();
    largestKey = Math.max(largestKey, keyLength);
    largestRow = Math.max(largestRow, at.bytes());
  }

  /// Continues step 2, and returns whether it is complete.
  public boolean sort(Effort effort) {
    if (step == Step.READ) {
      return true;
    }
    var best = ranking == null ? new Ranking(request, limit()) : ranking;
    ranking = best;
    if (step == Step.RANK) {
      while (!hits.isEmpty() && !effort.isSpent()) {
        var hit = hits.remove();
        rank(KeyCursor.of(hit.key(), hit.keyRevision()), hit.position(), best, effort);
      }
      if (!hits.isEmpty()
          || (walk != null && !walk.proceed(effort, (at, i) -> rank(at, i, best, effort)))) {
        return false;
      }
      walk = null;
      hits = new ArrayDeque<>();
      step = Step.ORDER;
    }
    for (; !effort.isSpent(); effort.readRow(0)) {
      var last = best.pollLast();
      if (last == null) {
        step = Step.READ;
        ranking = null;
        return true;
      }
      hits.addFirst(last);
      bytes += KeyValueSource.fieldBytes(encodedBytes(last));
    }
    return false;
  }

  private void rank(KeyCursor at, long position, Ranking best, Effort effort) {
    effort.visitKey();
    if (sortsByValue()) {
      effort.readRow(at.bytes());
      best.add(at, position, read(Hit.of(at, position)).getValue());
    } else {
      best.add(at, position, ByteString.EMPTY);
    }
  }

  /// Takes all that the response needs from the index now, so that the index may change. Reads no
  /// value. Must be the first call.
  public void detach() {
    boolean sortsByIndex = !isKeyOrder() && !sortsByValue();
    keptHits = sortsByIndex ? BATCH_KEYS : Long.MAX_VALUE;
    var _ = measure(Effort.unlimited()) && sortsByIndex && sort(Effort.unlimited());
  }

  /// Visits the keys whose rows the request reads, or would read without `keys_only`. Must follow
  /// [#detach].
  public void forEachRead(BiConsumer<byte[], KeyRevision> visitor) {
    hits.stream()
        .limit(sortsByValue() ? found : limit())
        .forEach(hit -> visitor.accept(hit.key(), hit.keyRevision()));
  }

  // -- after step 1

  /// The number of all key-values.
  public long size() {
    return Math.min(found, limit());
  }

  /// The bytes of the rows that the request reads, or of the keys if it reads none; an upper bound.
  long readBytes() {
    return sortsByValue() ? foundRowBytes : returnedBytes();
  }

  /// An upper bound of the bytes of the key-values that the response has.
  long returnedBytes() {
    return request.getKeysOnly() ? keyBytes() + size() * Rows.ROW_KEY_BYTES : rowBytes();
  }

  private long keyBytes() {
    return Math.min(foundKeyBytes, size() * largestKey);
  }

  private long rowBytes() {
    return Math.min(foundRowBytes, size() * largestRow);
  }

  /// The size of the largest row that the request reads.
  int largestRow() {
    return request.getKeysOnly() && !sortsByValue() ? largestKey : largestRow;
  }

  /// The most memory that the selection holds from step 2 on.
  long sortMemory() {
    long values = sortsByValue() ? rowBytes() + size() * OBJECT_BYTES : 0;
    return isKeyOrder() ? 0 : size() * OBJECT_BYTES + keyBytes() + values;
  }

  /// The most memory of a whole response. Its values replace those of a sort.
  long responseMemory() {
    return sortsByValue() ? 0 : returnedBytes() + size() * OBJECT_BYTES;
  }

  /// The response without its key-values.
  public RangeResponse.Builder outline() {
    return RangeResponse.newBuilder()
        .setHeader(ResponseHeader.newBuilder().setRevision(newest))
        .setMore(found > limit())
        .setCount(count);
  }

  // -- after step 2

  @Override
  public long bytes() {
    return bytes;
  }

  @Override
  public @Nullable KeyValue next() {
    var hit = nextHit();
    return hit == null ? null : keyValue(hit);
  }

  @Override
  public @Nullable MessageLite nextEncoded() {
    var hit = nextHit();
    if (hit == null) {
      return null;
    }
    var keyValue = keyValue(hit);
    return request.getKeysOnly() || keyValue.getSerializedSize() == encodedBytes(hit)
        ? keyValue
        : rows.stored(hit.key(), hit.keyRevision());
  }

  private @Nullable Hit nextHit() {
    while (hits.isEmpty() && walk != null) {
      walk =
          walk.proceed(Effort.ofKeys(BATCH_KEYS), (at, i) -> hits.add(Hit.of(at, i))) ? null : walk;
    }
    var hit = hits.poll();
    return hit != null && isKeyOrder() && hit.position() >= limit() ? null : hit;
  }

  /// Runs all remaining steps at once.
  public RangeResponse whole() {
    var effort = Effort.unlimited();
    var _ = measure(effort) && sort(effort);
    var response = outline();
    for (var next = next(); next != null; next = next()) {
      response.addKvs(next);
    }
    return response.build();
  }

  private KeyValue keyValue(Hit hit) {
    return request.getKeysOnly() ? withoutValue(hit.key(), hit.keyRevision()) : read(hit);
  }

  private KeyValue read(Hit hit) {
    return readBytes() > SCAN_BYTES
        ? rows.scan(hit.key(), hit.keyRevision())
        : rows.keyValue(hit.key(), hit.keyRevision());
  }

  private int encodedBytes(Hit hit) {
    return request.getKeysOnly()
        ? withoutValue(hit.key(), hit.keyRevision()).getSerializedSize()
        : hit.keyRevision().bytes() - Rows.ROW_KEY_BYTES;
  }

  /// The key-value of a key as `keys_only` returns it.
  public static KeyValue withoutValue(byte[] key, KeyRevision keyRevision) {
    return KeyValue.newBuilder()
        .setKey(UnsafeByteOperations.unsafeWrap(key))
        .setCreateRevision(keyRevision.create())
        .setModRevision(keyRevision.main())
        .setVersion(keyRevision.version())
        .setLease(keyRevision.lease())
        .build();
  }

  /// The number of keys of a range that existed at a store revision.
  public static long count(IndexNode index, KeyRange range, long revision) {
    return switch (range) {
      case KeyRange.OneKey(var key) -> {
        var history = index.get(key.toByteArray());
        yield history != null && history.at(revision) != null ? 1 : 0;
      }
      case KeyRange.Span span -> index.count(span.fromBytes(), span.toBytes(), revision);
    };
  }

  // -- the request

  /// The most key-values of the response.
  public long limit() {
    return request.getLimit() > 0 ? request.getLimit() : Long.MAX_VALUE;
  }

  /// Whether it is enough to find one key more than the limit. In key order this cannot change the
  /// result. Without a sort order but with another sort target it does, and etcd does the same.
  /// Only log entries of releases up to 0.2.0 have such a range, and they must apply as they did:
  /// the KV service adds the order to new requests.
  public boolean stopsEarly() {
    return isKeyOrder() || (request.getSortOrder() == SortOrder.NONE && !isFiltered());
  }

  private boolean isKeyOrder() {
    return request.getSortTarget() == SortTarget.KEY;
  }

  public boolean sortsByValue() {
    return request.getSortTarget() == SortTarget.VALUE;
  }

  public boolean isFiltered() {
    return request.getMinModRevision() != 0
        || request.getMaxModRevision() != 0
        || request.getMinCreateRevision() != 0
        || request.getMaxCreateRevision() != 0;
  }
}
