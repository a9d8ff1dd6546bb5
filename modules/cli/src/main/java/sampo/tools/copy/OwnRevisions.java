package sampo.tools.copy;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// The revisions of the target in which no other client has put a key: all since the first import,
/// except the gaps. A key with such a mod revision was written by the import.
///
/// Neighbouring gaps become one if there are too many. Then the copy takes some of its own keys for
/// foreign ones, which it never deletes.
final class OwnRevisions {

  static final int MAX_GAPS = 200;

  private final long base;
  private final TreeMap<Long, Long> gaps = new TreeMap<>();
  private long last;

  /// @param base the revision of the target before the copy
  OwnRevisions(long base) {
    this.base = base;
    this.last = base;
  }

  static OwnRevisions parse(JsonObject json) {
    var own = new OwnRevisions(json.get("base").getAsLong());
    var gaps = json.getAsJsonArray("gaps");
    for (int i = 0; i + 1 < gaps.size(); i += 2) {
      own.gaps.put(gaps.get(i).getAsLong(), gaps.get(i + 1).getAsLong());
    }
    own.last = json.get("last").getAsLong();
    return own;
  }

  void addTo(JsonObject json) {
    json.addProperty("base", base);
    json.addProperty("last", last);
    var all = new JsonArray();
    gaps.forEach((from, to) -> {
      all.add(from);
      all.add(to);
    });
    json.add("gaps", all);
  }

  /// Adds a revision that is later than all before. Those in between are a gap.
  void add(long revision) {
    skipTo(revision - 1);
    last = revision;
  }

  /// Makes the revisions after the last one, up to this one, a gap.
  void skipTo(long revision) {
    if (revision <= last) {
      return;
    }
    var previous = gaps.lastEntry();
    boolean continues = previous != null && previous.getValue() == last;
    gaps.put(continues ? gaps.lastKey() : last + 1, revision);
    last = revision;
    if (gaps.size() > MAX_GAPS) {
      joinNearest();
    }
  }

  /// Joins the two gaps with the fewest own revisions between them.
  private void joinNearest() {
    long first = 0;
    long shortest = Long.MAX_VALUE;
    for (var gap = gaps.firstEntry(); gap != null; gap = gaps.higherEntry(gap.getKey())) {
      Long following = gaps.higherKey(gap.getKey());
      if (following != null && following - gap.getValue() < shortest) {
        first = gap.getKey();
        shortest = following - gap.getValue();
      }
    }
    long second = Objects.requireNonNull(gaps.higherKey(first));
    gaps.put(first, Objects.requireNonNull(gaps.remove(second)));
  }

  /// The last revision that is known to be the import's, or in a gap.
  long last() {
    return last;
  }

  boolean contains(long revision) {
    Map.Entry<Long, Long> gap = gaps.floorEntry(revision);
    return revision > base && revision <= last && (gap == null || gap.getValue() < revision);
  }
}
