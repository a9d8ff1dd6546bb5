package sampo.api.dashboard;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import sampo.etcd.KeyRange;
import sampo.state.watch.Hub;

/// The watchers of a member that are farthest behind.
public final class WatcherList {

  private static final int SHOWN = 100;

  private WatcherList() {}

  /// The report `watchers`.
  public static JsonObject of(Hub hub) {
    var list = new JsonArray();
    hub.farthestBehind(SHOWN).forEach(watched -> list.add(json(watched)));
    var json = new JsonObject();
    json.addProperty("streams", hub.streams());
    json.addProperty("watchers", hub.watchers());
    json.add("list", list);
    return json;
  }

  private static JsonObject json(Hub.Watched watched) {
    var json = json(watched.keys());
    json.addProperty("client", watched.client());
    json.addProperty("user", watched.user());
    json.addProperty("behind", watched.behind());
    return json;
  }

  /// A range of keys, as the page describes it.
  static JsonObject json(KeyRange keys) {
    var json = new JsonObject();
    switch (keys) {
      case KeyRange.OneKey(var key) -> json.addProperty("key", Bytes64.of(key));
      case KeyRange.Span(var from, var to) -> {
        var end = to == null ? KeyRange.ZERO_BYTE : to;
        json.addProperty("key", Bytes64.of(from));
        json.addProperty("end", Bytes64.of(end));
        json.addProperty("all", to == null && from.equals(KeyRange.ZERO_BYTE));
        json.addProperty("prefix", isPrefix(from, end));
      }
    }
    return json;
  }

  private static boolean isPrefix(ByteString from, ByteString end) {
    return !end.equals(KeyRange.ZERO_BYTE) && KeyRange.endOfPrefix(from).equals(end);
  }
}
