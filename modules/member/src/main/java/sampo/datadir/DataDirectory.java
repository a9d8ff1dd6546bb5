package sampo.datadir;

import actors.peers.RemovedFromCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.config.InvalidSettings;
import sampo.config.Settings;
import sampo.raft.Membership;
import sampo.storage.BackendException;
import sampo.storage.Directories;
import sampo.storage.IoFailure;
import sampo.storage.LevelDbCopy;
import sampo.storage.OpenedDirectory;
import sampo.util.time.Time;

/// The folder `member` of a data folder, which only its own member may use, and only as a whole.
///
/// A member with the log of another one could vote twice in a term; one with another store would
/// serve other data than its peers.
///
/// 1. [#claim] locks the directory ([DirectoryLock]) and finds out whose it is ([DirectoryOwner]).
///    Nothing is opened before. If another member has sent its store, that one replaces the store
///    here. Damaged parts are replaced too, if the other members have the data ([DirectoryRepair]).
/// 2. [#settings] also names the ids of the member, and the snapshot that the cluster began with.
///    [#requireOwn] compares them with the flags ([OwnerCheck]).
/// 3. [#confirm] gives all parts a new number, once they have been opened and read.
///
/// The member writes and repairs nothing in a directory that has replaced this one
/// ([OpenedDirectory]), or whose manifest a copy has overwritten ([#isKnown]).
public final class DataDirectory implements AutoCloseable {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  private final Path folder;
  private final Settings settings;
  private final DirectoryLock lock;
  private final ReceivedStore received;
  private final DirectoryOwner owner;
  private final CurrentMembers members;
  private final List<OpenedDirectory> opened = new CopyOnWriteArrayList<>();
  private volatile DirectoryManifest manifest;

  private DataDirectory(Path folder, DirectoryOwner owner, DirectoryLock lock, Time time) {
    this.folder = folder;
    this.owner = owner;
    this.settings = owner.settings();
    this.members = new CurrentMembers(folder, owner);
    this.lock = lock;
    this.received = new ReceivedStore(folder, time);
    this.manifest = owner.manifest().of(settings);
  }

  /// The folder of all data of a member.
  public static Path of(Path dataDir) {
    return dataDir.resolve("member");
  }

  /// Tells an operator what to do with a directory that a member cannot use.
  static String lost(Path member) {
    return "see docs/operations.md, \"When a member has lost its data\". " + restore(member);
  }

  /// Names the command that takes the data from a directory that a member cannot use.
  public static String restore(Path member) {
    return ("If no other member has the data, \"sampo snapshot restore %s --data-dir NEW\" restores"
            + " what is whole in this directory")
        .formatted(member.getParent() == null ? "." : member.getParent());
  }

  public static Path journal(Path member) {
    return member.resolve("journal");
  }

  public static Path journalIndex(Path member) {
    return member.resolve("journal-index");
  }

  public static Path store(Path member) {
    return member.resolve("store");
  }

  public static Path storeIndex(Path member) {
    return member.resolve("store-index");
  }

  /// Locks the folder of a member, and creates it if it does not exist.
  ///
  /// @param settings have the ids for a directory without data, see `sampo.startup`
  /// @throws InvalidSettings if it belongs to another member, is not whole or cannot be used; the
  ///   message says why and what to do
  public static DataDirectory claim(Settings settings, Time time) {
    Path folder = of(settings.dataDir());
    try {
      prepare(folder, settings);
      var lock = DirectoryLock.acquire(folder, "another member");
      try {
        requireNoSecondCluster(folder);
        var claimed = new DataDirectory(folder, DirectoryOwner.find(folder, settings), lock, time);
        claimed.received.putInPlace(claimed.manifest.store());
        claimed.manifest = claimed.repair().run();
        if (!claimed.owner.manifest().hasRun() || !settings.security().peers().isForAllUrls()) {
          StoredSecrets.begin(folder);
        }
        PrivateFiles.restrictAll(folder);
        claimed.manifest.write(folder);
        claimed.opened.add(new OpenedDirectory(folder));
        return claimed;
      } catch (IOException | RuntimeException | Error refused) {
        lock.close();
        throw refused;
      }
    } catch (IOException e) {
      throw new InvalidSettings(IoFailure.explain(folder, e));
    }
  }

