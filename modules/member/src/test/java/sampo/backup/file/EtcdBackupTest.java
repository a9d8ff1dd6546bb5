package sampo.backup.file;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import process.fixture.BoltRows;
import sampo.backup.bolt.BoltFile;
import sampo.backup.bolt.Samples;
import sampo.backup.file.BackupFile.Digest;
import sampo.etcd.authpb.Role;
import sampo.etcd.authpb.User;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.mvccpb.KeyValue;
import sampo.fixture.Defaults;
import sampo.state.apply.AuthMachine;
import sampo.state.auth.AuthStore;
import sampo.state.lease.LeaseListener;
import sampo.state.lease.LeaseTable;
import sampo.state.mvcc.RandomStore;
import sampo.state.mvcc.Store;
import sampo.storage.MemoryBackend;

/// Stores become files of etcd, and files of etcd become stores.
final class EtcdBackupTest {

  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  @TempDir private Path folder;

  private Path save(Store store) throws IOException {
    Path file = folder.resolve("saved");
    try (var backup = new EtcdBackup(store, 0);
        OutputStream out = Files.newOutputStream(file)) {
      for (byte[] piece = backup.next(); piece != null; piece = backup.next()) {
        out.write(piece);
      }
      assertThat(backup.length() + 32).isEqualTo(Files.size(file));
    }
    return file;
  }

  private static Store restore(Path file, long bump) throws IOException {
    var rows = new MemoryBackend();
    try (var backup = BackupFile.open(file, Digest.REQUIRED)) {
      backup.restore(rows, bump);
    }
    return Store.open(rows, Defaults.storeLimits());
  }

