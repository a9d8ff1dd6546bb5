package sampo.datadir;

import actors.peers.RemovedFromCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.config.ApplicationConf;
import sampo.config.Identity;
import sampo.config.InvalidSettings;
import sampo.config.Settings;
import sampo.raft.MemberId;
import sampo.raft.Membership;
import sampo.storage.Directories;

/// The member that a locked data directory belongs to. Its ids come from the first of these that
/// applies:
///
/// 1. the restore that has written the directory;
/// 2. the manifest, if the member has run before and was not removed;
/// 3. the decision of `sampo.startup`.
///
/// @param settings the flags, with the ids of the member and the snapshot that its cluster began
///   with
/// @param manifest that of the data which the directory has now
/// @param restored null unless a restore has named the members
/// @param stored null unless a member has run here, and its data name the members
record DirectoryOwner(
    Settings settings,
    DirectoryManifest manifest,
    @Nullable RestoredMembers restored,
    @Nullable StoredMembers stored) {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  /// @throws InvalidSettings if the directory cannot be used; the message says why and what to do
  static DirectoryOwner find(Path folder, Settings flags) throws IOException {
    var found = DirectoryManifest.readOrCreate(folder);
    if (found.isRemoved()) {
      clearForJoin(folder, flags, found);
      found = DirectoryManifest.EMPTY;
    }
    var stored = StoredMembers.find(folder, found, flags.name());
    if (stored != null) {
      return new DirectoryOwner(resuming(flags, found, stored.members()), found, null, stored);
    }
    var restored = found.origin() == 0 ? null : restoredMembers(folder);
    if (restored == null) {
      if (basis(flags) == Identity.Basis.ASSUMED) {
        flags.given().requireConsistent();
      }
      return belonging(folder, flags, found);
    }
    if (found.isAsRestored() && !Directories.exists(DataDirectory.journal(folder))) {
      restored = beginWith(restored, flags, folder);
      found = restored.identify(found);
    }
    return new DirectoryOwner(
        resuming(restored.complete(flags), found, restored.cluster().membership()),
        found,
        restored,
        null);
  }

  private static @Nullable RestoredMembers restoredMembers(Path folder) throws IOException {
    try {
      return RestoredMembers.read(folder);
    } catch (CheckedText.Damaged corrupt) {
      throw new InvalidSettings(
          "%s is %s: move that file aside, and give the member the --initial- flags of its restore"
              .formatted(folder, corrupt.getMessage()));
    }
  }

  /// Decides at the first startup after a restore who the members are.
  private static RestoredMembers beginWith(RestoredMembers restored, Settings flags, Path folder)
      throws IOException {
    var first = restored.startedWith(flags, folder);
    first.write(folder);
    var listed = flags.initialCluster().members();
    if (listed.size() > 1
        && !flags.service().membership().restore().automatic()
        && !listed.equals(first.cluster().members())) {
      LOGGER.warn(
          "the cluster begins with the members of the restore, {}, and not with those of"
              + " --initial-cluster. Add others with \"sampo member add\"",
          first.text());
    }
    return first;
  }

  /// Deletes the data of a member that was removed, if the others have added it again.
  ///
  /// @throws InvalidSettings if they have not
  private static void clearForJoin(Path folder, Settings settings, DirectoryManifest removed)
      throws IOException {
    var joined = settings.initialCluster().identity();
    if (joined == null
        || (joined.member().value() == removed.member()
            && joined.basis() == Identity.Basis.ASSUMED)) {
      throw new InvalidSettings(
          folder + ": " + RemovedFromCluster.explain(new MemberId(removed.member())));
    }
    LOGGER.info("{} has the data of a member that was removed. This member joins anew", folder);
    for (Path data : Directories.list(folder)) {
      if (Directories.isDirectory(data)) {
        Directories.delete(data);
      }
    }
    Files.deleteIfExists(folder.resolve(RestoredMembers.FILE));
    Files.deleteIfExists(folder.resolve(StoredMembers.FILE));
    Files.deleteIfExists(folder.resolve(IdleDirectory.NOTE));
    DirectoryManifest.EMPTY.write(folder);
  }

  /// Adds to the settings what only the folder knows, or what only the other members know.
  private static DirectoryOwner belonging(Path folder, Settings given, DirectoryManifest manifest)
      throws IOException {
    Identity decided = given.initialCluster().identity();
    var basis = basis(given);
    Settings settings = given.beganWith(manifest.origin());
    if (manifest.isClaimed() && (manifest.store() != 0 || basis == Identity.Basis.ASSUMED)) {
      return new DirectoryOwner(
          resuming(given, manifest, JoinedMembers.read(folder)), manifest, null, null);
    }
    if (decided == null) {
      if (manifest.origin() == 0 && given.initialClusterState() != Settings.ClusterState.NEW) {
        throw new InvalidSettings(
            folder + " has been emptied during the startup: start the member again");
      }
      return new DirectoryOwner(settings, manifest, null, null);
    }
    if (decided.members() != null) {
      JoinedMembers.write(folder, decided.members());
    }
    // Without the setting, the member stops when a peer says that it knows it.
    boolean isLost =
        basis == Identity.Basis.REJOINS
            && ApplicationConf.load().getBoolean("sampo.raft.rejoin-after-loss");
    return new DirectoryOwner(
        settings.identifiedAs(decided), isLost ? manifest.withoutJournal() : manifest, null, null);
  }

  /// Adds to the settings the ids in the manifest.
  ///
  /// @param members null if only the flags name them
  private static Settings resuming(
      Settings given, DirectoryManifest manifest, @Nullable Membership members) {
    var ids =
        new Identity(
            clusterId(given, manifest), new MemberId(manifest.member()), members, basis(given));
    return given.beganWith(manifest.origin()).identifiedAs(ids);
  }

  private static Identity.Basis basis(Settings given) {
    Identity decided = given.initialCluster().identity();
    return decided == null ? Identity.Basis.ASSUMED : decided.basis();
  }

  /// A member that gives the others up belongs to a new cluster, so that none of them can return.
  private static long clusterId(Settings given, DirectoryManifest manifest) {
    return given.service().membership().forceNewCluster()
        ? DataDirectory.number(new SecureRandom())
        : manifest.cluster();
  }
}
