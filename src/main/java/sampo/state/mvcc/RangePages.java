package sampo.state.mvcc;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.mvccpb.KeyValue;
import sampo.state.mvcc.index.IndexNode;
import sampo.state.mvcc.index.KeyHistory;
import sampo.state.mvcc.index.KeyRevision;

/// Reads a range in pages, in key order. All pages show the same revision.
///
/// Of the request it supports key, range end, limit, revision, keys_only and count_only. Only one
/// thread at a time may use it.
public final class RangePages {

  private final CommittedState state;
  private final RangeRequest request;
  private final long revision;
  private long left;

  /// The part of the range that is still to be read; null after the last page.
  private @Nullable KeyRange rest;

  private RangePages(CommittedState state, RangeRequest request) {
    this.state = state;
    this.request = request;
    this.revision = state.readRevision(request.getRevision());
    this.left = request.getLimit() > 0 ? request.getLimit() : Long.MAX_VALUE;
    this.rest = KeyRange.of(request.getKey(), request.getRangeEnd());
  }

  /// Begins to read a range.
  ///
  /// Fails with COMPACTED and FUTURE_REVISION.
  public static RangePages of(View view, RangeRequest request) {
    return new RangePages(view.state(), request);
  }

  /// Whether the last page has been returned.
  public boolean isDone() {
    return rest == null;
  }

  /// The next page. It has at least one pair, if there are any left. Only the last page has a
  /// header, `more` and `count`.
  ///
  /// Fails with COMPACTED if a compaction has removed rows that are still to be read.
  ///
  /// @param maxKeys the maximum number of pairs
  /// @param maxBytes the size of the rows after which no more pairs are added
  public RangeResponse.Builder next(int maxKeys, long maxBytes) {
    try {
      return request.getCountOnly()
          ? last(RangeResponse.newBuilder(), false)
          : page(maxKeys, maxBytes);
    } catch (CommittedState.CompactedDuringRead _) {
      throw EtcdError.COMPACTED.exception();
    }
  }

  private RangeResponse.Builder page(int maxKeys, long maxBytes) {
    var found = new Found(Math.min(maxKeys, left), maxBytes);
    switch (rest) {
      case KeyRange.OneKey(var key) -> found.visitOne(key.toByteArray());
      case KeyRange.Span span ->
          state.index().ascend(span.fromBytes(), span.toBytes(), revision, found);
      case null -> throw new IllegalStateException("the last page has been read");
    }
    var response = RangeResponse.newBuilder();
    response.addAllKvs(pairs(found));
    left -= found.keys.size();
    if (found.next == null || left == 0) {
      return last(response, found.next != null);
    }
    rest = KeyRange.of(ByteString.copyFrom(found.next), request.getRangeEnd());
    return response;
  }

  private List<KeyValue> pairs(Found found) {
    boolean keysOnly = request.getKeysOnly();
    List<KeyValue> pairs = new ArrayList<>(found.keys.size());
    for (int i = 0; i < found.keys.size(); i++) {
      pairs.add(RangeRead.pair(state, found.keys.get(i), found.states.get(i), keysOnly));
    }
    return pairs;
  }

  private RangeResponse.Builder last(RangeResponse.Builder response, boolean more) {
    rest = null;
    var whole = KeyRange.of(request.getKey(), request.getRangeEnd());
    return response
        .setHeader(RangeRead.header(state.revision()))
        .setMore(more)
        .setCount(RangeRead.count(state, whole, revision));
  }

  /// Collects the keys of a page, and the first key of the next one.
  private final class Found implements IndexNode.Visitor {
    private final List<byte[]> keys = new ArrayList<>();
    private final List<KeyRevision> states = new ArrayList<>();
    private final long maxKeys;
    private final long maxBytes;
    private long bytes;
    private byte @Nullable [] next;

    Found(long maxKeys, long maxBytes) {
      this.maxKeys = maxKeys;
      this.maxBytes = maxBytes;
    }

    void visitOne(byte[] key) {
      KeyHistory history = state.index().get(key);
      KeyRevision at = history == null ? null : history.at(revision);
      if (at != null) {
        visit(key, at);
      }
    }

    @Override
    public boolean visit(byte[] key, KeyRevision at) {
      if (keys.size() >= maxKeys || (bytes >= maxBytes && !keys.isEmpty())) {
        next = Arrays.copyOf(key, key.length);
        return false;
      }
      keys.add(key);
      states.add(at);
      bytes += request.getKeysOnly() ? key.length : at.bytes();
      return true;
    }
  }
}
