package sampo.node.datadir;

import actors.peers.RemovedFromCluster;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.config.HttpUrl;
import sampo.config.Identity;
import sampo.config.InvalidSettings;
import sampo.config.Settings;
import sampo.raft.MemberId;
import sampo.raft.Membership;
import sampo.storage.BackendException;
import sampo.storage.Directories;
import sampo.storage.IoFailure;

/// The folder `member` of a data folder, which only its own member may use, and only as a whole.
///
/// A member with the log of another one could vote twice in a term; one with another store would
/// serve other data than its peers.
///
/// 1. [#claim] locks the folder and reads whose it is. Nothing is opened before. If another member
///    has sent its store, that one replaces the store here. Damaged parts are replaced too, if the
///    other members have the data ([DirectoryRepair]).
/// 2. [#settings] also names the ids of the member, and the snapshot that the cluster began with.
///    [#requireOwn] compares them with the flags.
/// 3. [#confirm] gives all parts a new number, once they have been opened and read.
public final class DataDirectory implements AutoCloseable {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  static final String LOCK = "lock";

  /// The names that a folder without data may contain.
  private static final Set<String> NO_DATA = Set.of(LOCK, DirectoryManifest.FILE, "lost+found");

  static final String LOST = "see docs/operations.md, \"When a member has lost its data\"";

  private final Path folder;
  private final Settings settings;
  private final FileChannel lock;
  private final ReceivedStore received;
  private final @Nullable RestoredMembers restored;
  private DirectoryManifest manifest;

  private DataDirectory(
      Path folder,
      Settings settings,
      FileChannel lock,
      DirectoryManifest manifest,
      @Nullable RestoredMembers restored) {
    this.restored = restored;
    this.folder = folder;
    this.settings = settings;
    this.lock = lock;
    this.received = new ReceivedStore(folder);
    this.manifest = manifest;
  }

