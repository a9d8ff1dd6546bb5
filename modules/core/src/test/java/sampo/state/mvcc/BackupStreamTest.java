package sampo.state.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import sampo.fixture.Defaults;
import sampo.storage.MemoryBackend;

/// A member that receives the whole store of another one has the same store afterwards.
class BackupStreamTest {

  private static RandomStore source() {
    var random = new RandomStore(3);
    random.write(2000);
    random.compact(100);
    random.removeCompacted();
    random.putRow("members", "m", "kept");
    random.putRow("leases", "l", "kept too");
    return random;
  }

  private static byte[] bytes(Store store) {
    var bytes = new ByteArrayOutputStream();
    try (var source = store.snapshot()) {
      for (byte[] piece = source.next(); piece != null; piece = source.next()) {
        bytes.writeBytes(piece);
      }
    }
    return bytes.toByteArray();
  }

  private static Store.Installed install(byte[] bytes, MemoryBackend into) throws IOException {
    return new BackupStream(new ByteArrayInputStream(bytes)).install(into);
  }

  private static Store open(MemoryBackend backend) {
    return Store.open(backend, Defaults.storeLimits());
  }

  @Test
  void theInstalledStoreEqualsItsSource() throws IOException {
    Store source = source().store();
    var backend = new MemoryBackend();
    install(bytes(source), backend);
    backend.crash(0);
    Store installed = open(backend);
    assertThat(installed.view().revision()).isEqualTo(source.view().revision());
    assertThat(installed.view().compactRevision()).isEqualTo(100);
    assertThat(installed.view().hash(0)).isEqualTo(source.view().hash(0));
    assertThat(installed.appliedIndex()).isEqualTo(source.appliedIndex());
    assertThat(installed.appliedTerm()).isEqualTo(source.appliedTerm());
    assertThat(installed.rows("members")).hasSize(1).isEqualTo(source.rows("members"));
    assertThat(installed.rows("leases")).hasSize(1).isEqualTo(source.rows("leases"));
    installed.verify(_ -> {});
    assertThat(bytes(installed)).isEqualTo(bytes(source));
  }

  @Test
  void aStoreWhoseCompactionIsUnfinishedCanBeInstalled() throws IOException {
    var random = source();
    random.compact(random.store().view().revision() - 10);
    random.store().compactSlice(20);
    var backend = new MemoryBackend();
    install(bytes(random.store()), backend);
    Store installed = open(backend);
    while (installed.compactSlice(50)) {}
    random.removeCompacted();
    assertThat(bytes(installed)).isEqualTo(bytes(random.store()));
  }

  @Test
  void remembersTheEntryUpToWhichItWasInstalled() throws IOException {
    Store source = source().store();
    var backend = new MemoryBackend();
    var expected = new Store.Installed(source.appliedIndex(), source.appliedTerm());
    assertThat(install(bytes(source), backend)).isEqualTo(expected);
    Store installed = open(backend);
    Batch batch = installed.begin();
    batch.commit(source.appliedIndex() + 1, 2);
    installed.sync();
    assertThat(open(backend).installedAt()).isEqualTo(expected);
    assertThat(source.installedAt()).isNull();
  }

  @Test
  void aDamagedSnapshotIsNoStore() {
    byte[] bytes = bytes(source().store());
    for (int at = 5; at < bytes.length; at += bytes.length / 30) {
      byte[] damaged = bytes.clone();
      damaged[at] ^= 1;
      assertRefused(damaged);
    }
    assertRefused(Arrays.copyOf(bytes, bytes.length - 1));
    assertRefused(Arrays.copyOf(bytes, bytes.length + 1));
  }

  private static void assertRefused(byte[] bytes) {
    var backend = new MemoryBackend();
    assertThatThrownBy(() -> install(bytes, backend))
        .isInstanceOf(IOException.class)
        .hasMessageStartingWith("the received snapshot is no backup, or a damaged one");
    assertThat(backend.get(RowKey.HEAD)).isNull();
  }
}
