package sampo.node.tasks;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.AuthRoleAddRequest;
import sampo.etcd.etcdserverpb.AuthRoleDeleteRequest;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseRevokeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.mvccpb.KeyValue;
import sampo.raft.proposal.wire.Proposal;

/// A committed log, and a model of the state after each entry that shares no code with the store.
final class ArchivedLog {

  /// An entry and the state after it.
  ///
  /// @param proposal empty for the first entry of a leader
  record Entry(
      Proposal proposal,
      long millis,
      long revision,
      long compacted,
      List<KeyValue> keys,
      Set<Long> leases,
      Set<String> roles) {}

  private final List<Entry> entries = new ArrayList<>();
  private final Map<String, KeyValue> keys = new TreeMap<>();
  private final Set<Long> leases = new TreeSet<>();
  private final Set<String> roles = new TreeSet<>();
  private long revision = 1;
  private long compacted = -1;

  /// The time of the next entry.
  long millis;

  ArchivedLog() {
    elect();
  }

  List<Entry> entries() {
    return entries;
  }

  long revision() {
    return revision;
  }

  /// The last entry up to a time.
  Entry at(long time) {
    return entries.reversed().stream().filter(e -> e.millis <= time).findFirst().orElseThrow();
  }

  private void append(Proposal.Builder proposal) {
    var values = List.copyOf(keys.values());
    var stamped = proposal.setId(entries.size() + 1L).setAppendTime(millis).build();
    entries.add(
        new Entry(
            stamped, millis, revision, compacted, values, Set.copyOf(leases), Set.copyOf(roles)));
  }

  void elect() {
    append(Proposal.newBuilder());
  }

  void put(String key, String value) {
    revision++;
    append(Proposal.newBuilder().setPut(write(key, value, 0)));
  }

  private PutRequest write(String key, String value, long lease) {
    KeyValue old = keys.get(key);
    var next =
        KeyValue.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFromUtf8(value))
            .setLease(lease)
            .setModRevision(revision)
            .setCreateRevision(old == null ? revision : old.getCreateRevision())
            .setVersion(old == null ? 1 : old.getVersion() + 1)
            .build();
    keys.put(key, next);
    return PutRequest.newBuilder()
        .setKey(next.getKey())
        .setValue(next.getValue())
        .setLease(lease)
        .build();
  }

  void deletePrefix(String prefix) {
    revision += keys.keySet().removeIf(key -> key.startsWith(prefix)) ? 1 : 0;
    var from = ByteString.copyFromUtf8(prefix);
    var request =
        DeleteRangeRequest.newBuilder().setKey(from).setRangeEnd(KeyRange.endOfPrefix(from));
    append(Proposal.newBuilder().setDeleteRange(request));
  }

  void compact(long upTo) {
    if (upTo > Math.max(1, compacted)) {
      compacted = upTo;
      append(Proposal.newBuilder().setCompaction(CompactionRequest.newBuilder().setRevision(upTo)));
    }
  }

  void toggleRole(String role) {
    if (roles.remove(role)) {
      append(Proposal.newBuilder().setRoleDelete(AuthRoleDeleteRequest.newBuilder().setRole(role)));
    } else {
      roles.add(role);
      append(Proposal.newBuilder().setRoleAdd(AuthRoleAddRequest.newBuilder().setName(role)));
    }
  }

  void toggleLease(long id) {
    if (leases.remove(id)) {
      revision += keys.values().removeIf(each -> each.getLease() == id) ? 1 : 0;
      append(Proposal.newBuilder().setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(id)));
    } else {
      leases.add(id);
      append(
          Proposal.newBuilder()
              .setLeaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(900)));
    }
  }

  /// Appends any entry.
  void appendAny(SplittableRandom random) {
    switch (random.nextInt(20)) {
      case 0 -> deletePrefix("k" + random.nextInt(4));
      case 1 -> compact(revision - (random.nextBoolean() ? 0 : random.nextInt(30)));
      case 2, 3, 4 -> toggleLease(1 + random.nextInt(4));
      case 5, 6 -> toggleRole("r" + random.nextInt(3));
      default -> {
        revision++;
        var txn = TxnRequest.newBuilder();
        for (int key = random.nextInt(30); key < 40; key += 1 + random.nextInt(60)) {
          long lease = random.nextInt(8);
          String value = "v".repeat(random.nextInt(50)) + revision;
          var put = write("k" + key, value, leases.contains(lease) ? lease : 0);
          txn.addSuccess(RequestOp.newBuilder().setRequestPut(put));
        }
        append(Proposal.newBuilder().setTxn(txn));
      }
    }
  }
}