  /// The folder of all data of a member.
  public static Path of(Path dataDir) {
    return dataDir.resolve("member");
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

  /// Asks the members of an existing cluster for the ids of this one, which joins it.
  public interface Joining {

    /// @return null if no cluster runs, and this member may begin it
    /// @param settings say whether it may
    @Nullable Identity find(Settings settings);
  }

  /// Locks the folder of a member, and creates it if it does not exist.
  ///
  /// @param joining is asked if the folder has no data and the cluster exists
  /// @throws InvalidSettings if it belongs to another member, is not whole or cannot be used; the
  ///   message says why and what to do
  public static DataDirectory claim(Settings settings, Joining joining) {
    Path folder = of(settings.dataDir());
    FileChannel lock = null;
    try {
      prepare(folder, settings);
      lock = lock(folder, "another member");
      DirectoryManifest found = manifest(folder);
      var restored = found.origin() == 0 || found.isRemoved() ? null : restoredMembers(folder);
      if (restored != null && found.isAsRestored() && !Files.exists(journal(folder))) {
        restored = beginWith(restored, settings, folder);
        found = restored.identify(found);
      }
      Settings own;
      if (found.isRemoved()) {
        own = joinAgain(folder, settings, found, joining);
        found = DirectoryManifest.EMPTY;
      } else if (restored != null) {
        own = belonging(settings, found, restored);
      } else {
        own = belonging(folder, settings, found, joining);
      }
      var claimed = new DataDirectory(folder, own, lock, found.of(own), restored);
      claimed.received.putInPlace();
      claimed.manifest = new DirectoryRepair(folder, own, claimed.manifest).run();
      PrivateFiles.restrictAll(folder);
      claimed.manifest.write(folder);
      return claimed;
    } catch (IOException e) {
      close(lock);
      throw new InvalidSettings(IoFailure.explain(folder, e));
    } catch (RuntimeException refused) {
      close(lock);
      throw refused;
    }
  }

  /// Converts or creates the directory. One that is rejected stays as it was.
  private static void prepare(Path folder, Settings settings) throws IOException {
    new EtcdDirectory(folder).takeOver(settings);
    RestoredDirectory.requireFinished(folder);
    if (Files.isDirectory(folder) && !Files.exists(folder.resolve(DirectoryManifest.FILE))) {
      requireUnused(folder);
    }
    PrivateFiles.createFolder(folder);
  }

  private static @Nullable RestoredMembers restoredMembers(Path folder) throws IOException {
    try {
      return RestoredMembers.read(folder);
    } catch (CheckedText.Damaged corrupt) {
      throw new InvalidSettings(
          "%s is %s: remove that file, and give the member the --initial- flags of its restore"
              .formatted(folder, corrupt.getMessage()));
    }
  }

  /// Decides at the first startup after a restore who the members are.
  private static RestoredMembers beginWith(RestoredMembers restored, Settings flags, Path folder)
      throws IOException {
    var first = restored.startedWith(flags, folder);
    first.write(folder);
    var listed = flags.initialCluster().members();
    if (listed.size() > 1 && !listed.equals(first.cluster().members())) {
      LOGGER.warn(
          "the cluster begins with the members of the restore, {}, and not with those of"
              + " --initial-cluster. Add others with \"sampo member add\"",
          first.text());
    }
    return first;
  }

  /// @param holder names the process that may hold the lock, for the error
  static FileChannel lock(Path folder, String holder) throws IOException {
    Path file = folder.resolve(LOCK);
    FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    FileLock lock = null;
    try {
      lock = channel.tryLock();
    } catch (OverlappingFileLockException inThisProcess) {
      // Refused below, as for another process.
    } finally {
      if (lock == null) {
        channel.close();
      }
    }
    if (lock == null) {
      throw new InvalidSettings(
          folder + " is in use by " + holder + ": stop it, or give another --data-dir");
    }
    return channel;
  }

  private static DirectoryManifest manifest(Path folder) throws IOException {
    try {
      DirectoryManifest found = DirectoryManifest.read(folder);
      if (found != null) {
        return found;
      }
      requireUnused(folder);
      DirectoryManifest.EMPTY.write(folder);
      Directories.sync(folder);
      return DirectoryManifest.EMPTY;
    } catch (DirectoryManifest.OtherLayout other) {
      throw new InvalidSettings(
          "%s was written by another version of Sampo: %s; start that version"
              .formatted(folder, other.getMessage()));
    } catch (CheckedText.Damaged damaged) {
      throw new InvalidSettings(
          "%s is damaged (%s): bring back its file %s from a copy, or move the folder away; %s"
              .formatted(folder, damaged.getMessage(), DirectoryManifest.FILE, LOST));
    }
  }

  private static void requireUnused(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      List<String> others =
          files
              .map(file -> file.getFileName().toString())
              .filter(name -> !NO_DATA.contains(name))
              .sorted()
              .toList();
      if (!others.isEmpty()) {
        throw new InvalidSettings(
            ("%s has no file \"%s\", which says whose data these are, but it has %s: bring the file"
                    + " back, or give an empty --data-dir; if they were a member's only data, %s")
                .formatted(folder, DirectoryManifest.FILE, others, LOST));
      }
    }
  }

  /// Lets a member that was removed join the cluster anew. Its data stay until the others have
  /// added it, because there may be no others.
  ///
  /// @throws InvalidSettings if the settings do not say that the member joins by itself
  private static Settings joinAgain(
      Path folder, Settings settings, DirectoryManifest removed, Joining joining)
      throws IOException {
    if (!settings.initialClusterState().joinsByItself()) {
      throw new InvalidSettings(
          folder + ": " + RemovedFromCluster.explain(new MemberId(removed.member())));
    }
    LOGGER.info("{} has the data of a member that was removed. This member joins anew", folder);
    var joins = settings.in(Settings.ClusterState.JOINING);
    var joined = belonging(folder, joins, DirectoryManifest.EMPTY, joining);
    clear(folder);
    return joined;
  }

