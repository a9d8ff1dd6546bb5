package sampo.cli.kv;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;
import sampo.cli.connect.ResponseLimit;
import sampo.cli.process.CommandFailed;
import sampo.etcd.EtcdError;
import sampo.etcd.Pager;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.net.GrpcErrors;
import sampo.tools.client.Connection;
import sampo.tools.client.Reasons;

/// Reads a range in key order as chunks of a few megabytes, from Sampo or any version of etcd.
/// Merged, the chunks are the response to the whole request: the first has the header, and the last
/// has `more` and `count`.
public final class RangeChunks implements Iterator<RangeResponse> {

  private static final Pager.Sizes SIZES = new Pager.Sizes(32, 8, 8192, 2 << 20);
  private static final int MAX_BYTES = 8 << 20;

  private final Pager pager;
  private final RangeRequest.Builder rest;

  /// The keys that the limit of the whole request still allows.
  private long allowed;

  /// The count of the whole range; null before the first response.
  private @Nullable Long count;

  private boolean isDone;

  /// @param whole must ask for keys in ascending order
  public RangeChunks(Connection cluster, RangeRequest whole) {
    pager = new Pager(SIZES, request -> read(cluster, request), RangeChunks::isTooLarge);
    rest = whole.toBuilder();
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
    var page = nextPage();
    var response = page.response();
    var chunk = RangeResponse.newBuilder();
    if (count == null) {
      count = response.getCount();
      chunk.setHeader(response.getHeader());
      if (rest.getRevision() <= 0) {
        rest.setRevision(response.getHeader().getRevision());
      }
    }
    // With the limit used up, the only question is whether another key exists.
    boolean isProbe = allowed == 0;
    if (!isProbe) {
      chunk.addAllKvs(response.getKvsList());
      allowed -= response.getKvsCount();
    }
    boolean more = isProbe ? response.getKvsCount() > 0 : allowed == 0 && response.getMore();
    if (more || page.next() == null) {
      isDone = true;
      return chunk.setMore(more).setCount(count).build();
    }
    rest.setKey(page.next());
    return chunk.build();
  }

  private Pager.Page nextPage() {
    try {
      return pager.read(rest.setLimit(Math.max(1, allowed)).build());
    } catch (StatusRuntimeException failure) {
      throw explained(failure);
    }
  }

  private static RangeResponse read(Connection cluster, RangeRequest request) {
    return request.getLimit() == 1
        ? ResponseLimit.ofRead(() -> cluster.read(KVGrpc.getRangeMethod(), request))
        : cluster.read(KVGrpc.getRangeMethod(), request, MAX_BYTES);
  }

  private static boolean isTooLarge(RuntimeException failure) {
    return Status.fromThrowable(failure).getCode() == Status.Code.RESOURCE_EXHAUSTED;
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
                Reasons.of(status),
                GrpcErrors.is(EtcdError.COMPACTED, status)
                    ? "; keep revision %d until the command has ended".formatted(rest.getRevision())
                    : ""));
  }
}
