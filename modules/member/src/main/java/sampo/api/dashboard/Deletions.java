package sampo.api.dashboard;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import sampo.etcd.KeyRange;
import sampo.state.mvcc.View;

/// The keys of a range that are gone but not compacted, grouped by the revision that deleted them.
/// One instance serves one request, and reads only the index.
final class Deletions {

  private static final int SHOWN_DELETIONS = 100;
  private static final int SHOWN_KEYS = 20;

  /// The keys with more than one revision that one request looks at.
  private static final int SCANNED = 200_000;

  private final View view;
  private final TreeMap<Long, Deletion> newest = new TreeMap<>();
  private boolean hasOlder;
  private int scanned;
  private @Nullable ByteString next;

  /// The keys of one revision, which arrive in key order.
  private static final class Deletion {
    final List<ByteString> first = new ArrayList<>();
    ByteString last = ByteString.EMPTY;
    long count;

    void add(ByteString key) {
      if (count++ < SHOWN_KEYS) {
        first.add(key);
      }
      last = key;
    }

    JsonObject json() {
      var keys = new JsonArray();
      first.forEach(key -> keys.add(Bytes64.of(key)));
      int common = 0;
      var lowest = first.getFirst();
      while (common < lowest.size() && lowest.byteAt(common) == last.byteAt(common)) {
        common++;
      }
      var json = new JsonObject();
      json.addProperty("count", count);
      json.addProperty("prefix", Bytes64.of(lowest.substring(0, common)));
      json.add("keys", keys);
      return json;
    }
  }

  private Deletions(View view) {
    this.view = view;
  }

  /// Fills a response with the newest deletions, and returns their number.
  static int list(View view, KeyRange keys, RevisionFacts facts, JsonObject page) {
    var found = new Deletions(view);
    view.keysWithHistory(keys, found::visit);
    var deletions = new JsonArray();
    found
        .newest
        .reversed()
        .forEach((revision, one) -> deletions.add(facts.add(view, revision, one.json())));
    page.add("deletions", deletions);
    page.addProperty("older", found.hasOlder);
    page.addProperty("next", found.next == null ? null : Bytes64.of(found.next));
    page.addProperty("compacted", view.compactRevision());
    return deletions.size();
  }

  private boolean visit(ByteString key, View.Written last) {
    if (++scanned > SCANNED) {
      next = key;
      return false;
    }
    if (last.version() == 0 && last.revision() > view.compactRevision()) {
      newest.computeIfAbsent(last.revision(), _ -> new Deletion()).add(key);
      // A dropped revision is older than all that stay, so none of those loses a key.
      if (newest.size() > SHOWN_DELETIONS) {
        newest.pollFirstEntry();
        hasOlder = true;
      }
    }
    return true;
  }
}
