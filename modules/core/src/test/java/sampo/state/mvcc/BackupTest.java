package sampo.state.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.fixture.Defaults;
import sampo.storage.BackendException;
import sampo.storage.MemoryBackend;
import sampo.storage.NativeLevelDb;

/// A backup has the state of the store at one revision, and a store can be restored from it.
class BackupTest {

  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);
  private static final RangeRequest ALL =
      RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).build();

  @TempDir private Path folder;

  private static RandomStore store() {
    var random = new RandomStore(1);
    random.write(500);
    random.compact(100);
    random.removeCompacted();
    random.putRow("members", "m", "old");
    random.putRow("leases", "l", "kept");
    return random;
  }

  private static byte[] bytes(BackupSource source) {
    var bytes = new ByteArrayOutputStream();
    try (source) {
      for (byte[] piece = source.next(); piece != null; piece = source.next()) {
        bytes.writeBytes(piece);
      }
    }
    return bytes.toByteArray();
  }

  private Path file(byte[] bytes) throws IOException {
    return Files.write(folder.resolve("backup"), bytes);
  }

  private final List<FileChannel> opened = new ArrayList<>();

  private Backup backup(Path file) throws IOException {
    opened.add(FileChannel.open(file));
    return new Backup(opened.getLast(), file.toString());
  }

  @AfterEach
  void closeFiles() throws IOException {
    for (FileChannel file : opened) {
      file.close();
    }
  }

  @Test
  void hasTheLengthThatEtcdClientsRequire() {
    byte[] bytes = bytes(ReleasedBackup.of(store().store()));
    assertThat(bytes.length % 512).isEqualTo(32);
  }

  @Test
  void anEmptyStoreCanBeBackedUp() throws IOException {
    var content = backup(file(bytes(ReleasedBackup.of(new RandomStore(1).store())))).verify();
    assertThat(content.revision()).isEqualTo(1);
    assertThat(content.rows()).isZero();
  }

  @Test
  void hasTheStateAtTheStartOfTheBackup() throws IOException {
    var random = store();
    var then = random.store().view();
    var source = ReleasedBackup.of(random.store());
    random.write(50);
    random.compact(random.store().view().revision());
    random.removeCompacted();
    var restored = new MemoryBackend();
    backup(file(bytes(source))).restore(restored, 0, Set.of());
    var store = Store.open(restored, Defaults.storeLimits());
    assertThat(store.view().revision()).isEqualTo(then.revision());
    assertThat(store.view().compactRevision()).isEqualTo(100);
    assertThat(store.view().hash(0).hash()).isNotEqualTo(random.store().view().hash(0).hash());
    var untouched = store();
    assertThat(store.view().hash(0)).isEqualTo(untouched.store().view().hash(0));
    assertThat(store.view().range(ALL)).isEqualTo(untouched.store().view().range(ALL));
  }

  @Test
  void aRestoredStoreIsTheFirstEntryOfANewLogAndHasNoOldMembers() throws IOException {
    var restored = new MemoryBackend();
    backup(file(bytes(ReleasedBackup.of(store().store())))).restore(restored, 0, Set.of("members"));
    var store = Store.open(restored, Defaults.storeLimits());
    assertThat(store.installedAt()).isEqualTo(new Store.Installed(1, 0));
    assertThat(store.isAsInstalled()).isTrue();
    assertThat(store.rows("members")).isEmpty();
    assertThat(store.rows("leases"))
        .containsExactly(
            new Store.Row(ByteString.copyFromUtf8("l"), ByteString.copyFromUtf8("kept")));
  }

  @Test
  void aBumpMakesAllEarlierRevisionsUnreadable() throws IOException {
    var random = store();
    long revision = random.store().view().revision();
    var restored = new MemoryBackend();
    backup(file(bytes(ReleasedBackup.of(random.store())))).restore(restored, 1000, Set.of());
    var store = Store.open(restored, Defaults.storeLimits());
    assertThat(store.view().revision()).isEqualTo(revision + 1000);
    assertThatThrownBy(() -> store.view().range(ALL.toBuilder().setRevision(revision).build()))
        .hasMessage(EtcdError.COMPACTED.text());
    assertThat(store.view().range(ALL).getKvsList())
        .isEqualTo(random.store().view().range(ALL).getKvsList());
    Batch batch = store.begin();
    batch.put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("new")).build());
    batch.commit(1, 1);
    assertThat(store.view().revision()).isEqualTo(revision + 1001);
    while (store.compactSlice(10)) {}
    assertThat(Store.open(restored, Defaults.storeLimits()).view().range(ALL))
        .isEqualTo(store.view().range(ALL));
  }

  @Test
  void everyDamagedByteIsDetected() throws IOException {
    byte[] bytes = bytes(ReleasedBackup.of(store().store()));
    for (int at = 0; at < bytes.length; at += 997) {
      byte[] damaged = bytes.clone();
      damaged[at] ^= 0x10;
      Path file = file(damaged);
      assertThatThrownBy(() -> backup(file).verify())
          .as("byte %d", at)
          .isInstanceOf(IOException.class)
          .hasMessageContaining("is no backup, or a damaged one");
    }
  }

  @Test
  void aTruncatedBackupIsDetected() throws IOException {
    byte[] bytes = bytes(ReleasedBackup.of(store().store()));
    for (int length : new int[] {0, 1, 32, 544, bytes.length - 512, bytes.length - 1}) {
      Path file = file(Arrays.copyOf(bytes, length));
      assertThatThrownBy(() -> backup(file).verify()).isInstanceOf(IOException.class);
    }
  }

  @Test
  void isConsistentOnLevelDbDuringWrites() throws IOException {
    try (var backend = NativeLevelDb.open(folder.resolve("db"))) {
      var store = Store.open(backend, Defaults.storeLimits());
      fill(store, 0, 300);
      var source = ReleasedBackup.of(store);
      byte[] first = source.next();
      fill(store, 300, 600);
      store.defragment(store.view().revision(), Throttle.FULL);
      var rest = new ByteArrayOutputStream();
      rest.writeBytes(first);
      rest.writeBytes(bytes(source));
      assertThat(backup(file(rest.toByteArray())).verify().rows()).isEqualTo(300);
    }
  }

  private static void fill(Store store, int from, int to) {
    for (int i = from; i < to; i++) {
      Batch batch = store.begin();
      ByteString key = ByteString.copyFromUtf8("k" + i);
      batch.put(
          PutRequest.newBuilder().setKey(key).setValue(ByteString.copyFrom(new byte[500])).build());
      batch.commit(i + 1L, 1);
    }
  }

  @Test
  void closingTheDatabaseFailsAnOpenBackup() {
    var backend = NativeLevelDb.open(folder.resolve("db"));
    var store = Store.open(backend, Defaults.storeLimits());
    fill(store, 0, 300);
    var source = ReleasedBackup.of(store);
    source.next();
    store.close();
    assertThatThrownBy(source::next).isInstanceOf(BackendException.class);
    source.close();
  }
}
