package sampo.service.space;

import java.util.function.LongSupplier;
import sampo.state.mvcc.View;
import sampo.state.mvcc.read.Resource;

/// The two limits of a member's store, in bytes.
///
/// @param quota no limit if 0 or negative
/// @param leaseMemory counts as memory of the index, and no compaction frees it
public record Space(long quota, long indexLimit, LongSupplier leaseMemory) {

  double fraction(Resource resource, long bytes) {
    return switch (resource) {
      case QUOTA -> quota > 0 ? (double) bytes / quota : 0;
      case INDEX -> (double) bytes / indexLimit;
    };
  }

  Fill fill(View view, Resource resource) {
    long leases = resource == Resource.INDEX ? leaseMemory.getAsLong() : 0;
    long used = resource == Resource.INDEX ? view.indexBytes() : view.liveBytes();
    return new Fill(
        fraction(resource, used + leases),
        fraction(resource, view.current().bytes(resource) + leases));
  }
}
