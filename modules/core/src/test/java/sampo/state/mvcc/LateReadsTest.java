package sampo.state.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static sampo.etcd.KeyRange.ZERO_BYTE;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.DeleteRangeResponse;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.fixture.Defaults;
import sampo.storage.MemoryBackend;

/// Ranges that are read after their batch must give the responses of the model, which reads at
/// once.
final class LateReadsTest {

  private int late;

  @Test
  void laterOperationsAndProposalsDoNotChangeWhatARangeReturns() {
    for (int seed = 0; seed < 150; seed++) {
      var random = new Random(seed);
      var requests = new RandomRequests(random);
      var model = new ModelStore(RandomRequests.LEASES);
      var store = Store.open(new MemoryBackend(), Defaults.storeLimits(), RandomRequests.LEASES);
      var expected = new ArrayList<Object>();
      var actual = new ArrayList<Supplier<Object>>();
      for (int index = 1; index <= 10; index++) {
        var batch = store.begin();
        for (int i = 0; i < 5; i++) {
          var put = requests.put();
          var txn = requests.txn(model.committedRevision(), true);
          var delete = requests.delete();
          expected.add(outcome(() -> model.put(put)));
          actual.add(apply(batch, random, () -> batch.put(put)));
          expected.add(outcome(() -> model.txn(txn)));
          actual.add(apply(batch, random, () -> batch.txn(txn)));
          if (i == 0) {
            expected.add(outcome(() -> model.deleteRange(delete)));
            actual.add(apply(batch, random, () -> batch.deleteRange(delete)));
          }
        }
        batch.commit(index, 1);
      }
      List<Object> responses = actual.stream().map(Supplier::get).toList();
      assertThat(responses).as("seed %d", seed).isEqualTo(expected);
    }
    assertThat(late).isGreaterThan(200);
  }

  @Test
  void aCompactionInTheSameBatchDoesNotTakeTheValuesAway() {
    var store = Store.open(new MemoryBackend(), Defaults.storeLimits());
    var batch = store.begin();
    for (int i = 0; i < 300; i++) {
      var key = ByteString.copyFromUtf8("k" + i);
      batch.put(PutRequest.newBuilder().setKey(key).setValue(key).build());
    }
    batch.deferLargeReads(false);
    var all = DeleteRangeRequest.newBuilder().setKey(ZERO_BYTE).setRangeEnd(ZERO_BYTE);
    var outline = batch.deleteRange(all.setPrevKv(true).build());
    assertThat(outline.getPrevKvsList()).isEmpty();
    var response = batch.lateReads(outline);
    batch.put(PutRequest.newBuilder().setKey(ZERO_BYTE).build());
    batch.compact(CompactionRequest.newBuilder().setRevision(batch.revision()).build(), false);
    batch.commit(1, 1);
    try (var read = response.open()) {
      while (store.compactSlice(100)) {}
      assertThat(store.removedRevisions()).isEqualTo(600);
      assertThat(((DeleteRangeResponse) read.whole()).getPrevKvsList())
          .hasSize(300)
          .allMatch(previous -> previous.getValue().equals(previous.getKey()));
    }
  }

  /// Members that read it at once, as released ones do, record a response above 1 KiB as lost.
  @Test
  void aResponseThatMayBeRecordedIsDeferredOnlyIfItIsTooLargeForThat() {
    var random = new Random(1);
    var store = Store.open(new MemoryBackend(), Defaults.storeLimits());
    var fill = store.begin();
    for (int i = 0; i < 600; i++) {
      byte[] key = {(byte) ('a' + i % 3), (byte) (i / 3)};
      fill.put(PutRequest.newBuilder().setKey(ByteString.copyFrom(key)).build());
    }
    fill.commit(1, 1);
    var requests = new RandomRequests(random);
    for (int i = 0; i < 1000; i++) {
      var range = RequestOp.newBuilder().setRequestRange(requests.range(601));
      var batch = store.begin();
      batch.deferLargeReads(true);
      var outcome = outcome(() -> batch.txn(TxnRequest.newBuilder().addSuccess(range).build()));
      if (outcome instanceof Message outline && batch.hasLateReads()) {
        late++;
        assertThat(batch.lateReads(outline).readNow().getSerializedSize()).isGreaterThan(1 << 10);
      }
    }
    assertThat(late).isPositive();
  }

  private Supplier<Object> apply(Batch batch, Random random, Supplier<Message> proposal) {
    batch.deferBeyond(new LateReads.Allowance(false, random.nextInt(3) - 1));
    var outcome = outcome(proposal);
    if (outcome instanceof Message outline && batch.hasLateReads()) {
      late++;
      return batch.lateReads(outline)::readNow;
    }
    return () -> outcome;
  }

  private static Object outcome(Supplier<Message> request) {
    try {
      return request.get();
    } catch (EtcdException rejected) {
      return rejected.error();
    }
  }
}
