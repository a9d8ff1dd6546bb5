package sampo.datadir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import sampo.config.ApplicationConf;
import sampo.config.Identity;
import sampo.config.InvalidSettings;
import sampo.startup.Disk;
import sampo.state.mvcc.RestoredRows;
import sampo.state.mvcc.RevisionBump;
import sampo.storage.BackendException;
import sampo.storage.Directories;

/// The directory `member` before its member starts, for the steps that recover a cluster. None of
/// them deletes data.
///
/// The file `continue-from` is a `CheckedText` with one of three notes:
///
/// - `forcing REVISION`: `--continue-from` is being carried out, with that first new revision.
/// - A value of `--continue-from`: it has been used, and is ignored.
/// - `left`: the member has removed itself.
///
/// `member.staged`, beside `member`, is the data directory of an automatic restore until the others
/// have confirmed that they have no data. An interrupted one is deleted.
public final class IdleDirectory {

  static final String NOTE = "continue-from";
  private static final String FORCING = "forcing";
  private static final String LEFT = "left";
  private static final String STAGED = "member.staged";

  private final Path dataDir;
  private final Path member;

  public IdleDirectory(Path dataDir) {
    this.dataDir = dataDir;
    this.member = DataDirectory.of(dataDir);
  }

  /// Whether a member has run here, or a restore has. Files that are not understood count as data:
  /// [DataDirectory#claim] converts or explains them.
  public boolean hasData() throws IOException {
    if (new EtcdDirectory(member).hasData()) {
      return true;
    }
    var manifest = DirectoryManifest.readIfUnderstood(member);
    if (manifest != null) {
      return (manifest.log() | manifest.store() | manifest.origin()) != 0 || manifest.isRemoved();
    }
    return entries().stream().anyMatch(entry -> !DirectoryManifest.holdsNoData(entry))
        || !CheckedText.isUnwritten(member.resolve(DirectoryManifest.FILE));
  }

  /// The directory as evidence for the startup.
  public Disk read() throws IOException {
    if (!hasData()) {
      return Disk.Vacant.EMPTY;
    }
    var manifest = DirectoryManifest.readIfUnderstood(member);
    String note = Objects.requireNonNullElse(CheckedText.read(member.resolve(NOTE)), "").strip();
    if (manifest != null && manifest.isRemoved()) {
      return note.equals(LEFT)
          ? Disk.Vacant.LEFT
          : new Disk.Removed(
              manifest.cluster(), manifest.member(), StoredMembers.lastPeers(member, manifest));
    }
    // The note of 0.4.0 has no revision.
    return note.matches(FORCING + "( \\d{1,18})?")
        ? new Disk.Continuing(Long.parseLong("0" + note.substring(FORCING.length()).strip()))
        : new Disk.Used(clusterId(), note);
  }

  /// Whether the directory is that of a member with these ids.
  public boolean belongsTo(Identity identity) throws IOException {
    var manifest = DirectoryManifest.readIfUnderstood(member);
    return manifest != null
        && manifest.cluster() == identity.clusterId()
        && manifest.member() == identity.member().value();
  }

  /// The revision of the store that a restore has written.
  public long restoredRevision() {
    try (var store = new StoreFiles(DataDirectory.store(member)).open(ApplicationConf.load())) {
      return new RestoredRows(store).storeRevision();
    }
  }

  /// Applies a [RevisionBump] to the store.
  public void bumpRevision(long firstRevision) throws IOException {
    try (var _ = DirectoryLock.acquire(member, "another member");
        var store = new StoreFiles(DataDirectory.store(member)).open(ApplicationConf.load())) {
      RevisionBump.apply(store, firstRevision);
    } catch (BackendException failed) {
      throw new InvalidSettings(String.valueOf(failed.getMessage()));
    }
  }

  /// The cluster whose member has its data here; 0 for none.
  public long clusterId() throws IOException {
    var manifest = DirectoryManifest.readIfUnderstood(member);
    return manifest == null || manifest.isRemoved() ? 0 : manifest.cluster();
  }

  private List<Path> entries() throws IOException {
    return Directories.isDirectory(member) ? Directories.list(member) : List.of();
  }

  /// Renames the directory to `member.before-SUFFIX`, or to that with a number.
  ///
  /// @return its new path
  public Path moveAside(String suffix) throws IOException {
    Path aside = dataDir.resolve("member.before-" + suffix);
    for (int number = 2; Directories.exists(aside); number++) {
      aside = dataDir.resolve("member.before-%s-%d".formatted(suffix, number));
    }
    try (var lock = DirectoryLock.acquire(member, "another member")) {
      lock.allowRemoval();
      Directories.renameDurably(member, aside);
    }
    return aside;
  }

  /// Deletes what an earlier restore has left in its data directory.
  ///
  /// @return the data directory for a restore that counts only after [#acceptStaged]
  public Path clearStaged() throws IOException {
    Path staged = dataDir.resolve(STAGED);
    if (Directories.exists(staged)) {
      Directories.delete(staged);
    }
    return staged;
  }

  /// Puts the restored data in place. The directory must have no data ([#hasData]).
  public void acceptStaged() throws IOException {
    clear();
    Directories.renameDurably(DataDirectory.of(dataDir.resolve(STAGED)), member);
    var _ = clearStaged();
  }

  /// Removes a directory without data. It is moved aside if it has anything of another program.
  void clear() throws IOException {
    if (entries().stream().allMatch(DirectoryManifest::isDisposable)) {
      Directories.delete(member);
    } else {
      var _ = moveAside("restore");
    }
  }

  /// Notes durably that the cluster has had a leader with this value of `--continue-from`.
  public void noteVoid(String value) throws IOException {
    CheckedText.replace(member.resolve(NOTE), value + "\n");
  }

  /// Makes the directory [Disk.Continuing], durably.
  public void noteContinuing(long firstRevision) throws IOException {
    CheckedText.replace(member.resolve(NOTE), FORCING + " " + firstRevision + "\n");
  }

  /// Makes the directory of a member that has removed itself [Disk.Vacant#LEFT], durably.
  public void noteLeft() throws IOException {
    CheckedText.replace(member.resolve(NOTE), LEFT + "\n");
  }

  /// Deletes any note, durably.
  public void clearNote() throws IOException {
    if (Files.deleteIfExists(member.resolve(NOTE))) {
      Directories.sync(member);
    }
  }
}
