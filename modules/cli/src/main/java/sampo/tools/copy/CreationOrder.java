package sampo.tools.copy;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import sampo.etcd.KeyRange;
import sampo.etcd.mvccpb.KeyValue;

/// The order in which the source has created its keys with leases. The oldest key of a lock or an
/// election is its holder, so the target must have the same order.
///
/// Other keys are left out, because each position costs memory here and a transaction there.
final class CreationOrder {

  /// A key with its create revisions in both clusters.
  record Position(ByteString key, long atSource, long atTarget) {

    private boolean follows(Position previous) {
      return atTarget > previous.atTarget
          || (atTarget == previous.atTarget && atSource == previous.atSource);
    }
  }

  private final NavigableMap<ByteString, Long> createRevisions =
      new TreeMap<>(ByteString.unsignedLexicographicalComparator());

  /// @param original the newest state of a key at the source; that of a deletion has no lease
  void note(KeyValue original) {
    if (original.getLease() == 0) {
      createRevisions.remove(original.getKey());
    } else {
      createRevisions.put(original.getKey(), original.getCreateRevision());
    }
  }

  /// The keys that the target must create again, oldest first: all from the first misplaced one on.
  List<Position> misplacedAt(ClusterClient target) {
    if (createRevisions.size() < 2) {
      return List.of();
    }
    List<Position> all = new ArrayList<>();
    var end = createRevisions.lastKey().concat(KeyRange.ZERO_BYTE);
    var copies = new PageReader(target, true).scan(createRevisions.firstKey(), end);
    while (copies.hasNext()) {
      var copy = copies.next();
      var original = createRevisions.floorEntry(copy.getKey());
      if (original != null && original.getKey().equals(copy.getKey())) {
        all.add(new Position(original.getKey(), original.getValue(), copy.getCreateRevision()));
      }
    }
    all.sort(Comparator.comparingLong(Position::atSource));
    for (int i = 1; i < all.size(); i++) {
      if (!all.get(i).follows(all.get(i - 1))) {
        return all.subList(i, all.size());
      }
    }
    return List.of();
  }
}
