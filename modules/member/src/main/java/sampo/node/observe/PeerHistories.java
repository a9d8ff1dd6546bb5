package sampo.node.observe;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.api.dashboard.Reports;
import sampo.monitoring.insight.HistoryCopy;
import sampo.monitoring.insight.RecentMetrics;

/// Copies the histories of the other members, so that the web page has the last hour of a member
/// that is down or has restarted.
///
/// Each [#step] reads the response to the previous question and asks again, so nothing waits for
/// another member and no response is parsed on an actor's thread. The JSON is read and written
/// without reflection, whose classes a member that nobody looks at does not need. Thread-safe.
final class PeerHistories {

  /// The name of the report with the latest points of a history.
  static final String RECENT = "recent";

  /// More than one, so that a lost response leaves no gap.
  static final int RECENT_POINTS = 4;

  /// Sampo 0.1.0 logs each question and never responds. After this many questions, a member that
  /// has never responded is asked only every [#RARELY] steps.
  private static final int FIRST_QUESTIONS = 3;

  private static final int RARELY = 60;

  private static final Logger LOGGER = LoggerFactory.getLogger(PeerHistories.class);

  private final Reports.Others others;
  private final LongPredicate isConnected;
  private final Map<Long, Peer> peers = new HashMap<>();

  private static final class Peer {
    final HistoryCopy copy = new HistoryCopy();
    CompletableFuture<ByteString> response = new CompletableFuture<>();
    boolean hasResponded;
    int steps;
  }

  /// @param isConnected whether this member hears the one with an id
  PeerHistories(Reports.Others others, LongPredicate isConnected) {
    this.others = others;
    this.isConnected = isConnected;
  }

  /// To be called for each point of the history.
  ///
  /// @param ids the other members
  synchronized void step(Set<Long> ids) {
    peers.keySet().retainAll(ids);
    for (long id : ids) {
      var peer = peers.computeIfAbsent(id, _ -> new Peer());
      read(id, peer);
      peer.response.cancel(false);
      if (!isConnected.test(id)) {
        peer.steps = 0;
      } else if (peer.hasResponded || ++peer.steps <= FIRST_QUESTIONS || peer.steps % RARELY == 0) {
        peer.response = others.ask(id, RECENT).toCompletableFuture();
      }
    }
  }

  private void read(long id, Peer peer) {
    var response = peer.response;
    if (response.state() != Future.State.SUCCESS) {
      return;
    }
    peer.response = new CompletableFuture<>();
    peer.hasResponded = true;
    var json = response.join();
    try {
      if (!json.isEmpty()) {
        peer.copy.add(hour(JsonParser.parseString(json.toStringUtf8()).getAsJsonObject()));
      }
    } catch (RuntimeException unreadable) {
      LOGGER.debug("the history of member {} is unreadable", Long.toHexString(id), unreadable);
    }
  }

  /// The report `copies`: the runs of each copy, by the id of its member.
  synchronized JsonObject json() {
    var all = new JsonObject();
    peers.forEach((id, peer) -> {
      read(id, peer);
      var runs = new JsonArray();
      peer.copy.runs().forEach(run -> runs.add(json(run)));
      all.add(Long.toHexString(id), runs);
    });
    return all;
  }

  static JsonObject json(RecentMetrics.Hour hour) {
    var series = new JsonObject();
    hour.series()
        .forEach((name, values) -> {
          var array = new JsonArray(values.length);
          Arrays.stream(values).forEach(array::add);
          series.add(name, array);
        });
    var json = new JsonObject();
    json.addProperty("stepSeconds", hour.stepSeconds());
    json.addProperty("from", hour.from());
    json.add("series", series);
    return json;
  }

  private static RecentMetrics.Hour hour(JsonObject json) {
    var series = new LinkedHashMap<String, double[]>();
    for (var one : json.getAsJsonObject("series").entrySet()) {
      var values = one.getValue().getAsJsonArray().asList().stream();
      series.put(one.getKey(), values.mapToDouble(value -> value.getAsDouble()).toArray());
    }
    return new RecentMetrics.Hour(
        json.get("stepSeconds").getAsLong(), json.get("from").getAsLong(), series);
  }
}
