package sampo.state.mvcc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.fixture.Defaults;
import sampo.storage.MemoryBackend;

/// A store that is opened with a checkpoint of its index equals one that is opened without it.
class IndexCheckpointTest {

  private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

  @TempDir private Path folder;

  private final MemoryBackend backend = new MemoryBackend();
  private final SplittableRandom random = new SplittableRandom(7);
  private Path file;
  private Store store;
  private long index;

  @BeforeEach
  void open() {
    file = folder.resolve("store-index");
    store = Store.open(backend, Defaults.storeLimits());
  }

  private void write(int count) {
    Batch batch = store.begin();
    for (int i = 0; i < count; i++) {
      ByteString key = ByteString.copyFromUtf8("k" + random.nextInt(50));
      if (random.nextInt(4) == 0) {
        batch.deleteRange(DeleteRangeRequest.newBuilder().setKey(key).build());
      } else {
        ByteString value = ByteString.copyFromUtf8("v" + i);
        batch.put(PutRequest.newBuilder().setKey(key).setValue(value).build());
      }
    }
    batch.commit(++index, 1);
  }

  private void checkpoint() {
    store.sync();
    new IndexCheckpoint(file, 1).write(store.view());
  }

  private Store reopened() {
    return Store.open(
        backend, Defaults.storeLimits(), LeaseCheck.NONE, new IndexCheckpoint(file, 1));
  }

