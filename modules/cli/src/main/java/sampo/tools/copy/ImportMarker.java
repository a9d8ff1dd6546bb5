package sampo.tools.copy;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import sampo.etcd.mvccpb.KeyValue;

/// The key of the target that records what was copied into it. Every transaction of an import
/// changes it, if nobody else has done so. So two imports cannot write at the same time, and a
/// delayed request cannot overwrite a later one.
///
/// Release 0.2.0 reads and writes the same JSON, without the ledger.
///
/// @param cluster the id of the source, which other clusters with the same URLs may also have
/// @param from the endpoints of the source
/// @param own the revisions that the import has written
/// @param ledger the leases, users and roles that it has written
record ImportMarker(String cluster, List<String> from, OwnRevisions own, Ledger ledger) {

  static final ByteString KEY = ByteString.copyFromUtf8("sampo-import");

  /// The TTL of the marker's lease.
  static final Duration TTL = Duration.ofDays(7);

  /// The upper half of the ids of such leases, by which they are told from those of clients.
  private static final long LEASE_PREFIX = 0x73616d70;

  /// Whether a key belongs to a marker. It is neither copied nor compared.
  static boolean isReserved(ByteString key) {
    return key.equals(KEY) || key.startsWith(Ledger.PREFIX);
  }

  /// Whether a lease belongs to a marker. It is neither copied nor compared.
  static boolean isReserved(long lease) {
    return lease >>> 32 == LEASE_PREFIX;
  }

  static long newLeaseId() {
    return (LEASE_PREFIX << 32) | ThreadLocalRandom.current().nextLong(1L << 32);
  }

  /// @return null if another program has written the key
  static @Nullable ImportMarker parse(KeyValue marker) {
    try {
      var json = JsonParser.parseString(marker.getValue().toStringUtf8()).getAsJsonObject();
      return new ImportMarker(
          json.get("cluster").getAsString(),
          json.getAsJsonArray("from").asList().stream().map(JsonElement::getAsString).toList(),
          OwnRevisions.parse(json),
          Ledger.parse(json));
    } catch (JsonParseException
        | IllegalStateException
        | ClassCastException
        | NullPointerException
        | UnsupportedOperationException
        | IllegalArgumentException foreign) {
      return null;
    }
  }

  /// Whether this is the same source, possibly with other members.
  boolean isOf(String otherCluster, Collection<String> endpoints) {
    return cluster.equals(otherCluster) && !Collections.disjoint(from, endpoints);
  }

  /// @param write differs in all writes of all imports
  ByteString value(String write) {
    var json = new JsonObject();
    json.addProperty("cluster", cluster);
    var endpoints = new JsonArray();
    from.forEach(endpoints::add);
    json.add("from", endpoints);
    own.addTo(json);
    ledger.addTo(json);
    json.addProperty("write", write);
    return ByteString.copyFromUtf8(json.toString());
  }
}
