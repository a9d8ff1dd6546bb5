package sampo.pekko.ask;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.Compare;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;

/// Random transactions on keys and ranges, which end in a random order.
final class KeyOrderTest {

  private static final List<ByteString> KEYS =
      Stream.of("a", "b", "c", "d", "e", "f").map(ByteString::copyFromUtf8).toList();

  /// Compares some keys, and deletes others in a nested transaction of its second branch.
  private record Txn(int number, Compare read, DeleteRangeRequest write) {

    TxnRequest request() {
      var inner =
          TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestDeleteRange(write));
      return TxnRequest.newBuilder()
          .addCompare(read)
          .addFailure(RequestOp.newBuilder().setRequestTxn(inner))
          .build();
    }

    boolean writes(ByteString key) {
      return KeyRange.of(write.getKey(), write.getRangeEnd()).toSpan().contains(key);
    }

    boolean uses(ByteString key) {
      return writes(key) || KeyRange.of(read.getKey(), read.getRangeEnd()).toSpan().contains(key);
    }

    boolean conflictsWith(Txn other) {
      return KEYS.stream()
          .anyMatch(key -> (writes(key) && other.uses(key)) || (uses(key) && other.writes(key)));
    }
  }

  private final Random random = new Random(1);

  private ByteString key() {
    return KEYS.get(random.nextInt(KEYS.size()));
  }

  private ByteString rangeEnd() {
    return List.of(ByteString.EMPTY, ByteString.EMPTY, key(), key(), KeyRange.ZERO_BYTE)
        .get(random.nextInt(5));
  }

  @Test
  void aTaskRunsExactlyWhenNoEarlierOneConflictsWithIt() {
    var order = new KeyOrder();
    var open = new ArrayList<Txn>();
    Map<Txn, Runnable> running = new HashMap<>();
    for (int step = 0; step < 2000; step++) {
      if (random.nextInt(12) >= open.size()) {
        var txn =
            new Txn(
                step,
                Compare.newBuilder().setKey(key()).setRangeEnd(rangeEnd()).build(),
                DeleteRangeRequest.newBuilder().setKey(key()).setRangeEnd(rangeEnd()).build());
        open.add(txn);
        order.add(
            KeyOrder.Use.of(txn.request()), end -> assertThat(running.put(txn, end)).isNull());
      } else {
        var begun = open.stream().filter(running::containsKey).toList();
        var ending = begun.get(random.nextInt(begun.size()));
        open.remove(ending);
        running.remove(ending).run();
      }
      for (int i = 0; i < open.size(); i++) {
        boolean isFree = open.subList(0, i).stream().noneMatch(open.get(i)::conflictsWith);
        assertThat(running.containsKey(open.get(i))).as("step %d", step).isEqualTo(isFree);
      }
    }
  }
}