  private static RangeResponse all(Store store, long revision) {
    return store
        .view()
        .range(
            RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).setRevision(revision).build());
  }

  private void assertSameAsFromRows(Store opened) {
    Store fromRows = Store.open(backend, Defaults.storeLimits());
    long oldest = Math.max(1, fromRows.view().compactRevision());
    assertThat(opened.view().revision()).isEqualTo(fromRows.view().revision());
    for (long revision = oldest; revision <= fromRows.view().revision(); revision++) {
      assertThat(all(opened, revision)).isEqualTo(all(fromRows, revision));
    }
  }

  @Test
  void aStartFromACheckpointEqualsOneFromTheRows() {
    write(300);
    checkpoint();
    write(200);
    assertThat(new IndexCheckpoint(file, 1).read(Long.MAX_VALUE, (_, _) -> true)).isNotNull();
    assertSameAsFromRows(reopened());
  }

  @Test
  void aCheckpointFromBeforeACompactionIsNotUsed() {
    write(300);
    checkpoint();
    write(100);
    Batch batch = store.begin();
    batch.compact(
        CompactionRequest.newBuilder().setRevision(store.view().revision()).build(), false);
    batch.commit(++index, 1);
    while (store.compactSlice(100)) {}
    write(50);
    assertSameAsFromRows(reopened());
  }

  @Test
  void aCheckpointAfterACompactionIsUsedAgain() {
    write(300);
    Batch batch = store.begin();
    batch.compact(CompactionRequest.newBuilder().setRevision(200).build(), false);
    batch.commit(++index, 1);
    checkpoint();
    while (store.compactSlice(100)) {}
    write(50);
    assertSameAsFromRows(reopened());
  }

  /// Writes a checkpoint of another store. Its keys show whether it is used.
  private void writeForeignCheckpoint(int writes) {
    Store other = Store.open(new MemoryBackend(), Defaults.storeLimits());
    Batch batch = other.begin();
    for (int i = 0; i < writes; i++) {
      batch.put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("foreign" + i)).build());
    }
    batch.commit(1, 1);
    new IndexCheckpoint(file, 1).write(other.view());
  }

  @Test
  void aCheckpointOfSyncedRevisionsIsUsed() {
    write(300);
    store.sync();
    writeForeignCheckpoint(50);
    assertThat(reopened().view().state().index().get("foreign1".getBytes(UTF_8))).isNotNull();
  }

  @Test
  void aCheckpointOfUnsyncedRevisionsIsNotUsed() {
    write(300);
    writeForeignCheckpoint(50);
    assertSameAsFromRows(reopened());
  }

  @Test
  void aDamagedOrTruncatedCheckpointIsIgnored() throws IOException {
    write(300);
    checkpoint();
    byte[] bytes = Files.readAllBytes(file);
    for (int at = 0; at < bytes.length; at += 97) {
      byte[] damaged = bytes.clone();
      damaged[at] ^= 0x10;
      Files.write(file, damaged);
      assertThat(new IndexCheckpoint(file, 1).read(Long.MAX_VALUE, (_, _) -> true))
          .as("byte %d", at)
          .isNull();
    }
    Files.write(file, Arrays.copyOf(bytes, bytes.length / 2));
    assertThat(new IndexCheckpoint(file, 1).read(Long.MAX_VALUE, (_, _) -> true)).isNull();
    assertSameAsFromRows(reopened());
  }

  /// Memory for such a key would end the member at each start.
  @Test
  void aCheckpointWithADamagedLengthOfAKeyIsIgnored() throws IOException {
    write(300);
    checkpoint();
    byte[] bytes = Files.readAllBytes(file);
    int lengthOfFirstKey = Integer.BYTES + 4 * Long.BYTES + 1;
    ByteBuffer.wrap(bytes).putInt(lengthOfFirstKey, Integer.MAX_VALUE);
    Files.write(file, bytes);
    assertThat(new IndexCheckpoint(file, 1).read(Long.MAX_VALUE, (_, _) -> true)).isNull();
  }

  /// The file has the key "old" in the format of release 0.2.0.
  @Test
  void aCheckpointOfAReleasedFormatIsReplacedByTheRows() throws IOException {
    write(300);
    store.sync();
    var old = ByteBuffer.allocate(83).putInt(0x53_49_43_32).putLong(2).putLong(-1);
    old.putInt(3).put("old".getBytes(UTF_8)).putInt(1);
    old.putInt(0).putLong(2).putLong(2).putLong(1).putLong(0).putInt(30).putInt(-1);
    var checksum = new CRC32C();
    checksum.update(old.array(), 0, old.position());
    Files.write(file, old.putLong(checksum.getValue()).array());
    assertSameAsFromRows(reopened());
  }

  @Test
  void aCheckpointThatCannotBeWrittenLeavesNothingBehind() throws IOException {
    write(300);
    Files.createDirectories(file.resolve("in the way"));
    assertThatThrownBy(this::checkpoint).isInstanceOf(UncheckedIOException.class);
    assertThat(folder).isDirectoryNotContaining("glob:**.new");
  }

  @Test
  void aCheckpointIsDueAfterEnoughRevisionsOrACompaction() {
    var checkpoint = new IndexCheckpoint(file, 100);
    write(50);
    assertThat(checkpoint.isDue(store.view())).isFalse();
    write(300);
    assertThat(checkpoint.isDue(store.view())).isTrue();
    store.sync();
    checkpoint.write(store.view());
    assertThat(checkpoint.isDue(store.view())).isFalse();
    Batch batch = store.begin();
    batch.compact(CompactionRequest.newBuilder().setRevision(100).build(), false);
    batch.commit(++index, 1);
    assertThat(checkpoint.isDue(store.view())).isTrue();
  }

  // Otherwise the cost of a put would grow with the number of keys.
  @Test
  void aCheckpointOfALargeIndexIsDueAfterAnEighthOfItsRevisions() {
    var checkpoint = new IndexCheckpoint(file, 10);
    write(800);
    store.sync();
    checkpoint.write(store.view());
    write(40);
    assertThat(checkpoint.isDue(store.view())).isFalse();
    write(300);
    assertThat(checkpoint.isDue(store.view())).isTrue();
  }

  @Test
  void aCheckpointIsUsefulAfterAHundredthOfTheRevisions() {
    var checkpoint = new IndexCheckpoint(file, 1000);
    write(1000);
    store.sync();
    checkpoint.write(store.view());
    long written = store.view().revision();
    while (store.view().revision() <= written + 10) {
      assertThat(checkpoint.isUseful(store.view())).isFalse();
      write(1);
    }
    assertThat(checkpoint.isUseful(store.view())).isTrue();
    assertThat(checkpoint.isDue(store.view())).isFalse();
  }

  /// Its keys have one revision of the store, and a start without a checkpoint reads them all.
  @Test
  void aCheckpointIsDueAfterATransactionOfManyKeys() {
    var checkpoint = new IndexCheckpoint(file, 100);
    var many = TxnRequest.newBuilder();
    for (int i = 0; i < 200; i++) {
      var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("many" + i));
      many.addSuccess(RequestOp.newBuilder().setRequestPut(put));
    }
    Batch batch = store.begin();
    batch.txn(many.build());
    batch.commit(++index, 1);
    assertThat(checkpoint.isDue(store.view())).isTrue();
    store.sync();
    checkpoint.write(store.view());
    assertThat(checkpoint.isDue(store.view())).isFalse();
  }
}
