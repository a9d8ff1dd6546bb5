package sampo.datadir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.backup.file.BackupFile;
import sampo.backup.file.BackupFile.Digest;
import sampo.config.HttpUrl;
import sampo.config.InitialCluster;
import sampo.config.InvalidSettings;
import sampo.config.Settings;
import sampo.config.Urls;
import sampo.config.flags.Flags;
import sampo.storage.Directories;

/// The folder `member` of an etcd.
///
/// Scripts restore a backup with `etcdutl snapshot restore` and start a member with the new folder.
/// The first start makes a folder of Sampo of it:
///
/// 1. Nobody may have run an etcd with the folder, because its database may lack the last entries
///    of the log then.
/// 2. The folder gets another name, by which a start finds it if this one is interrupted.
/// 3. The database is restored like any backup. All members that `etcdutl` has restored from one
///    backup have the same, so they agree on the cluster that begins with it.
/// 4. The folder of etcd stays, as `member.etcd`.
///
/// The members of the restore become [RestoredMembers]. The log does not contain the token, so the
/// ids are computed with that of the flags.
final class EtcdDirectory {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");
  private static final List<String> PARTS = List.of("snap", "wal");

  private final Path folder;
  private final Path unfinished;

  /// @param folder the folder `member`
  EtcdDirectory(Path folder) {
    this.folder = folder;
    this.unfinished = folder.resolveSibling("member.taking-over");
  }

  /// Makes a folder of Sampo if this is the folder of an etcd.
  ///
  /// @throws InvalidSettings if an etcd has run with it, if its restore has not finished, or if the
  ///   flags describe none of its members
  void takeOver(Settings settings) throws IOException {
    if (!etcdParts().isEmpty()) {
      requireNoOwnData();
      var _ = members(folder, settings);
      Files.move(folder, unfinished);
    }
    if (Directories.exists(unfinished)) {
      if (ownParts().isEmpty()) {
        deleteUnused();
        restore(settings);
      }
      Path kept = folder.resolveSibling("member.etcd");
      new StampedDirectory(unfinished).setAside(kept);
      LOGGER.info("the files of etcd are in {} now, and can be deleted", kept);
    }
  }

  /// Whether files of etcd are there, also those of an interrupted conversion.
  boolean hasData() throws IOException {
    return !etcdParts().isEmpty() || Directories.exists(unfinished);
  }

  /// Whether an entry of `member` is a directory of etcd without files, as scripts and mounts
  /// create them. An unreadable one may have files.
  static boolean isEmptyPart(Path entry) {
    if (!PARTS.contains(entry.getFileName().toString())) {
      return false;
    }
    try (Stream<Path> files = Files.list(entry)) {
      return files.allMatch(file -> file.endsWith("lost+found"));
    } catch (IOException unreadable) {
      return false;
    }
  }

  private List<Path> etcdParts() throws IOException {
    var parts = existing(PARTS.stream().map(folder::resolve).toList());
    return parts.stream().filter(part -> !isEmptyPart(part)).toList();
  }

  private List<Path> ownParts() throws IOException {
    return existing(List.of(DataDirectory.journal(folder), DataDirectory.store(folder)));
  }

  private static List<Path> existing(List<Path> paths) throws IOException {
    var found = new ArrayList<Path>();
    for (Path path : paths) {
      if (Directories.exists(path)) {
        found.add(path);
      }
    }
    return found;
  }

  /// etcd ignores the files of Sampo and begins empty, so each may have writes that the other
  /// lacks.
  private void requireNoOwnData() throws IOException {
    if (!ownParts().isEmpty()) {
      throw new InvalidSettings(
          ("%s has Sampo's data in %s, and beside them files of etcd, which does not read Sampo's."
                  + " To continue with Sampo's data, move %s to another place, and keep them: only"
                  + " they have what clients wrote to that etcd")
              .formatted(folder, names(ownParts()), names(etcdParts())));
    }
  }

