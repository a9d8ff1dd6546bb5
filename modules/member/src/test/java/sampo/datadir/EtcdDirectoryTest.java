package sampo.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sampo.config.InvalidSettings;
import sampo.config.Settings;
import sampo.config.flags.Flags;
import sampo.fixture.Defaults;
import sampo.fixture.ManualTime;
import sampo.startup.Disk;
import sampo.state.mvcc.Store;
import sampo.storage.Directories;
import sampo.storage.NativeLevelDb;

/// A member starts with the folder that `etcdutl snapshot restore` (3.7.1) has made for an etcd.
final class EtcdDirectoryTest {

  private static final String CLUSTER = "c=http://127.0.0.1:2380,d=http://127.0.0.1:2480";

  /// Zeros follow the last record of a log.
  private static final int END = 0x190;

  @TempDir private Path folder;

  @BeforeEach
  void restore() throws IOException {
    restore("c");
    restore("d");
  }

  private void restore(String name) throws IOException {
    Path member = folder.resolve(name).resolve("member");
    Files.createDirectories(member.resolve("wal"));
    Files.createDirectories(member.resolve("snap"));
    try (var log = resource("restored.wal");
        var database = new GZIPInputStream(resource("3.7-full.db.gz"))) {
      Files.copy(log, wal(name));
      Files.copy(database, member.resolve("snap/db"));
    }
  }

  private static InputStream resource(String name) {
    return Objects.requireNonNull(EtcdDirectoryTest.class.getResourceAsStream("/etcd/" + name));
  }

  private Path wal(String name) {
    return folder.resolve(name).resolve("member/wal/0000000000000000-0000000000000000.wal");
  }

  private Settings settings(String name, String cluster) {
    String url = "http://127.0.0.1:" + (name.equals("c") ? 2380 : 2480);
    return Flags.parse(
        "--name=" + name,
        "--data-dir=" + folder.resolve(name),
        "--listen-peer-urls=" + url,
        "--initial-advertise-peer-urls=" + url,
        "--initial-cluster=" + cluster);
  }

  /// Claims the folder of a member, and returns the id of its cluster.
  private long claim(String name, String cluster) {
    try (var claimed = DataDirectory.claim(settings(name, cluster), new ManualTime())) {
      return claimed.settings().initialCluster().clusterId();
    }
  }

  private void hasTheData(String name) {
    Path data = folder.resolve(name);
    try (var store =
        Store.open(NativeLevelDb.open(data.resolve("member/store")), Defaults.storeLimits())) {
      assertThat(store.view().revision()).isEqualTo(17);
    }
    assertThat(data.resolve("member.etcd/snap/db")).exists();
    assertThat(data).isDirectoryNotContaining("glob:**taking-over");
  }

  @Test
  void allMembersBeginOneClusterWithTheData() {
    assertThat(claim("c", CLUSTER)).isEqualTo(claim("d", CLUSTER));
    hasTheData("c");
    hasTheData("d");
  }

  @Test
  void anInterruptedStartIsCompleted() throws IOException {
    Path member = folder.resolve("c/member");
    Path unfinished = folder.resolve("c/member.taking-over");
    Files.move(member, unfinished);
    long cluster = claim("c", CLUSTER);
    hasTheData("c");
    Files.move(folder.resolve("c/member.etcd"), unfinished);
    assertThat(claim("c", CLUSTER)).isEqualTo(cluster);
    hasTheData("c");
  }

  @Test
  void anInterruptedConversionIsDataBesideAnEmptyDirectory() throws IOException {
    Files.move(folder.resolve("c/member"), folder.resolve("c/member.taking-over"));
    Files.createDirectories(folder.resolve("c/member/wal"));
    Files.createDirectories(folder.resolve("c/member.etcd/older"));
    assertThat(new IdleDirectory(folder.resolve("c")).hasData()).isTrue();
    claim("c", CLUSTER);
    hasTheData("c");
    assertThat(folder.resolve("c/member.etcd.1/older")).exists();
  }

