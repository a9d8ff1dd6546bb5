package sampo.state.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeRequest.SortOrder;
import sampo.etcd.etcdserverpb.RangeRequest.SortTarget;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.etcd.mvccpb.KeyValue;
import sampo.memory.ReadBudget;
import sampo.state.mvcc.index.IndexNode;
import sampo.state.mvcc.index.KeyHistory;
import sampo.state.mvcc.index.KeyRevision;

/// Executes one range request. Keys are selected, filtered and sorted with the index only. Values
/// are read just for the pairs that are returned, unless the request sorts by value.
///
/// The rules, including the surprising ones, are those of etcd's `server/etcdserver/txn/range.go`.
final class RangeRead {

  /// Compares the bytes of values.
  private static final Comparator<KeyValue> BY_VALUE =
      Comparator.comparing(KeyValue::getValue, ByteString.unsignedLexicographicalComparator());

  private final ReadState readState;
  private final RangeRequest request;
  private final long revision;
  private final ReadBudget.Share memory;

  /// A key in the range, with its revision at the requested store revision.
  private record Hit(byte[] key, KeyRevision keyRevision) {}

  private RangeRead(ReadState readState, RangeRequest request, ReadBudget.Share memory) {
    this.memory = memory;
    this.readState = readState;
    this.request = request;
    this.revision = readState.readRevision(request.getRevision());
  }

  /// Fails with COMPACTED and FUTURE_REVISION.
  static RangeResponse run(ReadState readState, RangeRequest request) {
    return run(readState, request, ReadBudget.Share.UNLIMITED);
  }

  /// Fails with COMPACTED, FUTURE_REVISION and the errors of `memory`.
  static RangeResponse run(ReadState readState, RangeRequest request, ReadBudget.Share memory) {
    return new RangeRead(readState, request, memory).run();
  }

  /// Adds what a request would read to a limit, without reading values, so that this is cheap and
  /// the same on all members.
  ///
  /// Fails with COMPACTED, FUTURE_REVISION and READS_TOO_MUCH.
  static void charge(ReadState readState, RangeRequest request, ReadLimit limit) {
    new RangeRead(readState, request, ReadBudget.Share.UNLIMITED).charge(limit);
  }

  private void charge(ReadLimit limit) {
    KeyRange range = KeyRange.of(request.getKey(), request.getRangeEnd());
    long count = count(range);
    if (request.getCountOnly()) {
      // The index has the number of keys at the newest revision.
      limit.look(revision == readState.revision() ? 0 : count);
      return;
    }
    limit.look(stopsEarly() && !isFiltered() ? Math.min(count, limit()) : count);
    if (!isFiltered()) {
      // Too many pairs are refused before they are collected.
      limit.read(sortsByValue() ? count : Math.min(count, limit()), 0);
    }
    List<Hit> hits = hits(range);
    sort(hits);
    boolean all = sortsByValue() || hits.size() <= limit();
    for (Hit hit : all ? hits : hits.subList(0, (int) limit())) {
      boolean noValue = request.getKeysOnly() && !sortsByValue();
      limit.read(isFiltered() ? 1 : 0, noValue ? hit.key().length : hit.keyRevision().bytes());
    }
  }

  /// The existing keys of a range, in key order.
  static List<ByteString> keys(ReadState readState, KeyRange range) {
    return switch (range) {
      case KeyRange.OneKey(var key) ->
          count(readState, range, readState.revision()) == 0 ? List.of() : List.of(key);
      case KeyRange.Span span -> {
        List<ByteString> keys = new ArrayList<>();
        readState
            .index()
            .ascend(
                span.fromBytes(),
                span.toBytes(),
                readState.revision(),
                (key, _) -> keys.add(UnsafeByteOperations.unsafeWrap(key)));
        yield keys;
      }
    };
  }

  static ResponseHeader header(long revision) {
    return ResponseHeader.newBuilder().setRevision(revision).build();
  }

  private RangeResponse run() {
    RangeResponse.Builder response =
        RangeResponse.newBuilder().setHeader(header(readState.revision()));
    KeyRange range = KeyRange.of(request.getKey(), request.getRangeEnd());
    if (request.getCountOnly()) {
      return response.setCount(count(range)).build();
    }
    List<Hit> hits = hits(range);
    response.setCount(isWholeRange(hits) ? hits.size() : count(range));
    if (sortsByValue()) {
      addByValue(response, hits);
    } else {
      sort(hits);
      response.setMore(hits.size() > limit());
      List<Hit> shown = hits.subList(0, (int) Math.min(hits.size(), limit()));
      if (!request.getKeysOnly()) {
        claimMemory(shown);
      }
      for (Hit hit : shown) {
        response.addKvs(pair(readState, hit.key(), hit.keyRevision(), request.getKeysOnly()));
      }
    }
    return response.build();
  }

  private long limit() {
    return request.getLimit() > 0 ? request.getLimit() : Long.MAX_VALUE;
  }

  private long count(KeyRange range) {
    return count(readState, range, revision);
  }

