package sampo.state.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.mvccpb.KeyValue;
import sampo.fixture.Defaults;
import sampo.storage.MemoryBackend;

/// A cached key-value is the same object in each response, and one from the disk a new one.
final class ValueCacheTest {

  private static final ByteString KEY = ByteString.copyFromUtf8("k");

  private final Store store = Store.open(new MemoryBackend(), Defaults.storeLimits());

  private KeyValue readAfter(int periods) {
    for (int i = 0; i < periods; i++) {
      store.ageValueCache();
    }
    return store.view().range(RangeRequest.newBuilder().setKey(KEY).build()).getKvs(0);
  }

  @Test
  void aValueStaysOnlyWhileItIsRead() {
    var batch = store.begin();
    batch.put(PutRequest.newBuilder().setKey(KEY).setValue(KEY).build());
    batch.commit(1, 1);
    KeyValue cached = readAfter(0);

    assertThat(readAfter(3)).isSameAs(cached);
    assertThat(readAfter(3)).isSameAs(cached);
    assertThat(readAfter(4)).isEqualTo(cached).isNotSameAs(cached);
  }
}
