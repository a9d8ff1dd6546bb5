package sampo.state.mvcc;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.mvccpb.KeyValue;
import sampo.fixture.Defaults;
import sampo.state.mvcc.index.KeyRevision;
import sampo.state.mvcc.read.Effort;
import sampo.state.mvcc.read.KeyValueSource;
import sampo.state.mvcc.read.RangeSelection;
import sampo.state.mvcc.read.StoreRead;
import sampo.storage.JavaLevelDb;
import sampo.storage.MemoryBackend;

/// A read in slices returns what the model returns, and knows its size before it reads a value.
final class SlicedReadsTest {

  private static final int KEYS = 600;
  private static final RangeRequest ALL =
      RangeRequest.newBuilder().setKey(KeyRange.ZERO_BYTE).setRangeEnd(KeyRange.ZERO_BYTE).build();

  private final Random random = new Random(1);
  private final ModelStore model = new ModelStore(LeaseCheck.NONE);
  private long index;

  private ByteString key() {
    return ByteString.copyFromUtf8("k" + random.nextInt(KEYS));
  }

  /// Short values are often equal, or a prefix of another.
  private void fill(Store store) {
    for (int i = 0; i < 2 * KEYS; i++) {
      var value = new byte[random.nextInt(4) == 0 ? random.nextInt(300) : random.nextInt(3)];
      for (int at = 0; at < value.length; at++) {
        value[at] = (byte) (random.nextBoolean() ? 1 : 200);
      }
      var put = PutRequest.newBuilder().setKey(key()).setValue(ByteString.copyFrom(value)).build();
      var batch = store.begin();
      batch.put(put);
      batch.commit(++index, 1);
      model.put(put);
    }
  }

  private static StoreRead<RangeResponse> open(View view, RangeRequest request) {
    return requireNonNull(view.tryOpen(View.Query.of(request)));
  }

  private RangeResponse inSlices(StoreRead<RangeResponse> read) {
    while (!read.measure(new Effort(1 + random.nextInt(5000)))) {}
    while (!read.sort(new Effort(1 + random.nextInt(5000)))) {}
    if (random.nextBoolean()) {
      while (!read.collect(new Effort(1 + random.nextInt(5000)))) {}
      return read.collected();
    }
    var response = read.outline().toBuilder().clearKvs();
    for (var source : read.omitted()) {
      long announced = source.bytes();
      List<KeyValue> all = Stream.generate(source::next).takeWhile(next -> next != null).toList();
      assertThat(announced).isEqualTo(KeyValueSource.of(all).bytes());
      assertThat(((RangeSelection) source).size()).isEqualTo(all.size());
      response.addAllKvs(all);
    }
    return response.build();
  }

  @Test
  void anyRangeIsThatOfTheModel() {
    var store = Store.open(new MemoryBackend(), Defaults.storeLimits());
    fill(store);
    var limits = List.of(0, 1, 127, 128, 129, 300, 10_000);
    for (int i = 0; i < 400; i++) {
      var request =
          ALL.toBuilder()
              .setKey(random.nextBoolean() ? key() : ALL.getKey())
              .setLimit(limits.get(random.nextInt(limits.size())))
              .setRevision(random.nextInt(4) == 0 ? KEYS : 0)
              .setSortOrderValue(random.nextInt(3))
              .setSortTargetValue(random.nextInt(5))
              .setKeysOnly(random.nextInt(4) == 0)
              .setMinModRevision(random.nextInt(4) == 0 ? random.nextInt(2 * KEYS) : 0)
              .build();
      try (var read = open(store.view(), request)) {
        assertThat(inSlices(read))
            .as("%s", request)
            .isEqualTo(new ModelRange(model, request).run());
      }
    }
  }

  @Test
  void aCompactionDoesNotAffectAReadThatHasBegun(@TempDir Path directory) {
    try (var store = Store.open(JavaLevelDb.open(directory), new StoreLimits(0, 0))) {
      fill(store);
      var before = store.view();
      var reads = new ArrayList<StoreRead<RangeResponse>>();
      for (int i = 0; i < 2; i++) {
        reads.add(open(before, ALL));
        var batch = store.begin();
        batch.deleteRange(
            DeleteRangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(i == 0 ? "k3" : "k"))
                .setRangeEnd(KeyRange.ZERO_BYTE)
                .build());
        batch.commit(++index, 1);
      }
      for (long revision : List.of(before.revision() + 1, before.revision() + 2)) {
        var batch = store.begin();
        batch.compact(CompactionRequest.newBuilder().setRevision(revision).build(), false);
        batch.commit(++index, 1);
        while (store.compactSlice(100)) {}
      }
      assertThat(store.removedRevisions()).isGreaterThanOrEqualTo(2 * KEYS);
      for (var read : reads) {
        assertThat(inSlices(read)).isEqualTo(new ModelRange(model, ALL).run());
        read.close();
      }
      assertThat(before.tryOpen(View.Query.of(ALL))).isNull();
    }
  }

  /// Protobuf allows an encoder to write a field with its default value, as here the lease.
  @Test
  void aRowThatAnotherProgramHasEncodedIsSentWithItsOwnLength() {
    var backend = new MemoryBackend();
    var first = Store.open(backend, Defaults.storeLimits());
    var batch = first.begin();
    batch.put(PutRequest.newBuilder().setKey(key()).build());
    batch.commit(1, 1);
    var row = first.view().range(ALL).getKvs(0).toByteString().concat(ByteString.fromHex("3000"));
    backend.write(
        sink -> sink.put(RowKey.of(new KeyRevision(0, 2, 2, 1, 0)), row.toByteArray()), true);
    var read = open(Store.open(backend, Defaults.storeLimits()).view(), ALL);
    assertThat(read.measure(Effort.unlimited())).isTrue();
    var source = read.omitted().getFirst();
    assertThat(source.bytes()).isEqualTo(KeyValueSource.fieldBytes(row.size()));
    assertThat(requireNonNull(source.nextEncoded()).toByteString()).isEqualTo(row);
  }
}
