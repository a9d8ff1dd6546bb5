package sampo.state.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.fixture.Defaults;
import sampo.state.mvcc.index.KeyRevision;
import sampo.storage.BackendException;
import sampo.storage.MemoryBackend;

/// The store recovers after a crash of the machine, whichever unsynced writes are lost.
class RecoveryTest {

  private final MemoryBackend backend = new MemoryBackend();
  private Store store = Store.open(backend, Defaults.storeLimits());

  private void put(long index, String key, String value) {
    Batch batch = store.begin();
    batch.put(put(key, value));
    batch.commit(index, 1);
  }

  private static PutRequest put(String key, String value) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFromUtf8(value))
        .build();
  }

  private void reopen() {
    store = Store.open(backend, Defaults.storeLimits());
  }

  @Test
  void theAppliedIndexMatchesTheRecoveredData() {
    for (int i = 1; i <= 10; i++) {
      put(i, "a", "x");
    }
    backend.crash(6);
    reopen();
    assertThat(store.appliedIndex()).isEqualTo(6);
    assertThat(store.appliedTerm()).isEqualTo(1);
    assertThat(store.view().revision()).isEqualTo(7);
  }

  @Test
  void syncedBatchesSurvive() {
    put(1, "a", "x");
    store.sync();
    put(2, "a", "y");
    backend.crash(0);
    reopen();
    assertThat(store.appliedIndex()).isEqualTo(1);
  }

  @Test
  void batchesThatChangeATableAreSynced() {
    Batch batch = store.begin();
    batch.putRow("leases", ByteString.copyFromUtf8("1"), ByteString.EMPTY);
    batch.commit(1, 1);
    backend.crash(0);
    reopen();
    assertThat(store.appliedIndex()).isEqualTo(1);
    assertThat(store.rows("leases")).hasSize(1);
  }

  @Test
  void aGapInUnsyncedWritesRollsBackToTheLastSync() {
    put(1, "a", "1");
    store.sync();
    put(2, "a", "2");
    put(3, "b", "3");
    put(4, "a", "4");
    backend.crash(write -> write != 1);
    reopen();
    assertThat(store.appliedIndex()).isEqualTo(1);
    assertThat(store.view().revision()).isEqualTo(2);
    put(2, "a", "2");
    reopen();
    assertThat(store.appliedIndex()).isEqualTo(2);
  }

  @Test
  void aMissingSyncedRowIsAnError() {
    put(1, "a", "1");
    put(2, "a", "2");
    store.sync();
    backend.write(sink -> sink.delete(RowKey.of(2)), true);
    assertThatThrownBy(this::reopen)
        .isInstanceOf(BackendException.class)
        .hasMessage("store damaged: revision 2 is missing");
  }

  @Test
  void aMissingRowOfATransactionIsAnError() {
    put(1, "b", "1");
    Batch both = store.begin();
    both.txn(
        TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestPut(put("a", "2")))
            .addSuccess(RequestOp.newBuilder().setRequestPut(put("b", "2")))
            .build());
    both.commit(2, 1);
    put(3, "b", "3");
    store.sync();
    backend.write(sink -> sink.delete(RowKey.of(new KeyRevision(1, 3, 2, 2, 0))), true);
    assertThatThrownBy(this::reopen)
        .isInstanceOf(BackendException.class)
        .hasMessage("store damaged: a revision between 2 and 4 is missing");
  }

  /// A crash can lose any of the unsynced batches. When the log is applied again from the recovered
  /// applied index on, the store must equal one that has not crashed.
  @Property(tries = 300)
  void replayAfterAnyLossGivesTheSameState(@ForAll long seed) {
    Random random = new Random(seed);
    MemoryBackend expectedRows = new MemoryBackend();
    MemoryBackend crashedRows = new MemoryBackend();
    Store expected = Store.open(expectedRows, Defaults.storeLimits());
    Store crashed = Store.open(crashedRows, Defaults.storeLimits());
    List<Entry> log = new ArrayList<>();
    for (int step = 0; step < 60; step++) {
      Entry entry = new Entry(random, log.size() + 1, expected.view().revision());
      log.add(entry);
      entry.applyTo(expected);
      entry.applyTo(crashed);
      if (random.nextInt(5) == 0) {
        crashed.compactSlice(1 + random.nextInt(4));
      }
      if (random.nextInt(10) == 0) {
        crashed.sync();
      }
      if (random.nextInt(10) == 0) {
        crashedRows.crash(_ -> random.nextBoolean());
        crashed = Store.open(crashedRows, Defaults.storeLimits());
        for (Entry again : log.subList((int) crashed.appliedIndex(), log.size())) {
          again.applyTo(crashed);
        }
      }
      same(expected, crashed);
    }
  }

  private static void same(Store expected, Store crashed) {
    assertThat(crashed.view().compactRevision()).isEqualTo(expected.view().compactRevision());
    assertThat(crashed.rows("table")).isEqualTo(expected.rows("table"));
    long first = Math.max(1, expected.view().compactRevision());
    for (long revision = first; revision <= expected.view().revision(); revision++) {
      assertThat(all(crashed, revision)).isEqualTo(all(expected, revision));
    }
  }

  private static RangeResponse all(Store store, long revision) {
    return store
        .view()
        .range(
            RangeRequest.newBuilder()
                .setRangeEnd(ByteString.copyFrom(new byte[1]))
                .setRevision(revision)
                .build());
  }

  /// A committed log entry, which can be applied to several stores.
  private record Entry(long index, int kind, String key, long compact) {
    Entry(Random random, long index, long revision) {
      this(
          index,
          random.nextInt(12),
          String.valueOf((char) ('a' + random.nextInt(4))),
          random.nextLong(revision) + 1);
    }

    void applyTo(Store store) {
      Batch batch = store.begin();
      if (kind == 0 && compact > store.view().compactRevision()) {
        batch.compact(CompactionRequest.newBuilder().setRevision(compact).build(), false);
      } else if (kind == 1) {
        batch.putRow("table", ByteString.copyFromUtf8(key), ByteString.copyFromUtf8("" + index));
      } else if (kind == 3 || kind == 4) {
        batch.deleteRange(
            DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
      } else if (kind > 4) {
        batch.put(put(key, "" + index));
      }
      batch.commit(index, 1);
    }
  }
}
