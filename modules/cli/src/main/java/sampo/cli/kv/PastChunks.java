package sampo.cli.kv;

import com.google.common.collect.AbstractIterator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.etcd.mvccpb.KeyValue;
import sampo.history.PastKeys;

/// The response to a range request from key-values of a backup, in chunks as [RangeChunks] has
/// them.
final class PastChunks extends AbstractIterator<RangeResponse> {

  private final PastKeys keys;
  private final RangeRequest request;
  private @Nullable ResponseHeader header;
  private long allowed;
  private long count;
  private boolean more;
  private boolean isDone;

  /// @param request must ask for keys in ascending order
  PastChunks(PastKeys keys, RangeRequest request, ResponseHeader header) {
    this.keys = keys;
    this.request = request;
    this.header = header;
    this.allowed = request.getLimit() > 0 ? request.getLimit() : Long.MAX_VALUE;
  }

  @Override
  protected @Nullable RangeResponse computeNext() {
    if (isDone) {
      return endOfData();
    }
    var chunk = RangeResponse.newBuilder();
    if (header != null) {
      chunk.setHeader(header);
      header = null;
    }
    while (chunk.getKvsCount() == 0 && !isDone) {
      List<KeyValue> page = read();
      isDone = page.isEmpty();
      count += page.size();
      page.stream().filter(this::isWanted).forEach(keyValue -> add(keyValue, chunk));
    }
    return isDone ? chunk.setMore(more).setCount(count).build() : chunk.build();
  }

  private void add(KeyValue keyValue, RangeResponse.Builder chunk) {
    if (allowed == 0) {
      more = true;
    } else {
      allowed--;
      chunk.addKvs(request.getKeysOnly() ? keyValue.toBuilder().clearValue().build() : keyValue);
    }
  }

  private boolean isWanted(KeyValue keyValue) {
    return !request.getCountOnly()
        && isWithin(
            keyValue.getModRevision(), request.getMinModRevision(), request.getMaxModRevision())
        && isWithin(
            keyValue.getCreateRevision(),
            request.getMinCreateRevision(),
            request.getMaxCreateRevision());
  }

  private static boolean isWithin(long revision, long min, long max) {
    return revision >= min && (max == 0 || revision <= max);
  }

  private List<KeyValue> read() {
    try {
      return keys.next();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