  /// Deletes the data of a member that was removed, after the others have added it again.
  private static void clear(Path folder) throws IOException {
    try (Stream<Path> all = Files.list(folder)) {
      for (Path data : all.filter(Files::isDirectory).toList()) {
        new StampedDirectory(data).delete();
      }
    }
    Files.deleteIfExists(folder.resolve(RestoredMembers.FILE));
    DirectoryManifest.EMPTY.write(folder);
  }

  /// Adds to the settings what only the folder knows, or what only the other members know.
  private static Settings belonging(
      Path folder, Settings given, DirectoryManifest manifest, Joining joining) throws IOException {
    Settings settings = given.beganWith(manifest.origin());
    boolean hasRun = manifest.store() != 0;
    if (manifest.isClaimed() && (hasRun || !joins(settings, manifest))) {
      var self = new MemberId(manifest.member());
      boolean isInFlags = settings.initialCluster().membership().contains(self);
      return settings.identifiedAs(
          new Identity(
              clusterId(given, manifest), self, isInFlags ? null : JoinedMembers.read(folder)));
    }
    var joined = joins(settings, manifest) ? joining.find(settings) : null;
    if (joined != null && joined.members() != null) {
      JoinedMembers.write(folder, joined.members());
    }
    return joined == null ? settings : settings.identifiedAs(joined);
  }

  /// Adds to the settings the ids and the members of a restore.
  private static Settings belonging(
      Settings given, DirectoryManifest manifest, RestoredMembers restored) {
    var members = restored.cluster().membership();
    var ids = new Identity(clusterId(given, manifest), new MemberId(manifest.member()), members);
    return restored.complete(given).beganWith(manifest.origin()).identifiedAs(ids);
  }

  private static boolean joins(Settings settings, DirectoryManifest manifest) {
    return settings.initialClusterState() != Settings.ClusterState.NEW
        && manifest.origin() == 0
        && (settings.initialCluster().members().size() > 1
            || (settings.initialClusterState().joinsByItself()
                && settings.service().membership().leaveOnScaleIn()));
  }

  /// A member that gives the others up belongs to a new cluster, so that none of them can return.
  private static long clusterId(Settings given, DirectoryManifest manifest) {
    if (!given.service().membership().forceNewCluster()) {
      return manifest.cluster();
    }
    long forced = number(new SecureRandom());
    LOGGER.warn(
        "--force-new-cluster: this member gives all others up, and goes on alone as cluster {}."
            + " Start it without this flag from now on, and add new members",
        Long.toHexString(forced));
    return forced;
  }

  /// Compares the flags with the folder.
  ///
  /// @param membership the members that the store names; null if it names none
  /// @param name the name that this member has published; null if it has published none
  /// @throws InvalidSettings if the folder belongs to another member, or this one was removed
  public void requireOwn(Settings given, @Nullable Membership membership, @Nullable String name) {
    boolean isOwn =
        membership == null
            ? isOwnByFlags(given)
            : isOwnByMembership(
                restored == null ? given : restored.complete(given), membership, name);
    if (!isOwn) {
      Settings flags = given.beganWith(manifest.origin());
      throw new InvalidSettings(
          "%s belongs to %s, and these flags describe %s: give the flags it was first started with"
                  .formatted(
                      folder,
                      owner(manifest.member(), manifest.cluster()),
                      owner(flags.memberId().value(), flags.initialCluster().clusterId()))
              + " (--initial-cluster, --initial-cluster-token, --name), or another --data-dir");
    }
  }

  /// Until the store names the members, the flags must describe the member and the cluster in the
  /// manifest. A member that joins a cluster has its ids from the others, so its flags prove
  /// nothing. If a restore has named the members, the flags must only describe this one.
  private boolean isOwnByFlags(Settings given) {
    if (restored != null) {
      return restored.isOwner(given) || given.name().equals(restored.name());
    }
    Settings flags = given.beganWith(manifest.origin());
    boolean joins = given.initialClusterState() != Settings.ClusterState.NEW;
    boolean isSameCluster = manifest.cluster() == flags.initialCluster().clusterId();
    boolean hasLostStore = manifest.store() != 0 && !manifest.isAsRestored();
    return joins
        || (settings.memberId().equals(flags.memberId()) && (isSameCluster || hasLostStore));
  }