  /// Converts or creates the directory. One that is rejected stays as it was.
  private static void prepare(Path folder, Settings settings) throws IOException {
    new EtcdDirectory(folder).takeOver(settings);
    RestoredDirectory.requireFinished(folder);
    if (Directories.isDirectory(folder)
        && !Directories.exists(folder.resolve(DirectoryManifest.FILE))) {
      DirectoryManifest.requireUnused(folder);
    }
    PrivateFiles.createFolder(folder);
  }

  /// Compares the flags with the folder.
  ///
  /// @param membership the members that the store names; null if it names none
  /// @param name the name that this member has published; null if it has published none
  /// @throws InvalidSettings if the folder belongs to another member, or this one was removed
  public void requireOwn(Settings given, @Nullable Membership membership, @Nullable String name) {
    if (membership != null && name != null && !membership.contains(settings.memberId())) {
      noteRemoval();
      throw new InvalidSettings(folder + ": " + RemovedFromCluster.explain(settings.memberId()));
    }
    var check = new OwnerCheck(folder, settings, manifest, owner.restored());
    var stored = owner.stored();
    if (stored != null) {
      check.require(given, stored.members(), given.name().equals(name) ? name : stored.name());
    } else {
      check.require(given, membership, name);
    }
  }

  // -- the life of a claimed folder

  /// The settings of the member, with the snapshot that its cluster began with.
  public Settings settings() {
    return settings;
  }

  /// The members that the next startup will find here.
  public CurrentMembers members() {
    return members;
  }

  /// Whether a journal of this member was ever replaced by an empty one.
  public boolean hasLostJournal() {
    return manifest.hasLostJournal();
  }

  /// The place for a store that another member sends.
  public ReceivedStore received() {
    return received;
  }

  /// Lets the store that another member has sent replace the one that was in use, at the next
  /// start. To be called after both were closed.
  ///
  /// @param applied the index of the last entry that the store in use has applied
  public void acceptReceived(long applied) {
    try {
      received.accept(applied, manifest.store());
    } catch (IOException e) {
      LOGGER.warn("the received store cannot be used: {}", IoFailure.explain(folder, e));
    }
  }

  private DirectoryRepair repair() {
    // The data of a member that gives the others up are the only ones.
    boolean givesOthersUp = settings.service().membership().forceNewCluster();
    return new DirectoryRepair(folder, members.hasOtherVoter() && !givesOthersUp, manifest);
  }

  /// Tells an operator why the store has failed and what to do.
  public String explain(BackendException failure) {
    String what = String.valueOf(failure.getMessage());
    boolean needsOperator = failure.trouble() == IoFailure.DAMAGED && !repairsStore();
    return needsOperator ? what + ". " + repair().advice() : what;
  }

  /// The fault of a file that says whose data these are, for which the next startup would reject
  /// the journal or the store. To be called after [#confirm].
  public Optional<String> lostRecord() throws IOException {
    if (!hasManifest()) {
      return Optional.of(folder.resolve(DirectoryManifest.FILE) + " is missing or was changed");
    }
    for (var part :
        Map.of(journal(folder), manifest.log(), store(folder), manifest.store()).entrySet()) {
      if (new StampedDirectory(part.getKey()).state(part.getValue())
          != StampedDirectory.State.OWN) {
        return Optional.of("the file stamp in " + part.getKey() + " is missing or was changed");
      }
    }
    return Optional.empty();
  }

  private boolean hasManifest() throws IOException {
    var found = DirectoryManifest.readIfUnderstood(OpenedDirectory.require(folder));
    return found != null && found.log() == manifest.log() && found.store() == manifest.store();
  }

