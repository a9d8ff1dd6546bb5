package sampo.backup.undo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static sampo.backup.undo.Action.KEEP_CHANGED;
import static sampo.backup.undo.Action.KEEP_DELETED;
import static sampo.backup.undo.Action.REMOVE;
import static sampo.backup.undo.Action.RESTORE;
import static sampo.backup.undo.Action.REVERT;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;
import sampo.fixture.Defaults;
import sampo.raft.proposal.RequestChecks;
import sampo.state.mvcc.Batch;
import sampo.state.mvcc.Store;
import sampo.storage.MemoryBackend;

/// Undo on a real store, with other writers and faults exactly between its requests.
final class UndoTest {

  private static final KeyRange RANGE = KeyRange.of(bytes("k"), bytes("l"));
  private static final Undo.Options ALL = new Undo.Options(true, true, true);

  /// Ends the key of a lock that has the lease 1.
  private static final String LOCK = "/1";

  private Cluster cluster = new Cluster();

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static final class Cluster implements Keyspace {
    final Set<Long> leases = new HashSet<>(Set.of(1L, 2L));
    final Store store = Store.open(new MemoryBackend(), Defaults.storeLimits(), leases::contains);
    Consumer<TxnRequest> beforeTxn = _ -> {};
    boolean sendsTwice;

    synchronized <R> R write(Function<Batch, R> request) {
      var batch = store.begin();
      R response = request.apply(batch);
      batch.commit(store.appliedIndex() + 1, 1);
      return response;
    }

    void put(String key, String value, long lease) {
      var put = PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).setLease(lease);
      var _ = write(batch -> batch.put(put.build()));
    }

    long delete(String key, String end) {
      var delete = DeleteRangeRequest.newBuilder().setKey(bytes(key)).setRangeEnd(bytes(end));
      return write(batch -> batch.deleteRange(delete.build())).getDeleted();
    }

    Map<String, String> state() {
      var state = new TreeMap<String, String>();
      range(RangeRequest.newBuilder().setKey(bytes("a")).setRangeEnd(bytes("z")).build())
          .getKvsList()
          .forEach(each ->
              state.put(
                  each.getKey().toStringUtf8(),
                  each.getValue().toStringUtf8() + "@" + each.getLease()));
      return state;
    }

    @Override
    public RangeResponse range(RangeRequest request) {
      return store.view().range(request);
    }

    @Override
    public synchronized TxnResponse txn(TxnRequest request) {
      beforeTxn.accept(request);
      if (sendsTwice) {
        var _ = write(batch -> batch.txn(request));
      }
      return write(batch -> batch.txn(request));
    }

