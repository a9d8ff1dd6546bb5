package sampo.state.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.fixture.Allocations;
import sampo.fixture.Defaults;
import sampo.memory.HeapNeed;
import sampo.memory.IndexTooLarge;
import sampo.state.mvcc.Batch;
import sampo.state.mvcc.Store;
import sampo.state.mvcc.StoreLimits;
import sampo.storage.MemoryBackend;

/// The memory of many leases and of their keys: at startup, on a leader, and at their end.
final class LeaseMemoryTest {

  private static final LeaseTimes TIMES = Defaults.leaseTimes(Duration.ofSeconds(1));

  private final MemoryBackend backend = new MemoryBackend();
  private final LeaseTable table = new LeaseTable(LeaseListener.NONE);
  private final Store store = Store.open(backend, Defaults.storeLimits(), table);

  private void apply(Consumer<Batch> change) {
    Batch batch = store.begin();
    change.accept(batch);
    batch.commit(store.appliedIndex() + 1, 1);
  }

  private static void put(Batch batch, String key, long lease) {
    batch.put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setLease(lease).build());
  }

  private void grant(long id, long ttl, int keys) {
    apply(batch -> {
      table.grant(batch, id, id, ttl);
      for (int key = 0; key < keys; key++) {
        put(batch, "/services/" + key + "/" + id, id);
      }
    });
  }

  private void fill(int leases, int keys) {
    for (int id = 1; id <= leases; id++) {
      grant(id, 1000 + id, keys);
    }
  }

  private LeaseTable reopen(long maxBytes) {
    var restored = new LeaseTable(LeaseListener.NONE);
    restored.restore(Store.open(backend, new StoreLimits(0, 0, maxBytes), restored));
    return restored;
  }

  private long counted() {
    return store.view().indexBytes() + table.memory();
  }

  @ParameterizedTest
  @CsvSource({"3000, 0", "3000, 1", "100, 100", "1, 10000"})
  void aStoreOpensWithWhatItCountedAndNamesThatIfItHasTooLittle(int leases, int keys) {
    fill(leases, keys);
    assertThat(reopen(counted()).memory()).isEqualTo(table.memory());
    // With the second limit, the index alone is too large.
    for (long limit : new long[] {store.view().retainedIndexBytes() + 50_000, 1000}) {
      assertThatThrownBy(() -> reopen(limit))
          .isInstanceOf(IndexTooLarge.class)
          .hasMessage(new HeapNeed(counted()).rejection());
    }
  }

  @Test
  void theStartupNeedsAReserveOnlyForTheEndOfTheLargestLease() {
    fill(100, 100);
    assertThat(reopen(counted() / 2).memory()).isEqualTo(table.memory());
    grant(101, 60, 20_000);
    assertThatThrownBy(() -> reopen(counted() / 2)).isInstanceOf(IndexTooLarge.class);
  }

  @Test
  void compactedRevisionsMakeRoomForLeases() {
    fill(100, 1);
    for (int i = 0; i < 5000; i++) {
      apply(batch -> put(batch, "counter", 0));
    }
    var all = CompactionRequest.newBuilder().setRevision(store.view().revision()).build();
    apply(batch -> batch.compact(all, false));
    assertThat(reopen(store.view().indexBytes() + 1000).memory()).isEqualTo(table.memory());
  }

  @Test
  void timersWithDifferentDeadlinesTakeLessThanTheirLeasesCount() {
    fill(3000, 0);
    Runnable lead = () -> new Deadlines(table, TIMES, LeaseListener.NONE, 0).advance(0);
    lead.run();
    assertThat(Allocations.of(lead)).isLessThan(table.memory() * 6 / 10);
  }

  @Test
  void leasesThatExpireTogetherEndWithABoundedNumberOfKeysAtATime() {
    grant(1, 1, 10_001);
    for (int id = 2; id <= 4; id++) {
      grant(id, 1, 4000);
    }
    var deadlines = new Deadlines(table, TIMES, LeaseListener.NONE, 0);
    for (int second = 1; second <= 3; second++) {
      deadlines.advance(Duration.ofSeconds(second).toNanos());
    }
    for (int expected : new int[] {1, 2, 1}) {
      var ended = deadlines.expire(_ -> false);
      assertThat(ended).hasSize(expected);
      assertThat(deadlines.hasDue()).isFalse();
      apply(batch -> table.expire(batch, ended));
      ended.forEach(lease -> deadlines.changed(lease.getId()));
    }
    assertThat(store.view().keys()).isZero();
    assertThat(table.memory()).isZero();
    assertThat(table.retainedMemory()).isLessThan(1000);
  }

  @Test
  void leasesWithNeighbouringOrExtremeIdsKeepTheirOwnKeys() {
    long[] ids = {-2, -1, 1, 255, 256, Long.MAX_VALUE, Long.MIN_VALUE};
    for (long id : ids) {
      grant(id, 60, 1100);
    }
    for (long id : ids) {
      Batch abandoned = store.begin();
      table.revoke(abandoned, id);
      abandoned.abandon();
      assertThat(table.keys(id).stream().map(ByteString::toStringUtf8).toList())
          .hasSize(1100)
          .isSorted()
          .allMatch(key -> key.endsWith("/" + id));
      long before = store.view().keys();
      apply(batch -> table.revoke(batch, id));
      assertThat(store.view().keys()).isEqualTo(before - 1100);
    }
  }
}
