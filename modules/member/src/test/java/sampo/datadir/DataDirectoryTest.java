package sampo.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.assertj.core.api.AbstractThrowableAssert;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.backup.bolt.Samples;
import sampo.backup.file.BackupFile;
import sampo.backup.file.BackupFile.Digest;
import sampo.config.Identity;
import sampo.config.InvalidSettings;
import sampo.config.Settings;
import sampo.config.flags.Flags;
import sampo.fixture.ManualTime;
import sampo.raft.MemberId;
import sampo.raft.Membership;
import sampo.storage.BackendException;
import sampo.storage.Directories;
import sampo.storage.IoFailure;
import sampo.storage.LevelDbCopy;
import sampo.storage.NativeLevelDb;
import sampo.storage.RecordLog;

/// A data folder belongs to one member of one cluster, and is used as a whole or not at all.
class DataDirectoryTest {

  @TempDir private Path folder;

  private Settings settings(String name, String token) {
    return Flags.parse(
        "--name=" + name,
        "--data-dir=" + folder,
        "--listen-client-urls=http://127.0.0.1:2379",
        "--advertise-client-urls=http://127.0.0.1:2379",
        "--listen-peer-urls=http://127.0.0.1:" + port(name),
        "--initial-advertise-peer-urls=http://127.0.0.1:" + port(name),
        "--initial-cluster-token=" + token,
        "--initial-cluster=a=http://127.0.0.1:2380,b=http://127.0.0.1:2480");
  }

  private static int port(String name) {
    return name.equals("a") ? 2380 : 2480;
  }

  private Path member(String... names) {
    return Path.of(folder.resolve("member").toString(), names);
  }

  private DataDirectory claim() {
    return DataDirectory.claim(settings("a", "t"), new ManualTime());
  }

  /// One life of the member `a`: it opens the journal and the store, confirms the folder and stops.
  private void live() {
    try (var claimed = claim()) {
      RecordLog.open(member("journal"), NativeLevelDb::openVolume, 1 << 20, true).close();
      NativeLevelDb.open(member("store")).close();
      claimed.confirm();
    }
  }

  private void noteDamagedStore() {
    try (var claimed = claim()) {
      claimed.noteFailedStore(new BackendException("a row is corrupt", IoFailure.DAMAGED));
    }
  }