    @Override
    public synchronized boolean leaseExists(long id) {
      return leases.contains(id);
    }
  }

  private Tally undo(long revision, Undo.Options options) throws IOException {
    var done = new Tally();
    new Undo(cluster, RANGE, options, null)
        .apply(new StoredKeys(cluster, RANGE, revision), cluster.store.view().revision(), done);
    return done;
  }

  /// Writes 300 keys and deletes them.
  ///
  /// @return the revision before the deletion
  private long loseKeys(long lease) {
    IntStream.range(100, 400).forEach(i -> cluster.put("k" + i, "old", i == 250 ? lease : 0));
    var _ = cluster.delete("k", "l");
    return 301;
  }

  private void scramble(Random random) {
    for (int i = 0; i < 400; i++) {
      String key = "jkkkkl".charAt(random.nextInt(6)) + Integer.toString(random.nextInt(150));
      if (random.nextInt(4) == 0) {
        var _ = cluster.delete(key, random.nextInt(4) == 0 ? key + "0" : "");
      } else if (random.nextInt(8) == 0) {
        cluster.put(key + LOCK, "v" + random.nextInt(3), 1);
      } else {
        cluster.put(key, "v" + random.nextInt(3), random.nextInt(3));
      }
    }
  }

  @Test
  void resultIsThatOfTheModelAndNoConcurrentWriteIsLost() throws IOException {
    long conflicts = 0;
    for (int seed = 0; seed < 100; seed++) {
      var random = new Random(seed);
      cluster = new Cluster();
      scramble(random);
      long revision = cluster.store.view().revision();
      var past = cluster.state();
      scramble(random);
      cluster.leases.remove(2L);
      var options =
          new Undo.Options(random.nextBoolean(), random.nextBoolean(), random.nextBoolean());
      var expected = model(past, cluster.state(), options);
      var now = new TreeMap<>(cluster.state());
      cluster.beforeTxn =
          _ -> {
            String key = "k" + random.nextInt(150);
            if (random.nextBoolean()) {
              cluster.put(key, "concurrent", 0);
              expected.put(key, "concurrent@0");
              now.remove(key);
            } else if (now.containsKey(key) && cluster.delete(key, "") > 0) {
              expected.remove(key);
            }
          };
      conflicts += undo(revision, options).count(Action.CONFLICT);
      assertThat(cluster.state()).as("seed %d", seed).isEqualTo(expected);
    }
    assertThat(conflicts).isGreaterThan(20);
  }

  private static Map<String, String> model(
      Map<String, String> past, Map<String, String> now, Undo.Options options) {
    var expected = new TreeMap<>(now);
    past.forEach((key, value) -> {
      if (mayWrite(key, options)
          && !value.endsWith("@2")
          && (options.revertChanged() || !now.containsKey(key))) {
        expected.put(key, value);
      }
    });
    expected
        .keySet()
        .removeIf(key -> options.removeNewer() && mayWrite(key, options) && !past.containsKey(key));
    return expected;
  }

  private static boolean mayWrite(String key, Undo.Options options) {
    return key.startsWith("k") && (options.includeLocks() || !key.endsWith(LOCK));
  }

  /// Each revision is a transaction that puts and deletes a few of 12 keys.
  @Test
  void takingBackRevisionsTouchesOnlyKeysThatNobodyHasWrittenSince() throws IOException {
    var seen = new Tally();
    for (int seed = 0; seed < 300; seed++) {
      var random = new Random(seed);
      cluster = new Cluster();
      var states = new ArrayList<>(List.of(cluster.state(), cluster.state()));
      var events = new ArrayList<Event>();
      while (states.size() < 20) {
        events.addAll(transaction(random));
        states.add(cluster.state());
      }
      int first = 2 + random.nextInt(16);
      var only = new Revisions(first, first + random.nextInt(2));
      var options = new Undo.Options(random.nextBoolean(), false, random.nextBoolean());
      var written = new WrittenKeys(only);
      var lastWrite = new HashMap<String, Long>();
      var expected = new TreeMap<>(cluster.state());
      events.forEach(e -> lastWrite.put(e.getKv().getKey().toStringUtf8(), revision(e)));
      events.stream().filter(event -> revision(event) >= first).forEach(written);
      for (Event event : events) {
        String key = event.getKv().getKey().toStringUtf8();
        if (first <= revision(event) && revision(event) <= only.last() && mayWrite(key, options)) {
          if (lastWrite.getOrDefault(key, 0L) <= only.last()
              || (options.revertChanged() && states.getLast().containsKey(key))) {
            expected.compute(key, (_, _) -> states.get(first - 1).get(key));
          }
        }
      }
      KeyRange range = Objects.requireNonNull(written.range());
      new Undo(cluster, range, options, written::of)
          .apply(new StoredKeys(cluster, range, only.before()), states.size() - 1, seen);
      assertThat(cluster.state()).as("seed %d", seed).isEqualTo(expected);
    }
    assertThat(List.of(RESTORE, REVERT, REMOVE, KEEP_CHANGED, KEEP_DELETED, Action.LOCK))
        .allMatch(action -> seen.count(action) > 10);
  }

  private static long revision(Event event) {
    return event.getKv().getModRevision();
  }

  /// Writes one revision, and returns its events without their types and values.
  private List<Event> transaction(Random random) {
    var txn = TxnRequest.newBuilder();
    var events = new ArrayList<Event>();
    long revision = cluster.store.view().revision() + 1;
    for (int i : random.ints(0, 12).distinct().limit(3).toArray()) {
      String key = "k" + i + (i < 3 ? LOCK : "");
      var operation = txn.addSuccessBuilder();
      if (cluster.state().containsKey(key) && random.nextInt(3) > 0) {
        operation.getRequestDeleteRangeBuilder().setKey(bytes(key));
      } else {
        var put = operation.getRequestPutBuilder().setKey(bytes(key));
        put.setValue(bytes("v" + revision)).setLease(i < 5 ? 1 : 0);
      }
      var changed = KeyValue.newBuilder().setKey(bytes(key)).setModRevision(revision);
      events.add(Event.newBuilder().setKv(changed).build());
    }
    var _ = cluster.txn(txn.build());
    return events;
  }

  @Test
  void deniedKeyIsSkippedAlone() throws IOException {
    long revision = loseKeys(1);
    cluster.beforeTxn =
        txn -> {
          if (txn.getSuccessList().stream().anyMatch(op -> op.getRequestPut().getLease() == 1)) {
            throw EtcdError.PERMISSION_DENIED.exception();
          }
        };
    assertThat(undo(revision, ALL).keys(Action.DENIED)).containsExactly(bytes("k250"));
    assertThat(cluster.state()).hasSize(299);
  }

  @Test
  void manyOtherKeysDoNotHideOneWithALease() throws IOException {
    assertThat(undo(loseKeys(1), ALL).leased(RESTORE).first())
        .extracting(Tally.Sample::key)
        .containsExactly(bytes("k250"));
  }

  @Test
  void undoCanBeUndone() throws IOException {
    var random = new Random(1);
    scramble(random);
    long revision = cluster.store.view().revision();
    scramble(random);
    var before = cluster.state();
    long planned = cluster.store.view().revision();
    assertThat(undo(revision, ALL).writes()).isGreaterThan(50);
    var _ = undo(planned, ALL);
    assertThat(cluster.state()).isEqualTo(before);
  }

  @Test
  void secondRunContinuesAfterFailureAndThirdWritesNothing() throws IOException {
    long revision = loseKeys(0);
    cluster.beforeTxn =
        _ -> {
          if (cluster.state().size() >= 100) {
            throw EtcdError.NO_SPACE.exception();
          }
        };
    assertThatThrownBy(() -> undo(revision, ALL)).isInstanceOf(EtcdException.class);
    cluster.beforeTxn = _ -> {};
    assertThat(undo(revision, ALL).writes()).isEqualTo(200);
    assertThat(undo(revision, ALL).writes()).isZero();
    assertThat(cluster.state()).hasSize(300);
  }

  @Test
  void transactionThatIsSentTwiceWritesOnceAndIsNoConflict() throws IOException {
    long revision = loseKeys(0);
    cluster.sendsTwice = true;
    assertThat(undo(revision, ALL).count(Action.RESTORE)).isEqualTo(300);
    assertThat(cluster.store.view().revision()).isEqualTo(revision + 1 + 6);
  }

  @Test
  void leaseThatEndsAfterThePlanSkipsOnlyItsKey() throws IOException {
    long revision = loseKeys(1);
    cluster.beforeTxn =
        txn -> {
          if (txn.getSuccessList().stream().anyMatch(op -> op.getRequestPut().getLease() == 1)) {
            cluster.leases.clear();
          }
        };
    assertThat(undo(revision, ALL).keys(Action.LEASE_ENDED)).containsExactly(bytes("k250"));
    assertThat(cluster.state()).hasSize(299);
  }

  @Test
  void transactionsShrinkToTheLimitsOfTheCluster() throws IOException {
    cluster.put("k", "x".repeat(2000), 0);
    long revision = loseKeys(0) + 1;
    cluster.beforeTxn =
        txn -> {
          RequestChecks.check(txn, 4);
          if (txn.getSerializedSize() > 2000) {
            throw EtcdError.REQUEST_TOO_LARGE.exception();
          }
        };
    assertThat(undo(revision, ALL).keys(Action.TOO_LARGE)).containsExactly(bytes("k"));
    assertThat(cluster.state()).hasSize(300);
  }
}