  static long count(ReadState readState, KeyRange range, long revision) {
    return switch (range) {
      case KeyRange.OneKey(var key) -> {
        KeyHistory history = readState.index().get(key.toByteArray());
        yield history != null && history.at(revision) != null ? 1 : 0;
      }
      case KeyRange.Span span ->
          readState.index().count(span.fromBytes(), span.toBytes(), revision);
    };
  }

  /// The keys of the range that pass the filters, as many as the response needs.
  private List<Hit> hits(KeyRange range) {
    List<Hit> hits = new ArrayList<>();
    long enough = stopsEarly() ? limit() : Long.MAX_VALUE;
    IndexNode.Visitor collect =
        (key, keyRevision) -> {
          if (passes(keyRevision)) {
            hits.add(new Hit(key, keyRevision));
          }
          return hits.size() <= enough;
        };
    switch (range) {
      case KeyRange.OneKey(var oneKey) -> {
        byte[] key = oneKey.toByteArray();
        KeyHistory history = readState.index().get(key);
        KeyRevision keyRevision = history == null ? null : history.at(revision);
        if (keyRevision != null) {
          collect.visit(key, keyRevision);
        }
      }
      case KeyRange.Span span -> {
        byte[] from = span.fromBytes();
        byte[] to = span.toBytes();
        if (isKeyOrder() && request.getSortOrder() == SortOrder.DESCEND) {
          readState.index().descend(from, to, revision, collect);
        } else {
          readState.index().ascend(from, to, revision, collect);
        }
      }
    }
    return hits;
  }

  private boolean isWholeRange(List<Hit> hits) {
    return !isFiltered() && hits.size() <= limit();
  }

  /// Whether it is enough to collect one key more than the limit. In key order this cannot change
  /// the result. Without a sort order but with another sort target it does, and etcd does the same.
  /// Only log entries of releases up to 0.2.0 have such a range, and they must apply as they did:
  /// the KV service adds the order to new requests.
  private boolean stopsEarly() {
    return isKeyOrder() || (request.getSortOrder() == SortOrder.NONE && !isFiltered());
  }

  private boolean isKeyOrder() {
    return request.getSortTarget() == SortTarget.KEY;
  }

  private boolean sortsByValue() {
    return request.getSortTarget() == SortTarget.VALUE;
  }

  private boolean isFiltered() {
    return request.getMinModRevision() != 0
        || request.getMaxModRevision() != 0
        || request.getMinCreateRevision() != 0
        || request.getMaxCreateRevision() != 0;
  }

  private boolean passes(KeyRevision keyRevision) {
    return isWithin(keyRevision.main(), request.getMinModRevision(), request.getMaxModRevision())
        && isWithin(
            keyRevision.create(), request.getMinCreateRevision(), request.getMaxCreateRevision());
  }

  private static boolean isWithin(long revision, long min, long max) {
    return (min == 0 || revision >= min) && (max == 0 || revision <= max);
  }

  private void sort(List<Hit> hits) {
    switch (request.getSortTarget()) {
      case VERSION ->
          hits.sort(ordered(Comparator.comparingLong(hit -> hit.keyRevision().version())));
      case CREATE ->
          hits.sort(ordered(Comparator.comparingLong(hit -> hit.keyRevision().create())));
      case MOD -> hits.sort(ordered(Comparator.comparingLong(hit -> hit.keyRevision().main())));
      case KEY, VALUE, UNRECOGNIZED -> {}
    }
  }

  /// The comparator for the sort order of the request. Pairs that compare as equal stay in key
  /// order.
  private <T> Comparator<T> ordered(Comparator<T> ascending) {
    return switch (request.getSortOrder()) {
      case NONE, ASCEND -> ascending;
      case DESCEND -> ascending.reversed();
      case UNRECOGNIZED -> (_, _) -> 0;
    };
  }

  private void addByValue(RangeResponse.Builder response, List<Hit> hits) {
    claimMemory(hits);
    List<KeyValue> pairs = new ArrayList<>(hits.size());
    for (Hit hit : hits) {
      pairs.add(readState.keyValue(hit.key(), hit.keyRevision()));
    }
    pairs.sort(ordered(BY_VALUE));
    response.setMore(pairs.size() > limit());
    for (KeyValue pair : pairs.subList(0, (int) Math.min(pairs.size(), limit()))) {
      response.addKvs(request.getKeysOnly() ? pair.toBuilder().clearValue().build() : pair);
    }
  }

  /// Claims the memory for values before they are read.
  private void claimMemory(List<Hit> hits) {
    long bytes = 0;
    for (Hit hit : hits) {
      bytes += hit.keyRevision().bytes();
    }
    memory.claim(bytes);
  }

  /// The pair of a key, without its value if only keys are asked for.
  static KeyValue pair(ReadState readState, byte[] key, KeyRevision keyRevision, boolean keysOnly) {
    return keysOnly ? withoutValue(key, keyRevision) : readState.keyValue(key, keyRevision);
  }

  private static KeyValue withoutValue(byte[] key, KeyRevision keyRevision) {
    return KeyValue.newBuilder()
        .setKey(UnsafeByteOperations.unsafeWrap(key))
        .setCreateRevision(keyRevision.create())
        .setModRevision(keyRevision.main())
        .setVersion(keyRevision.version())
        .setLease(keyRevision.lease())
        .build();
  }
}
