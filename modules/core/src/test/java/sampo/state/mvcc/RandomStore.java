package sampo.state.mvcc;

import com.google.protobuf.ByteString;
import java.util.SplittableRandom;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.fixture.Defaults;
import sampo.storage.MemoryBackend;

/// A store with a random history of puts, deletions and compactions, which depends only on the
/// seed.
public final class RandomStore {

  final MemoryBackend backend = new MemoryBackend();
  private final SplittableRandom random;
  private Store store = Store.open(backend, Defaults.storeLimits());
  private long index;

  public RandomStore(long seed) {
    random = new SplittableRandom(seed);
  }

  public Store store() {
    return store;
  }

  public void write(int proposals) {
    for (int i = 0; i < proposals; i++) {
      Batch batch = store.begin();
      ByteString key = ByteString.copyFromUtf8("k" + random.nextInt(40));
      if (random.nextInt(4) == 0) {
        batch.deleteRange(DeleteRangeRequest.newBuilder().setKey(key).build());
      } else {
        ByteString value = ByteString.copyFrom(new byte[random.nextInt(300)]);
        batch.put(PutRequest.newBuilder().setKey(key).setValue(value).build());
      }
      batch.commit(++index, 1);
    }
  }

  public void compact(long revision) {
    Batch batch = store.begin();
    batch.compact(CompactionRequest.newBuilder().setRevision(revision).build(), false);
    batch.commit(++index, 1);
  }

  void putRow(String table, String key, String value) {
    Batch batch = store.begin();
    batch.putRow(table, ByteString.copyFromUtf8(key), ByteString.copyFromUtf8(value));
    batch.commit(++index, 1);
  }

  public void removeCompacted() {
    while (store.compactSlice(7)) {}
  }

  void reopen() {
    store = Store.open(backend, Defaults.storeLimits());
  }
}
