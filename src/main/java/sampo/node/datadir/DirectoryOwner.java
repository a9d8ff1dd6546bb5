package sampo.node.datadir;

import actors.peers.RemovedFromCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.config.Identity;
import sampo.config.InvalidSettings;
import sampo.config.Settings;
import sampo.node.datadir.DataDirectory.Joining;
import sampo.raft.MemberId;

/// The member that a locked data directory belongs to. Its ids come from the first of these that
/// applies:
///
/// 1. the other members, if the directory has the data of a member that was removed;
/// 2. the restore that has written the directory;
/// 3. the manifest, if the member has run before;
/// 4. the other members, if it joins their cluster;
/// 5. the flags.
///
/// @param settings the flags, with the ids of the member and the snapshot that its cluster began
///   with
/// @param manifest that of the data which the directory has now
/// @param restored null unless a restore has named the members
record DirectoryOwner(
    Settings settings, DirectoryManifest manifest, @Nullable RestoredMembers restored) {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  /// @throws InvalidSettings if the directory cannot be used; the message says why and what to do
  static DirectoryOwner find(Path folder, Settings flags, Joining joining) throws IOException {
    var found = DirectoryManifest.readOrCreate(folder);
    if (found.isRemoved()) {
      return new DirectoryOwner(
          joinAgain(folder, flags, found, joining), DirectoryManifest.EMPTY, null);
    }
    var restored = found.origin() == 0 ? null : restoredMembers(folder);
    if (restored == null) {
      return new DirectoryOwner(belonging(folder, flags, found, joining), found, null);
    }
    if (found.isAsRestored() && !Files.exists(DataDirectory.journal(folder))) {
      restored = beginWith(restored, flags, folder);
      found = restored.identify(found);
    }
    return new DirectoryOwner(belonging(flags, found, restored), found, restored);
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

  /// Lets a member that was removed join the cluster anew. Its data stay until the others have
  /// added it, because there may be no others.
  ///
  /// @throws InvalidSettings if the settings do not say that the member joins automatically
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
      return settings.identifiedAs(
          new Identity(clusterId(given, manifest), self, JoinedMembers.read(folder)));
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
    long forced = DataDirectory.number(new SecureRandom());
    LOGGER.warn(
        "--force-new-cluster: this member gives all others up, and goes on alone as cluster {}."
            + " Start it without this flag from now on, and add new members",
        Long.toHexString(forced));
    return forced;
  }
}
