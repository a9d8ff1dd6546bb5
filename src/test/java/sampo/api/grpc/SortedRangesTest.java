package sampo.api.grpc;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static com.google.protobuf.ByteString.unsignedLexicographicalComparator;
import static java.util.Comparator.comparing;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.etcd.etcdserverpb.Compare;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeRequest.SortOrder;
import sampo.etcd.etcdserverpb.RangeRequest.SortTarget;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.mvccpb.KeyValue;

/// Generated ranges against a model that filters, sorts and then cuts: alone, in transactions and
/// as streams.
final class SortedRangesTest {

  @AutoClose private final ClientPort port = new ClientPort();
  private final KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(port.channel());
  private final TreeMap<String, KeyValue> model = new TreeMap<>();

  @ParameterizedTest
  @ValueSource(ints = {30, 300})
  void aRangeIsSortedBeforeItIsCut(int keys) {
    var random = new SplittableRandom(keys);
    for (int i = 0; i < 2 * keys; i++) {
      put("k" + random.nextInt(keys), "v" + random.nextInt(keys));
    }
    for (int i = 0; i < 150; i++) {
      var range = range(random, keys);
      var expected = expected(range);
      assertSame(range, kv.range(range), expected);

      var read = RequestOp.newBuilder().setRequestRange(range);
      var reads = TxnRequest.newBuilder().addSuccess(read);
      assertSame(range, kv.txn(reads.build()).getResponses(0).getResponseRange(), expected);

      var never = Compare.newBuilder().setKey(copyFromUtf8("absent")).setVersion(1);
      var fails = TxnRequest.newBuilder().addCompare(never).addFailure(read);
      var nested = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestTxn(fails));
      var inner = kv.txn(nested.build()).getResponses(0).getResponseTxn();
      assertSame(range, inner.getResponses(0).getResponseRange(), expected);

      assertSameOrRejected(range, expected);
    }
  }

  private void assertSameOrRejected(RangeRequest range, RangeResponse expected) {
    var merged = RangeResponse.newBuilder();
    try {
      kv.rangeStream(range).forEachRemaining(chunk -> merged.mergeFrom(chunk.getRangeResponse()));
      assertSame(range, merged.build(), expected);
    } catch (StatusRuntimeException rejected) {
      assertThat(rejected).hasMessageStartingWith("UNIMPLEMENTED: RangeStream does not support");
      assertThat(merged.getKvsList()).isEmpty();
      assertThat(
              (range.getSortTarget() != SortTarget.KEY && range.getSortOrder() != SortOrder.NONE)
                  || range.getSortOrder() == SortOrder.DESCEND
                  || range.getMinModRevision() > 0)
          .as("%s may be rejected", range)
          .isTrue();
    }
  }

  private static void assertSame(RangeRequest range, RangeResponse actual, RangeResponse expected) {
    assertThat(actual.toBuilder().clearHeader().build()).as("%s", range).isEqualTo(expected);
  }

  private void put(String key, String value) {
    var put = PutRequest.newBuilder().setKey(copyFromUtf8(key)).setValue(copyFromUtf8(value));
    long revision = port.member().kv().put(put.build()).join().getHeader().getRevision();
    var created = KeyValue.newBuilder().setKey(put.getKey()).setCreateRevision(revision).build();
    var before = model.getOrDefault(key, created);
    var after = before.toBuilder().setValue(put.getValue()).setModRevision(revision);
    model.put(key, after.setVersion(before.getVersion() + 1).build());
  }

  private static RangeRequest range(RandomGenerator random, int keys) {
    return RangeRequest.newBuilder()
        .setKey(copyFromUtf8(random.nextBoolean() ? "k" : "k" + random.nextInt(keys)))
        .setRangeEnd(copyFromUtf8("l"))
        .setSortTargetValue(random.nextInt(5))
        .setSortOrderValue(Math.max(0, random.nextInt(-1, 3)))
        .setLimit(random.nextInt(4) == 0 ? 0 : random.nextInt(1, keys / 2))
        .setMinModRevision(random.nextInt(5) == 0 ? random.nextInt(2 * keys) : 0)
        .setKeysOnly(random.nextInt(4) == 0)
        .setSerializable(random.nextBoolean())
        .build();
  }

  private RangeResponse expected(RangeRequest range) {
    List<KeyValue> all = new ArrayList<>(model.tailMap(range.getKey().toStringUtf8()).values());
    var response = RangeResponse.newBuilder().setCount(all.size());
    all.removeIf(one -> one.getModRevision() < range.getMinModRevision());
    var ascending = ascending(range.getSortTarget());
    all.sort(range.getSortOrder() == SortOrder.DESCEND ? ascending.reversed() : ascending);
    all.stream()
        .limit(range.getLimit() == 0 ? all.size() : range.getLimit())
        .map(one -> range.getKeysOnly() ? one.toBuilder().clearValue().build() : one)
        .forEach(response::addKvs);
    return response.setMore(response.getKvsCount() < all.size()).build();
  }

  private static Comparator<KeyValue> ascending(SortTarget target) {
    return switch (target) {
      case KEY, UNRECOGNIZED -> comparing(KeyValue::getKey, unsignedLexicographicalComparator());
      case VERSION -> comparing(KeyValue::getVersion);
      case CREATE -> comparing(KeyValue::getCreateRevision);
      case MOD -> comparing(KeyValue::getModRevision);
      case VALUE -> comparing(KeyValue::getValue, unsignedLexicographicalComparator());
    };
  }
}