  private AbstractThrowableAssert<?, ?> assertRefused() {
    return assertThatThrownBy(this::claim).isInstanceOf(InvalidSettings.class);
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> all = Files.walk(from)) {
      for (Path path : all.toList()) {
        Files.copy(path, to.resolve(from.relativize(path).toString()));
      }
    }
  }

  private void delete(String part) throws IOException {
    Directories.delete(member(part));
  }

  @Test
  void aMemberCanUseItsFolderAgain() {
    live();
    live();
    claim().close();
  }

  @Test
  void aMemberThatWasKilledAtAnyPointCanUseItsFolderAgain() throws IOException {
    claim().close();
    RecordLog.open(member("journal"), NativeLevelDb::openVolume, 1 << 20, true).close();
    claim().close();
    live();
    var manifest = Files.readAllBytes(member("manifest"));
    live();
    Files.write(member("manifest"), manifest);
    live();
  }

  private static void requireOwn(
      DataDirectory claimed, Settings flags, @Nullable Membership named) {
    claimed.requireOwn(flags, named, "a");
  }

  @Test
  void theFolderOfAnotherMemberOrClusterIsRefused() {
    try (var claimed = claim()) {
      requireOwn(claimed, settings("a", "t"), null);
      assertThatThrownBy(() -> requireOwn(claimed, settings("b", "t"), null))
          .isInstanceOf(InvalidSettings.class)
          .hasMessageContainingAll("belongs to member", "--name", "another --data-dir");
      assertThatThrownBy(() -> requireOwn(claimed, settings("a", "u"), null))
          .isInstanceOf(InvalidSettings.class)
          .hasMessageContaining("--initial-cluster-token");
    }
  }

  /// As in etcd, `--initial-cluster` no longer counts then: the members may have changed since.
  @Test
  void onceTheStoreNamesTheMembersOnlyTheUrlOfThisOneCounts() {
    try (var claimed = claim()) {
      var named = settings("a", "t").initialCluster().membership();
      requireOwn(claimed, settings("a", "u"), named);
      assertThatThrownBy(() -> requireOwn(claimed, settings("b", "t"), named))
          .isInstanceOf(InvalidSettings.class)
          .hasMessageContaining("belongs to member");
    }
  }

  /// A member that began a cluster of its own with the data of another one would answer its
  /// clients.
  @Test
  void aFolderThatWasRestoredForAClusterBeginsNoOther() throws IOException {
    var first = settings("a", "t").initialCluster();
    try (var backup = BackupFile.open(Samples.etcd("3.4.db", folder), Digest.REQUIRED);
        var restored = RestoredDirectory.begin(folder)) {
      assertThatThrownBy(() -> RestoredDirectory.begin(folder))
          .hasMessageContaining("another restore");
      restored.fill(backup, backup.verify(), backup.digest(), 0, new RestoredMembers(first, "a"));
    }
    var alone =
        Flags.parse(
            "--name=a",
            "--data-dir=" + folder,
            "--initial-advertise-peer-urls=http://127.0.0.1:2380");
    try (var claimed = DataDirectory.claim(alone, new ManualTime())) {
      requireOwn(claimed, alone, null);
      assertThat(claimed.settings().initialCluster().membership()).isEqualTo(first.membership());
      assertThat(claimed.settings().memberId()).isEqualTo(first.memberId("a"));
    }
  }

  /// Sampo 0.2 has started in such a directory, and its member may have acknowledged writes.
  @Test
  void aMemberWithDataStartsBesideAnInterruptedRestore() throws IOException {
    live();
    Files.createDirectory(folder.resolve("member.restoring"));
    live();
  }

  @Test
  void theFolderOfARemovedMemberIsRefused() {
    try (var claimed = claim()) {
      var flags = settings("a", "t");
      var rest = flags.initialCluster().membership().without(flags.memberId());
      assertThatThrownBy(() -> requireOwn(claimed, flags, rest))
          .isInstanceOf(InvalidSettings.class)
          .hasMessageContainingAll(
              "has been permanently removed from the cluster", "sampo member add");
    }
  }

  /// A new member may get a store from just before it was added.
  @Test
  void aMemberThatTheStoreDoesNotKnowYetWasNotRemoved() {
    try (var claimed = claim()) {
      var flags = settings("a", "t");
      var before = flags.initialCluster().membership().without(flags.memberId());
      claimed.requireOwn(flags, before, null);
    }
    claim().close();
  }

  @Test
  void onlyAMemberThatJoinsByItselfReplacesTheDataOfARemovedOne() {
    live();
    try (var claimed = claim()) {
      claimed.noteRemoval();
    }
    assertRefused().hasMessageContaining("has been permanently removed from the cluster");
    var auto = settings("a", "t").in(Settings.ClusterState.AUTO);
    assertThatThrownBy(() -> DataDirectory.claim(auto, new ManualTime()))
        .hasMessageContaining("removed");
    assertThat(member("journal")).isNotEmptyDirectory();

    var added =
        new Identity(
            7, new MemberId(9), auto.initialCluster().membership(), Identity.Basis.ASSUMED);
    try (var joined = DataDirectory.claim(auto.identifiedAs(added), new ManualTime())) {
      assertThat(joined.settings().memberId()).isEqualTo(added.member());
      assertThat(member("journal")).doesNotExist();
    }
  }

  @Test
  void aFolderInUseIsRefused() {
    try (var _ = claim()) {
      assertRefused().hasMessageContaining("is in use by another member");
    }
  }

  @Test
  void theFolderOfAnEtcdMemberIsRefusedAndUntouched() throws IOException {
    Files.createFile(Files.createDirectories(member("snap")).resolve("db"));
    Files.createDirectories(member("wal"));
    assertRefused().hasMessageContainingAll("etcd member", "another --data-dir");
    assertThat(member()).isDirectoryNotContaining(path -> path.endsWith("lock"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"journal", "store", "store.old"})
  void dataWithoutAManifestAreRefused(String name) throws IOException {
    Files.createDirectories(member(name));
    assertRefused()
        .hasMessageContainingAll("has no file \"manifest\"", name, "bring the file back");
    assertThat(member("lock")).doesNotExist();
  }

  @Test
  void aDeletedManifestIsNotMadeAnew() throws IOException {
    live();
    Files.delete(member("manifest"));
    assertRefused().hasMessageContaining("has no file \"manifest\"");
    assertThat(member("manifest")).doesNotExist();
  }

  @Test
  void aDamagedManifestIsRefused() throws IOException {
    live();
    String text = Files.readString(member("manifest"));
    Files.writeString(member("manifest"), text.replace("snapshot 0", "snapshot 1"));
    assertRefused().hasMessageContainingAll("is damaged", "checksum");
  }

  @Test
  void theLayoutOfAnotherVersionIsRefused() throws IOException {
    live();
    CheckedText.write(member("manifest"), "sampo data folder, layout 2\n");
    assertRefused().hasMessageContainingAll("another version of Sampo", "layout 2", "layout 1");
  }

  @Test
  void aMissingJournalIsBegunAnew() throws IOException {
    live();
    delete("journal");
    live();
    assertThat(member("journal.damaged")).doesNotExist();
    assertThat(member("journal", "stamp")).exists();
  }

  @Test
  void aDamagedJournalIsKeptBesideANewOne() throws IOException {
    live();
    Files.delete(member("journal", "%019d".formatted(1), "CURRENT"));
    live();
    assertThat(member("journal.damaged", "stamp")).exists();
  }

  /// It may have voted, whatever the other members know. The process may end before it has asked.
  @Test
  void aMemberNeverForgetsThatItHasLostItsJournal() throws IOException {
    live();
    try (var claimed = claim()) {
      assertThat(claimed.hasLostJournal()).isFalse();
    }
    delete("journal");
    live();
    live();
    try (var claimed = claim()) {
      assertThat(claimed.hasLostJournal()).isTrue();
    }
  }

  /// A member may stop before it has written to the new journal.
  @Test
  void aNewJournalIsNoOlderCopy() throws IOException {
    live();
    try (var claimed = claim()) {
      assertThat(claimed.noteDamagedJournal("an event is missing")).isTrue();
    }
    claim().close();
    live();
    live();
    assertThat(member("journal.damaged", "stamp")).exists();
  }

  @Test
  void aDamagedStoreIsKeptBesideANewOne() throws IOException {
    live();
    noteDamagedStore();
    live();
    assertThat(member("store.damaged", "stamp")).exists();
  }

  /// The stamp of the journal names no number before its own, as after an interrupted startup.
  @Test
  void aRestoredStoreDoesNotTakeTheJournalThatItWasUnpackedOver() throws IOException {
    live();
    Files.move(member(), folder.resolve("former"));
    try (var backup = BackupFile.open(Samples.etcd("3.4.db", folder), Digest.REQUIRED);
        var restored = RestoredDirectory.begin(folder)) {
      restored.fill(backup, backup.verify(), backup.digest(), 0, null);
    }
    Files.move(folder.resolve("former/journal"), member("journal"));
    assertRefused().hasMessageContainingAll("journal", "is another member's, or a copy");
  }

  @Test
  void entriesOfOtherProgramsAreNoData() throws IOException {
    for (String name : List.of("@eaDir", "lost+found", ".snapshot")) {
      Files.createDirectories(member(name));
    }
    assertThat(new IdleDirectory(folder).hasData()).isFalse();
    live();
    delete("store");
    Files.createDirectories(member("store", "lost+found"));
    live();
  }

  @Test
  void aRestoreDeletesNoFileOfAnotherProgram() throws IOException {
    Files.createFile(Files.createDirectories(member()).resolve("backup.db"));
    new IdleDirectory(folder).clear();
    assertThat(folder.resolve("member.before-restore/backup.db")).exists();
  }

  @Test
  void aSecondRepairKeepsTheFilesOfTheFirst() throws IOException {
    live();
    for (String mark : new String[] {"first", "second"}) {
      Files.createFile(member("store", mark));
      noteDamagedStore();
      live();
    }
    assertThat(member("store.damaged.1", "first")).exists();
    assertThat(member("store.damaged", "second")).exists();
  }

  @ParameterizedTest
  @ValueSource(strings = {"journal", "store"})
  void anOlderCopyOfAPartIsRefused(String part) throws IOException {
    live();
    copy(member(part), folder.resolve("copy"));
    live();
    delete(part);
    copy(folder.resolve("copy"), member(part));
    assertRefused().hasMessageContainingAll(part, "is another member's, or a copy");
  }

  @ParameterizedTest
  @ValueSource(strings = {"journal", "store"})
  void aPartWithoutItsStampIsRefused(String part) throws IOException {
    live();
    Files.delete(member(part, "stamp"));
    assertRefused().hasMessageContainingAll(part, "is another member's, or a copy");
  }

  /// A copy over another store has ended before that store, or before its file `CURRENT`.
  @ParameterizedTest
  @CsvSource({"stamp CURRENT, is not the last one", "CURRENT, of two different stores"})
  void aStoreThatAnInterruptedCopyHasLeftIsNeitherServedNorRestored(String left, String cause)
      throws IOException {
    live();
    Path other = Files.move(member("store"), folder.resolve("other"));
    // The openings of two new databases are random, and may be close.
    do {
      Directories.delete(member());
      live();
    } while (Math.abs(LevelDbCopy.opening(other) - LevelDbCopy.opening(member("store"))) < 1 << 17);
    for (Path file : Directories.list(other)) {
      String name = file.getFileName().toString();
      if (left.contains(name) || !Files.exists(member("store", name))) {
        Files.copy(file, member("store", name), StandardCopyOption.REPLACE_EXISTING);
      }
    }
    assertRefused()
        .hasMessageContainingAll(cause, "Finish the copy")
        .hasMessageNotContaining("snapshot restore");
    assertThatThrownBy(() -> DirectoryBackup.findStore(folder))
        .hasMessageContainingAll(cause, "give its own path");
    assertThat(DirectoryBackup.findStore(member("store"))).contains(member("store"));
  }

  @Test
  void aMissingStoreIsMadeAgainFromTheLog() throws IOException {
    live();
    Files.writeString(member("store-index", "checkpoint"), "of the old store");
    delete("store");
    claim().close();
    assertThat(member("store-index")).doesNotExist();
  }

  /// A new store gets its stamp only after the journal has been read.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aMemberThatWasKilledWhileItReplacedItsStoreStartsAgain(boolean isMissing)
      throws IOException {
    live();
    noteDamagedStore();
    if (isMissing) {
      delete("store");
    }
    claim().close();
    claim().close();
    NativeLevelDb.open(member("store")).close();
    live();
    Files.delete(member("store", "stamp"));
    assertRefused().hasMessageContaining("is another member's, or a copy");
  }

  /// After a power cut, a new file may have its length but not its content.
  @ParameterizedTest
  @ValueSource(strings = {"manifest", "journal/stamp", "store/stamp"})
  void onlyTheFirstContentOfAFileMayBeZeros(String file) throws IOException {
    claim().close();
    Files.createDirectories(member(file).getParent());
    Files.write(member(file), new byte[52]);
    live();
    assertThat(member()).isDirectoryNotContaining("glob:**.damaged");
    Files.write(member("manifest"), new byte[52]);
    assertRefused().hasMessageContaining("checksum");
  }

  @ParameterizedTest
  @ValueSource(strings = {"journal-index", "store-index"})
  void aForeignIndexIsDropped(String part) throws IOException {
    live();
    copy(member(part), folder.resolve("copy"));
    live();
    delete(part);
    copy(folder.resolve("copy"), member(part));
    claim().close();
    assertThat(member(part)).doesNotExist();
  }

  @Test
  void noOtherUserCanReadTheFolder() throws IOException {
    live();
    Files.setPosixFilePermissions(
        member("store", "CURRENT"), PosixFilePermissions.fromString("rw-rw-rw-"));
    claim().close();
    try (Stream<Path> all = Files.walk(member())) {
      for (Path path : all.toList()) {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
            .as("%s", path)
            .endsWith("------");
      }
    }
  }
}
