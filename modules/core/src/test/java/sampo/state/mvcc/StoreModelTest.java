package sampo.state.mvcc;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.IntRange;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.fixture.Defaults;
import sampo.storage.Backend;
import sampo.storage.JavaLevelDb;
import sampo.storage.MemoryBackend;
import sampo.storage.NativeLevelDb;

/// Compares the store with a simple model. Both must return the same response to every request,
/// also after compactions and restarts. A failure prints a seed and a number of steps.
class StoreModelTest {

  private static final int STEPS = 400;
  private static final int LARGE_ROUNDS = Integer.getInteger("store.rounds", 2);
  private static final int LARGE_VALUES = 50;

  @Property(tries = 600)
  void agreesInMemory(@ForAll long seed, @ForAll @IntRange(min = 1, max = STEPS) int steps) {
    MemoryBackend rows = new MemoryBackend();
    new Run(seed, () -> rows).steps(steps);
  }

  @Property(tries = 12)
  void agreesOnLevelDb(@ForAll long seed, @ForAll @IntRange(min = 1, max = STEPS) int steps)
      throws IOException {
    inDirectory(directory -> new Run(seed, () -> NativeLevelDb.open(directory)).steps(steps));
  }

  @Property(tries = 12)
  void agreesOnLevelDbInJava(@ForAll long seed, @ForAll @IntRange(min = 1, max = STEPS) int steps)
      throws IOException {
    inDirectory(directory -> new Run(seed, () -> JavaLevelDb.open(directory)).steps(steps));
  }

  /// Disk space is returned in steps of 32 MB, so only a larger store is compacted in parts.
  @Example
  @Tag("slow")
  void aLargeStoreAgreesOnLevelDb() throws IOException {
    inDirectory(directory -> new Run(1, () -> NativeLevelDb.open(directory)).largeRounds());
  }

  @Example
  @Tag("slow")
  void aLargeStoreAgreesOnLevelDbInJava() throws IOException {
    inDirectory(directory -> new Run(1, () -> JavaLevelDb.open(directory)).largeRounds());
  }

  private interface InDirectory {
    void run(Path directory);
  }

  private static void inDirectory(InDirectory test) throws IOException {
    Path directory = Files.createTempDirectory("store");
    try {
      test.run(directory);
    } finally {
      try (Stream<Path> files = Files.walk(directory)) {
        files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
      }
    }
  }

  private static final class Run {
    private final Random random;
    private final RandomRequests requests;
    private final Supplier<Backend> backend;
    private final ModelStore model = new ModelStore(RandomRequests.LEASES);
    private Store store;
    private Batch batch;
    private long index;

    /// The number of the last revisions that are read after a restart.
    private long readRevisions = Long.MAX_VALUE;

    Run(long seed, Supplier<Backend> backend) {
      this.random = new Random(seed);
      this.requests = new RandomRequests(random);
      this.backend = backend;
      this.store = Store.open(backend.get(), Defaults.storeLimits(), RandomRequests.LEASES);
      this.batch = store.begin();
    }

    void steps(int count) {
      for (int i = 0; i < count; i++) {
        step();
      }
      commit();
      while (store.compactSlice(1 + random.nextInt(20))) {}
      reopen();
      readAll();
      store.close();
    }

    /// In each round, a key and a row of a table are written before a restart and deleted after it.
    /// The space is then returned as a member does automatically, or as Defragment does.
    void largeRounds() {
      readRevisions = 1;
      var value = ByteString.copyFrom(new byte[1 << 20]);
      for (int round = 0; round < LARGE_ROUNDS; round++) {
        for (int i = 0; i < LARGE_VALUES; i++) {
          put(ByteString.copyFromUtf8("large" + i), value);
          commit();
        }
        var victim = ByteString.copyFromUtf8("victim" + round);
        put(victim, victim);
        batch.putRow("users", victim, victim);
        commit();
        reopen();
        var delete = DeleteRangeRequest.newBuilder().setKey(victim).build();
        same(() -> model.deleteRange(delete), () -> batch.deleteRange(delete));
        batch.deleteRow("users", victim);
        put(ByteString.copyFromUtf8("large0"), victim);
        returnSpace(round % 2 == 0);
        reopen();
        var get = RangeRequest.newBuilder().setKey(victim).build();
        assertThat(store.view().range(get).getKvsList()).isEmpty();
        assertThat(store.rows("users")).isEmpty();
        readAll();
        for (int i = 0; i < 10; i++) {
          step();
        }
      }
      steps(0);
    }

