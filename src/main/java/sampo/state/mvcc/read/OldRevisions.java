package sampo.state.mvcc.read;

import sampo.state.mvcc.index.IndexNode;

/// Finds how far a compaction must reach to free a share of the history.
public final class OldRevisions {

  /// The revisions are summed in at most this many ranges, which bounds the memory.
  private static final int RANGES = 1 << 16;

  private OldRevisions() {}

  /// The oldest revision to which a compaction frees that share, or else all that it can free; 0 if
  /// it can free nothing. Each revision of a key counts as the same memory. Walks the index, and
  /// reads no rows.
  ///
  /// @param oldest the revision of the last compaction, whose rows are removed
  public static long thatFree(
      IndexNode index, long oldest, long newest, Resource resource, double share) {
    long width = (newest - oldest) / RANGES + 1;
    var sizes = new long[(int) ((newest - oldest) / width) + 1];
    var ends = new long[sizes.length];
    var total = new long[1];
    var _ =
        index.ascendCompactable(
            null,
            (_, history) -> {
              var one = history.get(0);
              for (int i = 1; i < history.size() + (history.live() ? 0 : 1); i++) {
                var next = i < history.size() ? history.get(i) : one;
                long freedAt = Math.max(one.main() + 1, one.isTombstone() ? 0 : next.main());
                long size = resource == Resource.QUOTA ? one.bytes() : 1;
                total[0] += size;
                if (freedAt <= newest) {
                  int range = (int) (Math.max(0, freedAt - oldest) / width);
                  sizes[range] += size;
                  ends[range] = Math.max(ends[range], freedAt);
                }
                one = next;
              }
              return true;
            });
    long revision = 0;
    double missing = share * total[0];
    for (int range = 0; range < sizes.length && missing > 0; range++) {
      missing -= sizes[range];
      revision = Math.max(revision, ends[range]);
    }
    return revision;
  }
}
