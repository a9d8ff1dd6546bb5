package sampo.etcd;

import com.google.protobuf.ByteString;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.mvccpb.KeyValue;

/// Reads ranges in key order, from Sampo or any release of etcd, in pages of about the same number
/// of bytes, whatever the size of the values is. Not thread-safe.
///
/// 1. The first request asks for a few keys. It spans the whole range, so it has its count.
/// 2. Each further one has a limit that fits the sizes seen so far, and ends where [PageBounds]
///    expects its page to end.
/// 3. If a response is too large all the same, the request is retried with an eighth of the limit.
public final class Pager {

  /// The size of pages.
  ///
  /// @param growth the factor by which the limit may rise from one page to the next
  /// @param bytes the usual size of a response
  public record Sizes(int firstKeys, int growth, int maxKeys, int bytes) {}

  /// @param next the first key of the rest of the range; null after the last page
  public record Page(RangeResponse response, @Nullable ByteString next) {}

  private final Sizes sizes;
  private final Function<RangeRequest, RangeResponse> cluster;
  private final Predicate<RuntimeException> isTooLarge;
  private PageBounds bounds = new PageBounds(KeyRange.ZERO_BYTE);
  private long limit;

  /// @param cluster sends a request, and waits for its response
  /// @param isTooLarge whether a request has failed because of the size of its response
  public Pager(
      Sizes sizes,
      Function<RangeRequest, RangeResponse> cluster,
      Predicate<RuntimeException> isTooLarge) {
    this.sizes = sizes;
    this.cluster = cluster;
    this.isTooLarge = isTooLarge;
    this.limit = sizes.firstKeys();
  }

  /// Reads the first keys of a range. Only the last page can be empty. For the next page, call it
  /// with [Page#next] as the key, and with a revision if the pages must be of the same one.
  ///
  /// @param rest must ask for keys in ascending order; its limit, if any, bounds the page
  public Page read(RangeRequest rest) {
    ByteString end = rest.getRangeEnd();
    if (!bounds.end().equals(end)) {
      bounds = new PageBounds(end);
    }
    var page = read(rest, rest.getKey());
    while (page.response().getKvsCount() == 0 && page.next() != null) {
      page = read(rest, page.next());
    }
    return page;
  }

  private Page read(RangeRequest rest, ByteString from) {
    long keys = rest.getLimit() > 0 ? Math.min(rest.getLimit(), limit) : limit;
    ByteString bound = bounds.endOfPage(from, keys);
    RangeResponse response;
    try {
      response =
          cluster.apply(rest.toBuilder().setKey(from).setRangeEnd(bound).setLimit(keys).build());
    } catch (RuntimeException failed) {
      if (keys == 1 || !isTooLarge.test(failed)) {
        throw failed;
      }
      limit = Math.max(1, keys / 8);
      return read(rest, from);
    }
    var found = response.getKvsList().stream().map(KeyValue::getKey).toList();
    // The count includes the keys that a filter of revisions has left out.
    bounds.update(
        from, bound, keys, found, response.getMore() ? response.getCount() : found.size());
    if (!found.isEmpty()) {
      adaptLimit(response);
      if (response.getMore()) {
        return new Page(response, found.get(found.size() - 1).concat(KeyRange.ZERO_BYTE));
      }
    }
    return new Page(response, bound.equals(rest.getRangeEnd()) ? null : bound);
  }

  private void adaptLimit(RangeResponse response) {
    long fitting = (long) response.getKvsCount() * sizes.bytes() / response.getSerializedSize();
    long highest = Math.min(response.getMore() ? sizes.growth() * limit : limit, sizes.maxKeys());
    limit = Math.max(1, Math.min(fitting, highest));
  }
}
