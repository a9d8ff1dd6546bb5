package sampo.api.dashboard;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import sampo.api.http.Request;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.mvccpb.KeyValue;
import sampo.service.request.Caller;
import sampo.state.mvcc.View;

/// Lists keys, one page at a time, for the tree and the search of the page. No request reads more
/// than some thousand keys, however many there are.
final class KeyPages {

  private static final int PAGE = 100;

  /// The keys that one request of a search looks at, and those whose values it reads.
  private static final int SCANNED = 20_000;

  private static final int SCANNED_VALUES = 1000;

  /// The keys that a search reads in one step.
  private static final int STEP = 500;

  /// Larger values are not searched.
  private static final long SEARCHED_BYTES = 64 << 10;

  private final StoreReads store;

  KeyPages(StoreReads store) {
    this.store = store;
  }

  /// The keys of a request: those that have a prefix, and are from `after` on and before `end`. The
  /// permission is checked for these keys, so no part of a response may depend on another key.
  ///
  /// @param end as `range_end` of etcd's API
  private record Place(ByteString prefix, ByteString from, ByteString end) {

    static Place of(Request request) {
      var after = Bytes64.of(request, "after");
      var end = Bytes64.of(request, "end");
      return new Place(
              ByteString.EMPTY,
              after.isEmpty() ? KeyRange.ZERO_BYTE : after,
              end.isEmpty() ? KeyRange.ZERO_BYTE : end)
          .below(Bytes64.of(request, "prefix"));
    }

    /// The part of these keys that has a prefix.
    Place below(ByteString branch) {
      var last = KeyRange.endOfPrefix(branch);
      boolean endsEarlier =
          end.equals(KeyRange.ZERO_BYTE)
              || (!last.equals(KeyRange.ZERO_BYTE) && KeyRange.isLess(last, end));
      return new Place(
          branch, KeyRange.isLess(from, branch) ? branch : from, endsEarlier ? last : end);
    }

    KeyRange range() {
      return KeyRange.of(from, end);
    }
  }

  private static @Nullable KeyValue first(View view, ByteString from, ByteString end) {
    if (KeyRange.of(from, end).isEmpty()) {
      return null;
    }
    var found = view.range(keys(from, end, 1));
    return found.getKvsCount() == 0 ? null : found.getKvs(0);
  }

  private static RangeRequest keys(ByteString from, ByteString end, int limit) {
    return RangeRequest.newBuilder()
        .setKey(from)
        .setRangeEnd(end)
        .setLimit(limit)
        .setKeysOnly(true)
        .build();
  }

  /// The branches and keys below a prefix. A branch is all keys that are equal up to the next
  /// separator. Its count and size come from the index, without reading its keys.
  CompletionStage<JsonObject> tree(Request request, Caller caller) {
    var place = Place.of(request);
    var separator = Bytes64.of(request, "separator");
    return store.read(
        place.from, place.end, caller, (view, page) -> tree(view, place, separator, page));
  }

  private static int tree(View view, Place place, ByteString separator, JsonObject page) {
    var entries = new JsonArray();
    var next = place.from;
    var found = first(view, next, place.end);
    while (found != null && entries.size() < PAGE) {
      var key = found.getKey();
      int end = separator.isEmpty() ? -1 : indexOf(key, separator, place.prefix.size());
      if (end < 0) {
        entries.add(key(view, found));
        next = key.concat(KeyRange.ZERO_BYTE);
      } else {
        var branch = key.substring(0, end + separator.size());
        entries.add(branch(view, place.below(branch)));
        next = KeyRange.endOfPrefix(branch);
      }
      found = next.equals(KeyRange.ZERO_BYTE) ? null : first(view, next, place.end);
    }
    page.addProperty("revision", view.revision());
    page.addProperty("keys", count(view, place.range()));
    page.add("entries", entries);
    page.addProperty("next", found == null ? null : Bytes64.of(next));
    return entries.size();
  }

