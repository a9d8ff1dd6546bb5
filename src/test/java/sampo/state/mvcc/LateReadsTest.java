package sampo.state.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import sampo.etcd.EtcdException;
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
      var store = Store.open(new MemoryBackend(), StoreLimits.defaults(), RandomRequests.LEASES);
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

  private Supplier<Object> apply(Batch batch, Random random, Supplier<Message> proposal) {
    batch.deferBeyond(new LateReads.Allowance(false).withKeys(random.nextInt(3) - 1));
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
