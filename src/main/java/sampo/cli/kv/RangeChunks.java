package sampo.cli.kv;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;
import sampo.cli.connect.Connection;
import sampo.cli.connect.ExitCodes;
import sampo.cli.connect.ResponseLimit;
import sampo.cli.process.CommandFailed;
import sampo.etcd.EtcdError;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;

/// Reads a range in key order as chunks of a few megabytes, from Sampo or any version of etcd.
/// Merged, the chunks are the response to the whole request: the first has the header, and the last
/// has `more` and `count`.
///
/// 1. Read a few keys. The response has the count of the whole range and fixes the revision.
/// 2. Read on from the last key, with a limit that fits the sizes seen so far. If a response is too
///    large all the same, repeat the request with a lower limit.
/// 3. A member counts all keys up to the end of a request, whatever its limit, which would make the
///    total time quadratic. So each request ends about where its chunk is expected to end: keys are
///    taken as fractions in base 256, and a request spans twice as much as the last chunk. The span
///    grows while requests find too few keys.
public final class RangeChunks implements Iterator<RangeResponse> {

  private static final int FIRST_KEYS = 32;
  private static final int MAX_KEYS = 8192;
  private static final int USUAL_BYTES = 2 << 20;
  private static final int MAX_BYTES = 8 << 20;
  private static final ByteString OPEN_END = KeyRange.ZERO_BYTE;

  private final Connection cluster;
  private final RangeRequest whole;
  private final RangeRequest.Builder next;

  /// The keys that the limit of the whole request still allows.
  private long allowed;

  private long keysInChunk = FIRST_KEYS;

  /// The count of the whole range; null before the first response.
  private @Nullable Long count;

  /// The distance from the first key of a request to its end, in units of 256^-[#digits].
  private BigInteger span = BigInteger.ONE;

  private int digits;
  private int emptyInARow;
  private boolean isDone;

  /// @param whole must ask for keys in ascending order
  public RangeChunks(Connection cluster, RangeRequest whole) {
    this.cluster = cluster;
    this.whole = whole;
    next = whole.toBuilder();
    allowed = whole.getLimit() > 0 ? whole.getLimit() : Long.MAX_VALUE;
  }

  @Override
  public boolean hasNext() {
    return !isDone;
  }

  @Override
  public RangeResponse next() {
    if (isDone) {
      throw new NoSuchElementException();
    }
    var response = read();
    var chunk = RangeResponse.newBuilder();
    if (count == null) {
      count = response.getCount();
      chunk.setHeader(response.getHeader());
      next.setRevision(
          whole.getRevision() > 0 ? whole.getRevision() : response.getHeader().getRevision());
    }
    // With the limit used up, the only question is whether another key exists.
    boolean isProbe = allowed == 0;
    if (!isProbe) {
      chunk.addAllKvs(response.getKvsList());
      allowed -= response.getKvsCount();
    }
    boolean more = isProbe ? response.getKvsCount() > 0 : allowed == 0 && response.getMore();
    isDone = more || (!response.getMore() && next.getRangeEnd().equals(whole.getRangeEnd()));
    if (isDone) {
      return chunk.setMore(more).setCount(count).build();
    }
    advance(response);
    return chunk.build();
  }

  private RangeResponse read() {
    while (true) {
      long limit = Math.clamp(allowed, 1, keysInChunk);
      var request = next.setLimit(limit).build();
      try {
        return limit == 1
            ? ResponseLimit.ofRead(() -> cluster.read(KVGrpc.getRangeMethod(), request))
            : ResponseLimit.lowered(
                MAX_BYTES, () -> cluster.read(KVGrpc.getRangeMethod(), request));
      } catch (StatusRuntimeException failure) {
        if (limit == 1 || failure.getStatus().getCode() != Status.Code.RESOURCE_EXHAUSTED) {
          throw explained(failure);
        }
        keysInChunk = Math.max(1, limit / 8);
      }
    }
  }

  private RuntimeException explained(StatusRuntimeException failure) {
    if (count == null) {
      return failure;
    }
    var status = failure.getStatus();
    return new CommandFailed(
        CommandFailed.FAILED,
        "the output is incomplete: %s%s"
            .formatted(
                ExitCodes.text(status),
                EtcdError.COMPACTED.text().equals(status.getDescription())
                    ? "; keep revision %d until the command has ended".formatted(next.getRevision())
                    : ""));
  }

  private void advance(RangeResponse response) {
    int keys = response.getKvsCount();
    if (keys > 0) {
      long fitting = (long) keys * USUAL_BYTES / response.getSerializedSize();
      keysInChunk = Math.clamp(fitting, 1, Math.min(MAX_KEYS, keysInChunk * 8));
    }
    emptyInARow = keys == 0 ? emptyInARow + 1 : 0;
    if (response.getMore()) {
      var first = keys > 1 ? response.getKvs(0).getKey() : next.getKey();
      var last = response.getKvs(keys - 1).getKey();
      digits = Math.max(first.size(), last.size()) + 1;
      span = number(last).subtract(number(first)).max(BigInteger.ONE).shiftLeft(1);
      next.setKey(last.concat(KeyRange.ZERO_BYTE));
    } else {
      span = span.shiftLeft(keys == 0 ? Byte.SIZE * emptyInARow : keys < keysInChunk / 2 ? 2 : 0);
      next.setKey(next.getRangeEnd());
    }
    next.setRangeEnd(endAfter(next.getKey()));
  }

  /// The key one span after another, or the end of the whole range if that comes first.
  private ByteString endAfter(ByteString key) {
    var sum = number(key).add(span);
    if (sum.bitLength() > digits * Byte.SIZE) {
      return whole.getRangeEnd();
    }
    byte[] bytes = sum.setBit(digits * Byte.SIZE).toByteArray();
    var end = ByteString.copyFrom(bytes, 1, digits);
    boolean isInside =
        whole.getRangeEnd().equals(OPEN_END)
            || ByteString.unsignedLexicographicalComparator().compare(end, whole.getRangeEnd()) < 0;
    return isInside ? end : whole.getRangeEnd();
  }

  private BigInteger number(ByteString key) {
    return new BigInteger(1, Arrays.copyOf(key.toByteArray(), digits));
  }
}