  /// Once the store names the members, the URL of this member must not be that of another one, and
  /// the name and the URL must not both have changed.
  ///
  /// @throws InvalidSettings if this member was removed
  private boolean isOwnByMembership(Settings given, Membership membership, @Nullable String name) {
    var self = settings.memberId();
    if (!membership.contains(self)) {
      if (name == null) {
        // The store of another member, from just before this one was added.
        return true;
      }
      noteRemoval();
      throw new InvalidSettings(folder + ": " + RemovedFromCluster.explain(self));
    }
    var own = given.initialAdvertisePeerUrls().stream().map(HttpUrl::text).toList();
    boolean hasMoved = own.stream().noneMatch(membership.urlsOf(self)::contains);
    boolean isAnother =
        membership.peersOf(self).stream()
            .anyMatch(peer -> membership.urlsOf(peer).stream().anyMatch(own::contains));
    if (isAnother || (hasMoved && !given.name().equals(name))) {
      return false;
    }
    warnIfMoved(hasMoved, given.name(), membership.urlsOf(self), own);
    return true;
  }

  /// The other members may know the new URL already, although this one has not heard of it.
  private static void warnIfMoved(
      boolean hasMoved, String name, List<String> urls, List<String> own) {
    if (hasMoved) {
      LOGGER.warn(
          "the others have expected this member at {}, and its flags say {}: unless that was"
              + " changed in the meantime, do so with \"sampo member update {} {}\". If most"
              + " members have new addresses, that needs all of them first: start each with an"
              + " --initial-cluster that has the new addresses of all",
          urls,
          own,
          name,
          own.getFirst());
    }
  }

  private static String owner(long member, long cluster) {
    return "member %s of cluster %s"
        .formatted(DirectoryManifest.hex(member), Long.toHexString(cluster));
  }

  // -- the life of a claimed folder

  /// The settings of the member, with the snapshot that its cluster began with.
  public Settings settings() {
    return settings;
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
    return new DirectoryRepair(folder, settings, manifest);
  }

  /// Tells an operator why the store has failed and what to do.
  public String explain(BackendException failure) {
    String what = String.valueOf(failure.getMessage());
    boolean needsOperator = failure.trouble() == IoFailure.DAMAGED && !repairsStore();
    return needsOperator ? what + ". " + repair().advice() : what;
  }

  /// Whether the next start replaces the store if it is damaged.
  public boolean repairsStore() {
    return repair().repairsStore();
  }

  /// Notes damage of the journal, which was found after [#claim].
  ///
  /// @return whether the next start replaces the journal
  public boolean noteDamagedJournal(String damage) {
    if (!repair().repairsJournal()) {
      return false;
    }
    try {
      new StampedDirectory(journal(folder)).noteDamage(damage);
      return true;
    } catch (IOException e) {
      LOGGER.warn("the damage of the journal could not be noted: {}", e.getMessage());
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
      long store = number(random);
      new StampedDirectory(journal(folder)).stamp(log, manifest.log());
      new StampedDirectory(journalIndex(folder)).stamp(log, manifest.log());
      new StampedDirectory(store(folder)).stamp(store, manifest.store());
      new StampedDirectory(storeIndex(folder)).stamp(store, manifest.store());
      var confirmed = manifest.with(log, store);
      confirmed.write(folder);
      manifest = confirmed;
    } catch (IOException e) {
      throw new InvalidSettings(IoFailure.explain(folder, e));
    }
  }

  private static long number(SecureRandom random) {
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

  /// Releases the folder, after all files in it have been closed.
  @Override
  public void close() {
    close(lock);
  }

  private static void close(@Nullable FileChannel lock) {
    try {
      if (lock != null) {
        lock.close();
      }
    } catch (IOException e) {
      LOGGER.warn("the lock of a data folder could not be released: {}", e.getMessage());
    }
  }
}
