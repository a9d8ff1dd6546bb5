package sampo.state.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.fixture.Defaults;
import sampo.storage.MemoryBackend;

/// Unusual compactions, after which members with equal data must still report equal hashes. A
/// difference would raise the CORRUPT alarm.
final class HashAfterCompactionTest {

  private static final ByteString KEY = ByteString.copyFromUtf8("k");

  private final MemoryBackend rows = new MemoryBackend();
  private final Store store = Store.open(rows, Defaults.storeLimits());

  private static void apply(Store store, Consumer<Batch> proposal) {
    var batch = store.begin();
    proposal.accept(batch);
    batch.commit(store.appliedIndex() + 1, 1);
  }

  private static void put(Store store, String value) {
    var put = PutRequest.newBuilder().setKey(KEY).setValue(ByteString.copyFromUtf8(value));
    apply(store, batch -> batch.put(put.build()));
  }

  private static void compact(Store store, long revision) {
    apply(
        store, b -> b.compact(CompactionRequest.newBuilder().setRevision(revision).build(), false));
  }

  private KeyHash hashAfterRestart() {
    return Store.open(rows, Defaults.storeLimits()).view().hash(0);
  }

  @Test
  void aCompactionAtZeroSurvivesARestartAndZeroStillMeansTheNewestRevision() {
    compact(store, 0);
    put(store, "v");

    var hash = store.view().hash(0);
    assertThat(hash.revision()).isEqualTo(2);
    assertThat(hash.compactRevision()).isZero();
    assertThat(hashAfterRestart()).isEqualTo(hash);
  }

  @Test
  void theHashWithoutAnyKeyDoesNotDependOnTheProgressOfTheSweep() {
    for (int i = 0; i < 3; i++) {
      put(store, "v" + i);
      apply(store, batch -> batch.deleteRange(DeleteRangeRequest.newBuilder().setKey(KEY).build()));
    }
    compact(store, store.view().revision());

    var hash = store.view().hash(0);
    int slices = 0;
    while (store.compactSlice(1)) {
      slices++;
      assertThat(store.view().hash(0)).isEqualTo(hash);
    }
    assertThat(slices).isGreaterThan(1);
    assertThat(hashAfterRestart()).isEqualTo(hash);
  }

  @Test
  void theHashCoversTheValueAtTheCompactRevisionAlthoughItWasReplacedLater() {
    var other = Store.open(new MemoryBackend(), Defaults.storeLimits());
    put(store, "one");
    put(other, "two");
    for (var each : new Store[] {store, other}) {
      put(each, "equal");
      compact(each, 2);
    }

    assertThat(store.view().hash(3)).isNotEqualTo(other.view().hash(3));
  }
}