  private static List<KeyValue> pairs(Store store, long revision) {
    var all = RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).setRevision(revision);
    return store.view().range(all.build()).getKvsList();
  }

  /// Also with a compaction that has not yet removed all rows, and after one of the last revision.
  @Test
  void anyStoreIsRestoredWithItsHistory() throws IOException {
    for (int seed = 0; seed < 30; seed++) {
      var random = new RandomStore(seed);
      random.write(seed * 20);
      long revision = random.store().view().revision();
      if (seed % 3 > 0) {
        random.compact(seed % 3 == 1 ? revision / 2 + 1 : revision);
        random.store().compactSlice(seed);
      }
      if (seed % 6 > 2) {
        random.removeCompacted();
      }
      Path file = save(random.store());
      Store restored = restore(file, 0);
      assertThat(restored.view().revision()).as("seed %d", seed).isEqualTo(revision);
      assertThat(restored.view().compactRevision())
          .isEqualTo(random.store().view().compactRevision());
      assertThat(restored.view().hash(0)).isEqualTo(random.store().view().hash(0));
      try (var backup = BackupFile.open(file, Digest.REQUIRED)) {
        var status = backup.verify().status();
        assertThat(Math.max(1, status.revision())).isEqualTo(revision);
        assertThat(status.keys()).isEqualTo(pairs(random.store(), 0).size());
      }
    }
  }

  /// The values are those that `etcdutl snapshot status` prints.
  @ParameterizedTest
  @CsvSource({
    "3.7-full.db, 6f0c2459, 17, 9, 57344, 3.7.0",
    "3.7-compacted.db, d127eda8, 411, 202, 208896, 3.7.0",
    "3.7-bumped.db, c2062c4d, 1017, 10, 69632, 3.7.0",
    "3.4.db, b0e7f612, 10, 5, 24576, ''"
  })
  void theStatusOfAFileIsThatOfEtcd(
      String name, String hash, long revision, long keys, long bytes, String version)
      throws IOException {
    try (var backup = BackupFile.open(Samples.etcd(name, folder), Digest.REQUIRED)) {
      assertThat(backup.verify().status())
          .isEqualTo(
              new BackupFile.Status(HexFormat.fromHexDigits(hash), revision, keys, bytes, version));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "3.7-full.db, 17, -1, 18",
    "3.7-compacted.db, 411, 404, 209",
    "3.7-bumped.db, 1017, 1017, 9",
    "3.4.db, 10, 8, 7"
  })
  void aFileOfEtcdIsRestoredAndSavedWithEqualRows(
      String name, long revision, long compacted, int rows) throws IOException {
    Path etcd = Samples.etcd(name, folder);
    Store store = restore(etcd, 0);
    assertThat(store.view().revision()).isEqualTo(revision);
    assertThat(store.view().compactRevision()).isEqualTo(compacted);
    Path saved = save(store);
    assertThat(rows(saved, "key").subList(0, rows)).isEqualTo(rows(etcd, "key").subList(0, rows));
    for (String bucket : List.of("lease", "auth", "authUsers", "authRoles")) {
      assertThat(rows(saved, bucket)).as(bucket).isEqualTo(rows(etcd, bucket));
    }
    for (String bucket : List.of("alarm", "members", "members_removed", "cluster")) {
      assertThat(rows(saved, bucket)).as(bucket).isEmpty();
    }
  }

  private static List<String> rows(Path file, String bucket) throws IOException {
    List<String> found = new ArrayList<>();
    try (var bolt = BoltFile.open(FileChannel.open(file))) {
      for (var rows = bolt.rows(bucket); rows.next(); ) {
        var hex = HexFormat.of();
        found.add(hex.formatHex(rows.key()) + "=" + hex.formatHex(rows.value()));
      }
    }
    return found;
  }

  @Test
  void leasesUsersAndRolesWorkAfterARestore() throws IOException {
    Store store = restore(Samples.etcd("3.7-full.db", folder), 0);
    var leases = new LeaseTable(LeaseListener.NONE);
    leases.restore(store);
    assertThat(leases.all()).hasSize(3);
    assertThat(leases.get(7).ttl()).isEqualTo(7200);
    assertThat(leases.get(-2).ttl()).isEqualTo(500);
    assertThat(leases.keys(0x6e18a29dd18c8e0fL))
        .containsExactlyInAnyOrder(
            ByteString.copyFromUtf8("leased/1"), ByteString.copyFromUtf8("leased/2"));
    var auth = AuthStore.fresh();
    AuthMachine.restore(store, auth);
    assertThat(auth.state().enabled()).isTrue();
    assertThat(auth.state().revision()).isEqualTo(10);
    assertThat(auth.state().users().keySet()).containsExactly("alice", "carol", "root");
    assertThat(auth.state().roles().get("reader").getKeyPermissionCount()).isEqualTo(3);
  }

  /// Sampo 0.2 has accepted names that are longer than a key of bbolt can be.
  @Test
  void usersAndRolesWithLongNamesAreSavedAndRestored() throws IOException {
    var store = Store.open(new MemoryBackend(), Defaults.storeLimits());
    var batch = store.begin();
    for (int length : new int[] {1, 32_768, 32_769, 40_000, 1_000_000}) {
      String name = "n".repeat(length);
      var key = ByteString.copyFromUtf8(name);
      batch.putRow("authRoles", key, Role.newBuilder().setName(name).build().toByteString());
      var user = User.newBuilder().setName(name).addRoles(name);
      batch.putRow("authUsers", key, user.build().toByteString());
    }
    batch.commit(2, 1);
    Path file = save(store);
    Store restored = restore(file, 0);
    for (String table : List.of("authUsers", "authRoles")) {
      assertThat(restored.rows(table)).hasSize(5).isEqualTo(store.rows(table));
      assertThat(rows(file, table)).as("the rows that etcd reads").hasSize(2);
    }
    if (BoltRows.isInstalled()) {
      var _ = BoltRows.compare(file);
    }
  }

  /// etcd up to 3.6 accepts any bytes as a name.
  @Test
  void namesThatAreNotUtf8AreRestoredWithEscapes() throws IOException {
    byte[] name = {'c', (byte) 0xe9, (byte) 0xc3, (byte) 0xa4};
    var roles = new TreeMap<byte[], byte[]>(Arrays::compareUnsigned);
    roles.put(name, HexFormat.of().parseHex("0a0463e9c3a4"));
    var users = new TreeMap<byte[], byte[]>(Arrays::compareUnsigned);
    users.put(name, HexFormat.of().parseHex("0a0463e9c3a4" + "1a026364" + "1a0463e9c3a4"));
    Path file = folder.resolve("latin-1");
    Samples.write(Map.of("authRoles", roles, "authUsers", users), file);
    var rows = new MemoryBackend();
    try (var backup = BackupFile.open(file, Digest.IGNORED)) {
      backup.restore(rows, 0);
    }
    var auth = AuthStore.fresh();
    AuthMachine.restore(Store.open(rows, Defaults.storeLimits()), auth);
    String escaped = "c\\xe9ä";
    assertThat(auth.state().roles()).containsOnlyKeys(escaped);
    assertThat(auth.state().users().get(escaped).getRolesList()).containsExactly(escaped, "cd");
  }

  @Test
  void aStoreWithAVeryHighRevisionIsSavedAndRestored() throws IOException {
    long bump = 9_000_000_000_000_000_000L;
    Store store = restore(Samples.etcd("3.7-full.db", folder), bump);
    assertThat(restore(save(store), 0).view().revision()).isEqualTo(bump + 17);
  }

  @Test
  void skippedRevisionsCountAsCompacted() throws IOException {
    Store store = restore(Samples.etcd("3.7-full.db", folder), 1000);
    assertThat(store.view().revision()).isEqualTo(1017);
    assertThat(store.view().compactRevision()).isEqualTo(1017);
    assertThat(pairs(store, 0)).hasSize(9);
    var batch = store.begin();
    batch.put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("moved")).build());
    batch.commit(2, 1);
    while (store.compactSlice(100)) {}
    KeyValue moved =
        pairs(store, 0).stream()
            .filter(pair -> pair.getKey().toStringUtf8().equals("moved"))
            .findFirst()
            .orElseThrow();
    assertThat(moved.getModRevision()).isEqualTo(1018);
    assertThat(moved.getVersion()).isEqualTo(3);
    assertThat(save(store)).exists();
  }
}