  @Test
  void emptyDirectoriesOfEtcdAreNoData() throws IOException {
    Files.delete(wal("c"));
    Files.delete(folder.resolve("c/member/snap/db"));
    Files.createDirectory(folder.resolve("c/member/wal/lost+found"));
    assertThat(new IdleDirectory(folder.resolve("c")).read()).isEqualTo(Disk.Vacant.EMPTY);
    assertThat(claim("c", CLUSTER)).isNotZero();
  }

  @Test
  void ownDataAreNeverTakenForThoseOfEtcd() throws IOException {
    long cluster = claim("c", CLUSTER);
    restore("c");
    assertThatThrownBy(() -> claim("c", CLUSTER))
        .hasMessageContainingAll("Sampo's data", "member/store", "member/snap and ", "member/wal")
        .hasMessageNotContaining("restore");
    Files.delete(wal("c"));
    Files.delete(folder.resolve("c/member/snap/db"));
    assertThat(claim("c", CLUSTER)).isEqualTo(cluster);
    hasTheData("c");
  }

  /// The database may lack the last entries of the log.
  @Test
  void theFolderOfAnEtcdThatHasRunIsRefused() throws IOException {
    byte[] log = Files.readAllBytes(wal("c"));
    // A record of the kind 3 with a hard state in term 2, and two bytes of padding.
    byte[] state = {8, 3, 26, 2, 8, 2};
    ByteBuffer.wrap(log)
        .order(ByteOrder.LITTLE_ENDIAN)
        .position(END)
        .putLong(state.length | 0x82L << 56)
        .put(state);
    Files.write(wal("c"), log);
    refuses("c", CLUSTER, "has the data of an etcd member");
  }

  /// A member that began a cluster of its own with the data would answer its clients.
  @Test
  void theMembersOfTheRestoreReplaceThoseOfTheFlags() {
    assertThat(claim("c", "c=http://127.0.0.1:2380")).isEqualTo(claim("d", CLUSTER));
  }

  @Test
  void aMemberThatTheRestoreHasNotNamedIsRejected() throws IOException {
    restore("e");
    var flags =
        Flags.parse(
            "--name=e",
            "--data-dir=" + folder.resolve("e"),
            "--initial-advertise-peer-urls=http://127.0.0.1:2580");
    assertThatThrownBy(() -> DataDirectory.claim(flags, new ManualTime()))
        .hasMessageContainingAll("was restored for another member", CLUSTER);
    assertThat(wal("e")).exists();
  }

  /// etcdutl copies the database, verifies it, and then writes the log: the members, then a state.
  @Test
  void anInterruptedRestoreOfEtcdutlIsRejectedAtEachStep() throws IOException {
    String remedy = "Move the directory aside, and restore the backup again";
    var log = ByteBuffer.wrap(Files.readAllBytes(wal("c"))).order(ByteOrder.LITTLE_ENDIAN);
    int cuts = 0;
    for (int at = 0; at < END - 64; at += Long.BYTES + (log.getInt(at) + 7) / 8 * 8, cuts++) {
      Files.write(wal("c"), Arrays.copyOf(log.array(), at));
      refuses("c", CLUSTER, remedy);
    }
    assertThat(cuts).isGreaterThan(3);
    Directories.delete(folder.resolve("c/member/wal"));
    assertThatThrownBy(() -> claim("c", CLUSTER)).hasMessageContaining(remedy);
  }

  @Test
  void aDamagedDatabaseLeavesTheFolderAsItWas() throws IOException {
    Files.write(folder.resolve("c/member/snap/db"), new byte[9000]);
    refuses("c", CLUSTER, "is no backup, or a damaged one");
  }

  private void refuses(String name, String cluster, String message) {
    assertThatThrownBy(() -> claim(name, cluster))
        .isInstanceOf(InvalidSettings.class)
        .hasMessageContaining(message);
    assertThat(wal(name)).exists();
    assertThat(folder.resolve(name).resolve("member.etcd")).doesNotExist();
  }
}