  /// Whether the directory still has the data of this startup. Otherwise a restart within this
  /// process would repair other data, or take the directory for that of a new member.
  public boolean isKnown() {
    try {
      return hasManifest();
    } catch (IOException unknown) {
      return false;
    }
  }

  /// See [OpenedDirectory#takeSavedLog].
  public boolean takeSavedLog() {
    return opened.getFirst().takeSavedLog();
  }

  /// Whether the next start replaces the store if it is damaged.
  public boolean repairsStore() {
    return repair().repairsStore();
  }

  /// Notes damage of the journal, which was found after [#claim].
  ///
  /// @return whether the next start replaces the journal
  public boolean noteDamagedJournal(String damage) {
    return repair().repairsJournal() && noteDamage(journal(folder), manifest.log(), damage);
  }

  /// If the store is damaged, keeps the member from starting with it again, although most of the
  /// rows may still be readable.
  public void noteFailedStore(BackendException failure) {
    if (failure.trouble() == IoFailure.DAMAGED) {
      var _ = noteDamage(store(folder), manifest.store(), String.valueOf(failure.getMessage()));
    }
  }

  private boolean noteDamage(Path part, long number, String damage) {
    try {
      boolean isOwn = hasManifest();
      if (isOwn) {
        new StampedDirectory(part).noteDamage(damage, number);
      }
      return isOwn;
    } catch (IOException e) {
      LOGGER.warn("the damage of {} could not be noted: {}", part, e.getMessage());
      return false;
    }
  }

  /// Notes that the log and the store of this folder have been read, and are used from now on.
  ///
  /// @throws InvalidSettings if the folder cannot be written
  public void confirm() {
    var random = new SecureRandom();
    try {
      long log = number(random);
      long store = (LevelDbCopy.opening(store(folder)) << 32) | (number(random) & 0xffff_ffffL);
      // The journal comes second, see DirectoryRepair.
      new StampedDirectory(store(folder)).stamp(store, manifest.store());
      new StampedDirectory(storeIndex(folder)).stamp(store, manifest.store());
      new StampedDirectory(journal(folder)).stamp(log, manifest.log());
      new StampedDirectory(journalIndex(folder)).stamp(log, manifest.log());
      opened.add(new OpenedDirectory(store(folder)));
      opened.add(new OpenedDirectory(journal(folder)));
      var confirmed = manifest.with(log, store);
      confirmed.write(folder);
      manifest = confirmed;
      members.open(store);
    } catch (IOException e) {
      throw new InvalidSettings(IoFailure.explain(folder, e));
    }
  }

  /// A random number that is not 0, which stands for none.
  static long number(SecureRandom random) {
    return random.nextLong() | 1;
  }

  /// Notes that this member was removed from its cluster, so that no start uses the data again.
  public void noteRemoval() {
    try {
      manifest = manifest.ofRemoved();
      manifest.write(folder);
    } catch (IOException e) {
      LOGGER.warn("the removal could not be noted: {}", IoFailure.explain(folder, e));
    }
  }

  /// Notes that these data are of a second cluster beside that of the peers. A restart would
  /// otherwise serve them until it hears a peer again.
  public void noteSecondCluster(String reason) {
    try {
      CheckedText.replace(secondCluster(folder), reason + "\n");
    } catch (IOException e) {
      LOGGER.warn("the second cluster could not be noted: {}", IoFailure.explain(folder, e));
    }
  }

  private static void requireNoSecondCluster(Path folder) throws IOException {
    String reason = CheckedText.read(secondCluster(folder));
    if (reason != null) {
      throw new InvalidSettings(
          "%s. To serve these data instead, stop the other members and delete %s"
              .formatted(reason.strip(), secondCluster(folder)));
    }
  }

  private static Path secondCluster(Path folder) {
    return folder.resolve("second-cluster");
  }

  /// Releases the folder, after all files in it have been closed.
  @Override
  public void close() {
    members.close();
    opened.forEach(OpenedDirectory::close);
    lock.close();
  }
}