  private static String names(List<Path> parts) {
    return String.join(" and ", parts.stream().map(Path::toString).toList());
  }

  /// Removes a `member` without data, which a script has created since the interrupted conversion.
  private void deleteUnused() throws IOException {
    if (Directories.exists(folder)) {
      DirectoryManifest.requireUnused(folder);
      new IdleDirectory(folder.resolveSibling(".")).clear();
    }
  }

  /// The members that a restore has named; null if it has used etcdutl's defaults.
  private @Nullable RestoredMembers members(Path directory, Settings flags) throws IOException {
    return switch (EtcdWal.read(directory.resolve("wal"))) {
      case EtcdWal.Restored(var members) -> members(members, flags);
      case EtcdWal.Incomplete _ when !hasSnapFile(directory) ->
          throw new InvalidSettings(
              ("%s has no complete log: its restore by etcdutl has failed or was interrupted. Move"
                   + " the directory aside, and restore the backup again. If it is that of an etcd"
                   + " member with a --wal-dir instead, %s")
                  .formatted(folder, conversion()));
      case EtcdWal.Incomplete _, EtcdWal.Used _ ->
          throw new InvalidSettings(
              "%s has the data of an etcd member: %s".formatted(folder, conversion()));
    };
  }

  private String conversion() {
    var found = EtcdWalCheck.ofMember(folder);
    String command = "sampo snapshot restore --skip-hash-check " + folder.resolve("snap/db");
    return found.isComplete()
        ? "give another --data-dir, and make it with \"%s\". %s".formatted(command, found.text())
        : "give another --data-dir, and keep this one. %s. \"%s\" restores only what that file has"
            .formatted(found.text(), command);
  }

  /// Whether etcdutl has written its Raft snapshot, which it does after the log.
  private static boolean hasSnapFile(Path directory) throws IOException {
    Path snap = directory.resolve("snap");
    return Directories.isDirectory(snap)
        && Directories.list(snap).stream().anyMatch(file -> file.toString().endsWith(".snap"));
  }

  /// The directories of one restore have equal data, so each member can start with any of them.
  private @Nullable RestoredMembers members(Map<String, List<String>> named, Settings flags) {
    if (named.equals(Map.of("default", List.of(Flags.PEER_URL)))) {
      return null;
    }
    var members = new TreeMap<String, List<HttpUrl>>();
    named.forEach(
        (name, urls) -> members.put(name, Urls.parseForPeers("peerURLs", String.join(",", urls))));
    var own = RestoredMembers.peerUrls(members, flags);
    String owner =
        members.entrySet().stream()
            .filter(member -> member.getValue().containsAll(own))
            .map(Map.Entry::getKey)
            .findFirst()
            .orElse(members.containsKey(flags.name()) ? flags.name() : members.firstKey());
    return new RestoredMembers(new InitialCluster(members, flags.initialCluster().token()), owner)
        .startedWith(flags, folder);
  }

  private void restore(Settings settings) throws IOException {
    try (var backup = BackupFile.open(unfinished.resolve("snap").resolve("db"), Digest.IGNORED)) {
      var content = backup.verify();
      try (var restored = RestoredDirectory.begin(settings.dataDir())) {
        restored.fill(backup, content, identity(content), 0, members(unfinished, settings));
      }
      LOGGER.info(
          "{} was restored for an etcd. This member begins with its data, at revision {}",
          folder,
          content.revision());
    } catch (IOException | RuntimeException failed) {
      Files.move(unfinished, folder);
      throw failed;
    }
  }

  /// The same for all members that were restored from one backup, even if the pages of their files
  /// differ.
  private static byte[] identity(BackupFile.Content content) {
    return ByteBuffer.allocate(4 * Long.BYTES)
        .putLong(content.status().hash())
        .putLong(content.revision())
        .putLong(content.rows())
        .putLong(content.rowBytes())
        .array();
  }
}
