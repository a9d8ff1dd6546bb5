package sampo.tools.copy;

import com.google.common.base.Splitter;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.mvccpb.KeyValue;

/// The leases and accounts that the import has written at the target. They have no revisions, so
/// only this record tells them from those of other clients.
///
/// They cannot be changed in a transaction either. So an entry is saved as *pending* before each
/// change, and after a crash both outcomes count as the import's.
///
/// The first entries are part of the [ImportMarker]. Every transaction rewrites that key, so each
/// further entry has a key of its own, with the marker's lease.
final class Ledger {

  static final ByteString PREFIX = ByteString.copyFromUtf8("sampo-import/ledger/");
  static final int MAX_INLINE = 64;

  private static final String LEASE = "l";
  private static final String ACCOUNT = "a";

  /// A lease that was copied.
  ///
  /// @param ttl the granted TTL at the source, in seconds
  /// @param granted the granted TTL at the target, which raises a TTL below its minimum
  /// @param deadline the earliest time of its expiry, in milliseconds of the epoch; 0 if pending
  record Lease(long ttl, long granted, long deadline) {

    /// Covers the difference between the clocks of two runs, and their rates.
    private static final long TOLERANCE_MILLIS = 1_000;

    Lease withDeadline(long millis) {
      return new Lease(ttl, granted, millis);
    }

    boolean mayHaveExpired() {
      return deadline - TOLERANCE_MILLIS <= System.currentTimeMillis();
    }
  }

  enum State {
    PENDING,
    COPIED
  }

  private final Map<Long, Lease> leases = new HashMap<>();
  private final Map<String, State> accounts = new HashMap<>();
  private final Map<String, String> inline = new LinkedHashMap<>();
  private final Set<String> separate = new HashSet<>();

  /// The separate entries to write; null for those to delete.
  private final Map<String, @Nullable String> unsaved = new LinkedHashMap<>();

  private boolean isMarkerUnsaved;
  private boolean isComplete;
  private long syncedRevision;

  static Ledger parse(JsonObject json) {
    var ledger = new Ledger();
    if (json.has("ledger")) {
      json.getAsJsonObject("ledger")
          .asMap()
          .forEach((name, value) -> ledger.inline.put(name, value.getAsString()));
      ledger.inline.forEach(ledger::decode);
      ledger.isComplete = json.get("complete").getAsBoolean();
      ledger.syncedRevision = json.get("synced").getAsLong();
    }
    return ledger;
  }

  /// Adds an entry that has its own key.
  void load(KeyValue entry) {
    String name = entry.getKey().substring(PREFIX.size()).toStringUtf8();
    try {
      decode(name, entry.getValue().toStringUtf8());
    } catch (IllegalArgumentException invalid) {
      throw CopyFailed.foreign(Names.key(entry.getKey()));
    }
    separate.add(name);
  }

  private void decode(String name, String value) {
    var fields = Splitter.on(',').splitToList(value);
    if (name.startsWith(ACCOUNT)) {
      accounts.put(name.substring(1), State.valueOf(value));
    } else if (name.startsWith(LEASE) && fields.size() == 3) {
      var numbers = fields.stream().map(Long::valueOf).toList();
      leases.put(
          Long.parseUnsignedLong(name.substring(1), 16),
          new Lease(numbers.get(0), numbers.get(1), numbers.get(2)));
    } else {
      throw new IllegalArgumentException(name);
    }
  }

  void addTo(JsonObject json) {
    var entries = new JsonObject();
    inline.forEach(entries::addProperty);
    json.add("ledger", entries);
    json.addProperty("complete", isComplete);
    json.addProperty("synced", syncedRevision);
  }

  Map<Long, Lease> leases() {
    return Collections.unmodifiableMap(leases);
  }

  /// @param lease null to remove the entry
  void setLease(long id, @Nullable Lease lease) {
    if (lease == null ? leases.remove(id) != null : !lease.equals(leases.put(id, lease))) {
      set(
          LEASE + Long.toHexString(id),
          lease == null ? null : lease.ttl() + "," + lease.granted() + "," + lease.deadline());
    }
  }

  /// By [AccountItem#id].
  Map<String, State> accounts() {
    return Collections.unmodifiableMap(accounts);
  }

  /// @param state null to remove the entry
  void setAccount(String id, @Nullable State state) {
    if (state == null ? accounts.remove(id) != null : state != accounts.put(id, state)) {
      set(ACCOUNT + id, state == null ? null : state.name());
    }
  }

  private void set(String name, @Nullable String value) {
    boolean isSeparate =
        separate.contains(name)
            || unsaved.containsKey(name)
            || (inline.size() >= MAX_INLINE && !inline.containsKey(name));
    if (!isSeparate) {
      inline.compute(name, (_, _) -> value);
      isMarkerUnsaved = true;
      return;
    }
    unsaved.put(name, value);
    if (value == null) {
      separate.remove(name);
    } else {
      separate.add(name);
    }
  }

  /// Whether everything that an import has written has an entry. Release 0.2.0 has made none.
  boolean isComplete() {
    return isComplete;
  }

  void setComplete() {
    isMarkerUnsaved |= !isComplete;
    isComplete = true;
  }

  /// A revision of the source whose keys the target has all had; 0 before the first full copy.
  long syncedRevision() {
    return syncedRevision;
  }

  void setSyncedRevision(long revision) {
    isMarkerUnsaved |= revision != syncedRevision;
    syncedRevision = revision;
  }

  boolean isUnsaved() {
    return isMarkerUnsaved || !unsaved.isEmpty();
  }

  /// The operations for the next transaction that writes the marker. They count as saved.
  List<RequestOp> takeUnsaved(int max, long lease) {
    isMarkerUnsaved = false;
    List<RequestOp> operations = new ArrayList<>();
    for (var all = unsaved.entrySet().iterator(); all.hasNext() && operations.size() < max; ) {
      var entry = all.next();
      var key = PREFIX.concat(ByteString.copyFromUtf8(entry.getKey()));
      String value = entry.getValue();
      var operation = RequestOp.newBuilder();
      if (value == null) {
        operation.setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key));
      } else {
        var put = PutRequest.newBuilder().setKey(key).setLease(lease);
        operation.setRequestPut(put.setValue(ByteString.copyFromUtf8(value)));
      }
      operations.add(operation.build());
      all.remove();
    }
    return operations;
  }
}