  private static JsonObject key(View view, KeyValue found) {
    var entry = new JsonObject();
    entry.addProperty("key", Bytes64.of(found.getKey()));
    entry.addProperty("bytes", view.bytes(new KeyRange.OneKey(found.getKey())));
    entry.addProperty("revision", found.getModRevision());
    entry.addProperty("version", found.getVersion());
    entry.addProperty("lease", Long.toHexString(found.getLease()));
    return entry;
  }

  private static JsonObject branch(View view, Place branch) {
    var keys = branch.range();
    var entry = new JsonObject();
    entry.addProperty("key", Bytes64.of(branch.prefix));
    entry.addProperty("branch", true);
    entry.addProperty("keys", count(view, keys));
    entry.addProperty("bytes", view.bytes(keys));
    return entry;
  }

  private static long count(View view, KeyRange keys) {
    var span = keys.toSpan();
    var end = span.to() == null ? KeyRange.ZERO_BYTE : span.to();
    return view.range(
            RangeRequest.newBuilder()
                .setKey(span.from())
                .setRangeEnd(end)
                .setCountOnly(true)
                .build())
        .getCount();
  }

  private static int indexOf(ByteString key, ByteString separator, int from) {
    for (int i = from; i + separator.size() <= key.size(); i++) {
      if (key.substring(i, i + separator.size()).equals(separator)) {
        return i;
      }
    }
    return -1;
  }

  /// The deleted keys below a prefix.
  CompletionStage<JsonObject> deleted(Request request, Caller caller) {
    var place = Place.of(request);
    return store.read(
        place.from,
        place.end,
        caller,
        (view, page) -> Deletions.list(view, place.range(), store.facts(caller), page));
  }

  /// The keys with a text in them, or in their values. The answer has the place where to continue,
  /// also if nothing was found yet. The keys with the prefix `skip` are not scanned: the page has
  /// them from the index, by a [#tree] without a separator.
  CompletionStage<JsonObject> search(Request request, Caller caller) {
    var place = Place.of(request);
    var text = request.first("text").toLowerCase(Locale.ROOT);
    boolean values = request.first("values").equals("true");
    var skip = Bytes64.of(request, "skip");
    return store.read(
        place.from,
        place.end,
        caller,
        (view, page) -> search(view, place, skip, text, values, page));
  }

  private static int search(
      View view, Place place, ByteString skip, String text, boolean values, JsonObject page) {
    var entries = new JsonArray();
    var next = place.from;
    int scanned = 0;
    boolean more = true;
    while (more && entries.size() < PAGE && scanned < (values ? SCANNED_VALUES : SCANNED)) {
      var step = view.range(keys(next, place.end, STEP));
      more = step.getMore();
      for (var found : step.getKvsList()) {
        if (!skip.isEmpty() && found.getKey().startsWith(skip)) {
          next = KeyRange.endOfPrefix(skip);
          more = !next.equals(KeyRange.ZERO_BYTE);
          break;
        }
        scanned++;
        next = found.getKey().concat(KeyRange.ZERO_BYTE);
        if (contains(found.getKey(), text) || (values && hasValueWith(view, found, text))) {
          entries.add(key(view, found));
        }
      }
      more = more && !KeyRange.of(next, place.end).isEmpty();
    }
    page.addProperty("scanned", scanned);
    page.add("entries", entries);
    page.addProperty("next", more ? Bytes64.of(next) : null);
    return entries.size();
  }

  private static boolean hasValueWith(View view, KeyValue found, String text) {
    var key = found.getKey();
    if (view.bytes(new KeyRange.OneKey(key)) > SEARCHED_BYTES) {
      return false;
    }
    var one = view.range(RangeRequest.newBuilder().setKey(key).build());
    return one.getKvsCount() > 0 && contains(one.getKvs(0).getValue(), text);
  }

  private static boolean contains(ByteString bytes, String text) {
    return bytes.toStringUtf8().toLowerCase(Locale.ROOT).contains(text);
  }
}