    private void put(ByteString key, ByteString value) {
      var put = PutRequest.newBuilder().setKey(key).setValue(value).build();
      same(() -> model.put(put), () -> batch.put(put));
    }

    private void returnSpace(boolean ofAllRevisions) {
      var compact = CompactionRequest.newBuilder().setRevision(batch.revision()).build();
      same(() -> model.compact(compact), () -> batch.compact(compact, false));
      commit();
      while (store.compactSlice(1000)) {}
      batch = store.begin();
      put(ByteString.copyFromUtf8("last"), ByteString.EMPTY);
      commit();
      View view = store.view();
      store.defragment(ofAllRevisions ? view.revision() : view.compactRevision(), Throttle.FULL);
      store.verify(Throttle.FULL);
    }

    private void step() {
      long current = model.committedRevision();
      switch (random.nextInt(20)) {
        case 0, 1, 2, 3, 4 -> {
          var put = requests.put();
          same(() -> model.put(put), () -> batch.put(put));
        }
        case 5, 6 -> {
          var delete = requests.delete();
          same(() -> model.deleteRange(delete), () -> batch.deleteRange(delete));
        }
        case 7, 8, 9, 10, 11 -> {
          var txn = requests.txn(current, true);
          same(() -> model.txn(txn), () -> batch.txn(txn));
        }
        case 12 -> {
          var compact = requests.compact(current);
          same(() -> model.compact(compact), () -> batch.compact(compact, false));
        }
        case 13, 14 -> {
          commit();
          read();
        }
        case 15 -> {
          commit();
          readAll();
        }
        case 16 -> {
          commit();
          store.compactSlice(1 + random.nextInt(5));
          batch = store.begin();
        }
        case 17 -> {
          commit();
          reopen();
        }
        default -> assertThat(batch.revision()).isEqualTo(current);
      }
    }

    private void commit() {
      index++;
      batch.commit(index, 7);
      batch = store.begin();
    }

    private void reopen() {
      store.close();
      store = Store.open(backend.get(), Defaults.storeLimits(), RandomRequests.LEASES);
      assertThat(store.appliedIndex()).isEqualTo(index);
      batch = store.begin();
    }

    private void read() {
      View view = store.view();
      RangeRequest range = requests.range(model.committedRevision());
      same(() -> new ModelRange(model, range).run(), () -> view.range(range));
      TxnRequest txn = requests.txn(model.committedRevision(), false);
      same(() -> model.txn(txn), () -> readOnly(view, txn));
    }

    private static TxnResponse readOnly(View view, TxnRequest txn) {
      try (var read = requireNonNull(view.tryOpen(View.Query.of(txn)))) {
        return read.whole();
      }
    }

    private void readAll() {
      View view = store.view();
      assertThat(view.revision()).isEqualTo(model.committedRevision());
      assertThat(view.compactRevision()).isEqualTo(model.compacted());
      long first = Math.max(1, model.committedRevision() - readRevisions + 1);
      for (long revision = first; revision <= model.committedRevision(); revision++) {
        RangeRequest all =
            RangeRequest.newBuilder()
                .setRangeEnd(ByteString.copyFrom(new byte[1]))
                .setRevision(revision)
                .build();
        same(() -> new ModelRange(model, all).run(), () -> view.range(all));
        RangeRequest count = all.toBuilder().setCountOnly(true).setKey(requests.bytes()).build();
        same(() -> new ModelRange(model, count).run(), () -> view.range(count));
      }
    }

    private static void same(Supplier<Message> model, Supplier<Message> store) {
      assertThat(answer(store)).isEqualTo(answer(model));
    }

    private static Object answer(Supplier<Message> request) {
      try {
        return request.get();
      } catch (EtcdException e) {
        return e.error();
      }
    }
  }
}
