package sampo.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static sampo.cli.SnapshotCommandTest.run;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.cli.SnapshotCommandTest.Ran;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.fixture.Defaults;
import sampo.fixture.Nodes;
import sampo.state.lease.Lease;
import sampo.state.lease.LeaseTable;
import sampo.state.mvcc.Store;
import sampo.storage.Backend;
import sampo.storage.JavaLevelDb;
import sampo.storage.NativeLevelDb;

/// `sampo snapshot restore` and `status` take the directory of a member. `LevelDbCopyTest` has the
/// files of different moments.
final class DirectoryRestoreTest {

  private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

  private final Nodes nodes = new Nodes();
  private final Path data = nodes.directory.resolve("m1");
  private final Path store = data.resolve("member/store");
  private final Path target = nodes.directory.resolve("restored");

  DirectoryRestoreTest() throws IOException {}

  @AfterEach
  void close() {
    nodes.close();
  }

  private static PutRequest put(long revision) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8("%06d".formatted(revision)))
        .build();
  }

  /// Writes the revisions 2 and 3 into one table, 4 and 5 into another, and 6 into the log. Each
  /// comes with a lease.
  private void writeStore(boolean isNative) {
    Backend backend = isNative ? NativeLevelDb.open(store) : JavaLevelDb.open(store);
    try (var written = Store.open(backend, Defaults.storeLimits())) {
      for (int revision = 2; revision <= 6; revision++) {
        var batch = written.begin();
        var lease = new Lease(revision, 0, 60, 0);
        var _ = batch.put(put(revision));
        batch.putRow(LeaseTable.TABLE, lease.rowKey(), lease.row());
        batch.commit(revision, 1);
        if (revision % 2 == 1) {
          backend.deleteObsoleteFiles();
        }
      }
    }
  }

  private List<Path> files(Path directory, String suffix) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
    }
  }

  private Ran restore(Path source, Path into, String... flags) {
    var words = new ArrayList<>(List.of("snapshot", "restore", source.toString()));
    words.addAll(List.of("--data-dir=" + into, "--bump-revision=0"));
    words.addAll(List.of(flags));
    return run(words.toArray(String[]::new));
  }

  /// @return the number of leases
  private static int assertRestored(Ran ran, Path into, int revision) {
    assertThat(ran.out()).as(ran.err()).startsWith("restored revision %d,".formatted(revision));
    assertThat(ran.err()).contains("is whole up to revision " + revision);
    var backend = JavaLevelDb.open(into.resolve("member/store"));
    try (var restored = Store.open(backend, Defaults.storeLimits())) {
      var all = RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).build();
      assertThat(restored.view().revision()).isEqualTo(revision);
      assertThat(restored.view().range(all).getKvsList().stream().map(each -> each.getKey()))
          .isEqualTo(IntStream.rangeClosed(2, revision).mapToObj(i -> put(i).getKey()).toList());
      return restored.rows(LeaseTable.TABLE).size();
    }
  }

  private Map<Path, String> describe(Path directory) throws IOException {
    var described = new TreeMap<Path, String>();
    for (Path file : files(directory, "")) {
      int hash = Files.isDirectory(file) ? 0 : Arrays.hashCode(Files.readAllBytes(file));
      described.put(file, hash + " " + Files.readAttributes(file, "unix:ctime,mode,nlink"));
    }
    return described;
  }

  @Test
  void aTargetWithAVariableThatNoShellHasExpandedIsRejected() {
    writeStore(false);
    Path into = nodes.directory.resolve("${DATA}/new");
    assertThat(restore(data, into).err()).contains("nothing has expanded");
    assertThat(into.getParent()).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void eachLevelOfADirectoryGivesTheSameStateAndStaysUnchanged(boolean isNative)
      throws IOException {
    writeStore(isNative);
    for (Path file : files(store, "")) {
      if (Files.isRegularFile(file)) {
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r--------"));
      }
    }
    var before = describe(data);
    var manifests = new ArrayList<String>();
    for (Path source : List.of(data, data.resolve("member"), store)) {
      Path into = target.resolve(source.getFileName());
      Ran ran = restore(source, into, "--skip-hash-check=" + source.equals(store));
      assertThat(assertRestored(ran, into, 6)).isEqualTo(5);
      assertThat(ran.err()).doesNotContain("warning");
      assertThat(into.resolve("member")).isDirectoryNotContaining("glob:**/sampo-store*");
      manifests.add(Files.readString(into.resolve("member/manifest")));
    }
    assertThat(manifests).as("members of one cluster").containsOnly(manifests.getFirst());
    assertThat(run("snapshot", "status", data.toString()).out()).matches("(?s)\\w+, 6, 5, .*");
    assertThat(describe(data)).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aStoreWithoutItsLogIsRestoredWithAWarning(boolean isNative) throws IOException {
    writeStore(isNative);
    Path log = files(store, ".log").getFirst();
    Files.delete(log);
    Ran ran = restore(data, target);
    assertThat(assertRestored(ran, target, 5)).isEqualTo(4);
    assertThat(ran.err())
        .contains("may have had later writes: %s is missing".formatted(log.getFileName()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aHoleIsRejectedUnlessTheRevisionBeforeItIsNamed(boolean isNative) throws IOException {
    writeStore(isNative);
    Path table = files(store, ".sst").getLast();
    Files.delete(table);
    for (Ran ran :
        List.of(
            restore(data, target),
            restore(data, target, "--skip-hash-check"),
            run("snapshot", "status", data.toString()))) {
      assertThat(ran.exit()).isOne();
      assertThat(ran.err())
          .contains("has a hole: " + table.getFileName() + " is missing", "--to=3");
    }
    assertThat(restore(data, target, "--to=6").err()).contains("only to revision 3");
    assertThat(restore(data, target, "--to=10m").exit()).isEqualTo(128);
    assertThat(target).doesNotExist();
    assertThat(assertRestored(restore(data, target, "--to=3"), target, 3)).isEqualTo(2);
  }

  @Test
  void aStoreWithoutAWholeRevisionIsNotRestoredAsEmpty() throws IOException {
    writeStore(true);
    Path table = files(store, ".sst").getFirst();
    Files.write(table, Arrays.copyOf(Files.readAllBytes(table), 100));
    Ran ran = restore(data, target, "--to=1");
    assertThat(ran.exit()).isOne();
    assertThat(ran.err())
        .contains("no whole revision: " + table.getFileName() + " is incomplete or corrupt");
    assertThat(target).doesNotExist();
  }

  @Test
  void aMissingStoreIsNamed() throws IOException {
    Files.createFile(Files.createDirectories(store.getParent()).resolve("manifest"));
    assertThat(restore(data, target).err()).contains(store + " is missing or empty");
  }

  @Test
  void corruptionThatTheMemberHasFoundIsReported() throws IOException {
    writeStore(true);
    Files.writeString(store.resolve("damaged"), "a row is corrupt");
    assertThat(restore(data, target).err()).containsPattern("warning: .* a row is corrupt");
  }

  /// Up to ten flushes, and the compactions that they cause, run beside each restore.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aStoreInUseIsRestoredWithEveryEarlierWrite(boolean isNative) {
    Backend backend = isNative ? NativeLevelDb.open(store) : JavaLevelDb.open(store);
    try (var written = Store.open(backend, Defaults.storeLimits())) {
      for (int round = 0; round < 3; round++) {
        Path into = target.resolve("round" + round);
        writeAndFlush(written, backend);
        long before = written.view().revision();
        var restore = CompletableFuture.supplyAsync(() -> restore(data, into));
        for (int flushes = 0; flushes < 10 && !restore.isDone(); flushes++) {
          writeAndFlush(written, backend);
        }
        Ran ran = restore.join();
        assertThat(ran.exit()).as(ran.err()).isZero();
        int revision = Integer.parseInt(ran.out().split("[ ,]", -1)[2]);
        assertThat(revision).isGreaterThanOrEqualTo((int) before);
        var _ = assertRestored(ran, into, revision);
      }
    }
  }

  private static void writeAndFlush(Store store, Backend backend) {
    for (int i = 0; i < 20; i++) {
      var batch = store.begin();
      var _ = batch.put(put(store.view().revision() + 1));
      batch.commit(store.appliedIndex() + 1, 1);
      if (i == 10) {
        backend.deleteObsoleteFiles();
      }
    }
  }

  @Test
  void laterEntriesOfTheJournalAreReported() throws Exception {
    nodes.startCluster(1);
    var kv = nodes.nodes.getFirst().kv();
    var _ = kv.put(put(2)).join();
    Path copy = Files.createDirectories(nodes.directory.resolve("copy/store"));
    for (Path file : files(store, "")) {
      if (file.toString().matches(".*(CURRENT|MANIFEST-\\d+|\\.log|\\.sst)")) {
        Files.copy(file, copy.resolve(file.getFileName()));
      }
    }
    var _ = kv.put(put(3)).join();
    nodes.nodes.getFirst().close();
    Files.createSymbolicLink(copy.resolveSibling("journal"), store.resolveSibling("journal"));

    Ran older = restore(copy.getParent(), target.resolve("older"));
    Ran whole = restore(data, target.resolve("whole"));

    var _ = assertRestored(older, target.resolve("older"), 2);
    assertThat(older.err()).contains("the journal has entries after this state");
    var _ = assertRestored(whole, target.resolve("whole"), 3);
    assertThat(whole.err()).doesNotContain("warning");
  }
}
