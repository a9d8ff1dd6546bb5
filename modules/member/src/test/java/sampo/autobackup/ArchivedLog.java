package sampo.autobackup;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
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
import sampo.fixture.Defaults;
import sampo.raft.proposal.wire.MemberChange;
import sampo.raft.proposal.wire.Proposal;
import sampo.raft.proposal.wire.PublishMember;
import sampo.state.lease.Lease;
import sampo.state.lease.LeaseTable;
import sampo.state.mvcc.Store;
import sampo.storage.Backend;
import sampo.storage.MemoryBackend;

/// A committed log, and a model of the state after each entry that shares no code with the store.
final class ArchivedLog {

  /// An entry and the state after it.
  ///
  /// @param proposal empty for the first entry of a leader
  record Entry(
      Proposal proposal,
      long term,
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

  /// The clock of the next entry: see [sampo.history.ClockReading].
  int clock;

  long stepped;

  /// The entries up to this index are applied by a release that records no lineage.
  long unrecorded;

  /// Writes the rows with which the store of each member begins.
  Consumer<Backend> restored = _ -> {};

  /// Stands for the random number of a process.
  private final long life;

  private long term;

  ArchivedLog() {
    this(1);
  }

  ArchivedLog(long life) {
    this.life = life;
    elect();
  }

  /// The log of a copy of the data directories, which were copied after some entries.
  ArchivedLog copy(int size, long newLife) {
    var copy = new ArchivedLog(newLife);
    copy.entries.clear();
    copy.entries.addAll(entries.subList(0, size));
    copy.continueAfter(copy.entries.getLast());
    copy.restored = restored;
    copy.unrecorded = Math.min(unrecorded, size);
    return copy;
  }

  /// The log of a cluster that is restored from a state, without skipping revisions.
  static ArchivedLog restoredFrom(Entry state, MemoryBackend rows, long life) {
    var log = new ArchivedLog(life);
    log.entries.clear();
    log.continueAfter(state);
    log.restored =
        into ->
            rows.scan(
                new byte[0],
                (key, value) -> {
                  into.write(sink -> sink.put(key, value), true);
                  return true;
                });
    // Changes of tables between two revisions may not have been saved.
    var store = Store.open(rows, Defaults.storeLimits());
    log.leases.clear();
    store
        .rows(LeaseTable.TABLE)
        .forEach(row -> log.leases.add(Lease.of(row.key(), row.value()).id()));
    log.roles.clear();
    store.rows("authRoles").forEach(row -> log.roles.add(row.key().toStringUtf8()));
    log.elect();
    return log;
  }

  private void continueAfter(Entry last) {
    last.keys.forEach(each -> keys.put(each.getKey().toStringUtf8(), each));
    leases.addAll(last.leases);
    roles.addAll(last.roles);
    revision = last.revision;
    compacted = last.compacted;
    term = last.term;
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
    proposal.setAppendClock(clock).setAppendStepped(stepped);
    var stamped =
        proposal.setId(entries.size() + 1L).setProposerLife(life).setAppendTime(millis).build();
    entries.add(
        new Entry(
            stamped,
            term,
            millis,
            revision,
            compacted,
            values,
            Set.copyOf(leases),
            Set.copyOf(roles)));
  }

  void elect() {
    term++;
    append(Proposal.newBuilder());
  }

  void publish() {
    append(Proposal.newBuilder().setPublishMember(PublishMember.newBuilder().setMemberId(1)));
  }

  void force() {
    var change = MemberChange.newBuilder().setKind(MemberChange.Kind.FORCE);
    append(Proposal.newBuilder().setMemberChange(change));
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
          String value = "v".repeat(random.nextInt(50)) + revision + " of " + life;
          var put = write("k" + key, value, leases.contains(lease) ? lease : 0);
          txn.addSuccess(RequestOp.newBuilder().setRequestPut(put));
        }
        append(Proposal.newBuilder().setTxn(txn));
      }
    }
  }
}
