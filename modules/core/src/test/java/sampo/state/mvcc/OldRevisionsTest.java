package sampo.state.mvcc;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.fixture.Defaults;
import sampo.state.mvcc.read.Resource;
import sampo.storage.MemoryBackend;

/// The revision that frees a share of the history, compared with real compactions.
final class OldRevisionsTest {

  private static void apply(Store store, Consumer<Batch> proposal) {
    var batch = store.begin();
    proposal.accept(batch);
    batch.commit(store.appliedIndex() + 1, 1);
  }

  private static void write(Store store, SplittableRandom random) {
    var key = copyFromUtf8("k" + random.nextInt(10));
    if (random.nextInt(5) == 0) {
      var delete = DeleteRangeRequest.newBuilder().setKey(key).setRangeEnd(copyFromUtf8("l"));
      apply(store, batch -> batch.deleteRange(delete.build()));
    } else {
      var value = copyFromUtf8("v".repeat(random.nextInt(100)));
      apply(store, batch -> batch.put(PutRequest.newBuilder().setKey(key).setValue(value).build()));
    }
  }

  /// Returns the bytes that are left.
  private static long compact(Store store, long revision) {
    if (revision > store.view().compactRevision()) {
      apply(
          store,
          batch ->
              batch.compact(CompactionRequest.newBuilder().setRevision(revision).build(), false));
      while (store.compactSlice(1000)) {}
    }
    return store.view().liveBytes();
  }

  @Test
  void theRevisionFreesTheShareAndTheOneBeforeItDoesNot() {
    var random = new SplittableRandom(1);
    try (var store = Store.open(new MemoryBackend(), Defaults.storeLimits())) {
      for (int round = 0; round < 200; round++) {
        for (int i = 0; i < 30; i++) {
          write(store, random);
        }
        View view = store.view();
        double share = random.nextDouble(0.01, 0.7);
        long history = view.liveBytes() - view.current().bytes(Resource.QUOTA);
        double goal = view.liveBytes() - share * history;

        long revision = view.revisionThatFrees(Resource.QUOTA, share);

        assertThat((double) compact(store, revision - 1)).isGreaterThan(goal);
        assertThat((double) compact(store, revision)).isLessThanOrEqualTo(goal);
      }
    }
  }
}
