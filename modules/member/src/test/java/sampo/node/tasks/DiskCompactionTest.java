package sampo.node.tasks;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.datadir.StoreFiles;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.fixture.Defaults;
import sampo.fixture.ManualTime;
import sampo.state.mvcc.Batch;
import sampo.state.mvcc.Store;
import sampo.storage.Backend;
import sampo.storage.JavaLevelDb;
import sampo.storage.MemoryBackend;
import sampo.storage.NativeLevelDb;

/// The disk space of deleted revisions returns without an operator.
final class DiskCompactionTest {

  private static final int REVISIONS = 60_000;
  private static final int VALUE_BYTES = 1000;
  private static final int MEGABYTE = 1 << 20;

  @TempDir private Path folder;

  private final ManualTime time = new ManualTime();

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("slow")
  void filesOfMostlyDeletedRevisionsShrink(boolean isNative) {
    try (var backend = isNative ? NativeLevelDb.open(folder) : JavaLevelDb.open(folder)) {
      var store = Store.open(backend, Defaults.storeLimits());
      var files = new StoreFiles(folder);
      LongSupplier size = () -> files.size(time.nanoTime());
      var compaction = new DiskCompaction(store, backend, size, MEGABYTE, (_, _) -> {}, time);
      fill(store);
      compaction.tick();
      assertThat(size.getAsLong()).isGreaterThan(REVISIONS * VALUE_BYTES);
      compactRevisions(store);
      Awaitility.await()
          .until(() -> {
            time.advance(Duration.ofSeconds(1));
            compaction.tick();
            return size.getAsLong() < 20 * MEGABYTE;
          });
    }
  }

  @ParameterizedTest
  @CsvSource({"true,true", "true,false", "false,true"})
  @Tag("slow")
  void theSpaceThatAReaderKeptReturnsAfterItWithoutAnotherCompaction(
      boolean isNative, boolean isCursor) {
    try (var backend = isNative ? NativeLevelDb.open(folder) : JavaLevelDb.open(folder)) {
      var store = Store.open(backend, Defaults.storeLimits());
      LongSupplier size = () -> new StoreFiles(folder).size(0);
      var ended = new AtomicInteger();
      var compaction =
          new DiskCompaction(
              store, backend, size, 10 * MEGABYTE, (_, _) -> ended.incrementAndGet(), time);
      fill(store);
      Backend.Visitor meanwhile =
          (_, _) -> {
            compactRevisions(store);
            tickUntil(compaction, () -> ended.get() == 1);
            backend.deleteObsoleteFiles();
            return false;
          };
      if (isCursor) {
        try (var cursor = backend.cursor()) {
          cursor.seek(new byte[1]);
          cursor.visit(meanwhile);
          var rows = new AtomicInteger();
          cursor.visit((_, _) -> rows.incrementAndGet() > 0);
          assertThat(rows).hasValueGreaterThanOrEqualTo(REVISIONS);
        }
      } else {
        backend.scan(new byte[1], meanwhile);
      }
      tickUntil(compaction, () -> size.getAsLong() < 5 * MEGABYTE);
      assertThat(ended).hasValue(1);
    }
  }

  @Test
  void spaceThatHasReturnedLateDoesNotDelayTheNextCompaction() {
    var backend = new MemoryBackend();
    try (var store = Store.open(backend, Defaults.storeLimits())) {
      var size = new AtomicInteger(300 * MEGABYTE);
      var ended = new AtomicInteger();
      var compaction =
          new DiskCompaction(
              store, backend, size::get, MEGABYTE, (_, _) -> ended.incrementAndGet(), time);
      tickUntil(compaction, () -> !compaction.isUnderWay());
      size.set(0);
      compaction.tick();
      size.set(100 * MEGABYTE);
      tickUntil(compaction, () -> !compaction.isUnderWay());
      assertThat(ended).hasValue(2);
    }
  }

  private static void tickUntil(DiskCompaction compaction, BooleanSupplier condition) {
    Awaitility.await()
        .until(() -> {
          compaction.tick();
          return condition.getAsBoolean();
        });
  }

  /// Otherwise the files would grow by the deleted data of each compaction.
  @Test
  void dataThatAreDeletedDuringACompactionAreFreedByTheNextOne() {
    assertThat(compactions(DiskCompactionTest::compactRevisions)).isEqualTo(2);
  }

  @Test
  void aCompactionThatFreesNothingIsNotRepeated() {
    assertThat(compactions(_ -> {})).isEqualTo(1);
  }

  /// Tends the files of a store twice. They always seem to have the same size.
  ///
  /// @param meanwhile runs during the first compaction
  /// @return the number of compactions
  private int compactions(Consumer<Store> meanwhile) {
    var ended = new AtomicInteger();
    var backend = new MemoryBackend();
    try (var store = Store.open(backend, Defaults.storeLimits())) {
      fill(store);
      // Each compaction asks for the size before it begins and at its end.
      var calls = new AtomicInteger();
      LongSupplier size =
          () -> {
            if (calls.getAndIncrement() == 1) {
              meanwhile.accept(store);
            }
            return 3L * REVISIONS * VALUE_BYTES;
          };
      var compaction =
          new DiskCompaction(
              store, backend, size, MEGABYTE, (_, _) -> ended.incrementAndGet(), time);
      for (int i = 0; i < 2; i++) {
        compaction.tick();
        Awaitility.await().until(() -> !compaction.isUnderWay());
      }
      return ended.get();
    }
  }

  /// Puts ten keys again and again, with values that cannot be compressed.
  private static void fill(Store store) {
    var random = new Random(1);
    for (int revision = 0; revision < REVISIONS; revision += 1000) {
      Batch batch = store.begin();
      for (int i = 0; i < 1000; i++) {
        var value = new byte[VALUE_BYTES];
        random.nextBytes(value);
        batch.put(
            PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("k" + i % 10))
                .setValue(ByteString.copyFrom(value))
                .build());
      }
      batch.commit(revision + 1L, 1);
    }
  }

  private static void compactRevisions(Store store) {
    Batch batch = store.begin();
    batch.compact(
        CompactionRequest.newBuilder().setRevision(store.view().revision()).build(), false);
    batch.commit(REVISIONS + 1L, 1);
    while (store.compactSlice(1000)) {}
  }
}
