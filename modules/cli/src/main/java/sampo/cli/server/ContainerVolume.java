package sampo.cli.server;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sampo.config.InvalidSettings;
import sampo.config.Settings;
import sampo.config.flags.Configuration;
import sampo.datadir.DataDirectory;
import sampo.storage.IoFailure;

/// Finds the volume that a container has for the data, if its settings were written for an image of
/// etcd.
///
/// etcd's image runs in `/`, and Bitnami's has its data in `/bitnami/etcd/data`. This image runs in
/// an anonymous volume, where the data of a relative `--data-dir` would be lost with the container.
///
/// @param root the root of the container's file system
/// @param workingDirectory absolute
/// @param mounts the mount points, and whether each is mounted for writing
/// @param isWritable whether the user of the member may write to an existing directory
record ContainerVolume(
    Path root, Path workingDirectory, Map<Path, Boolean> mounts, Predicate<Path> isWritable) {

  /// Fields of a line in `/proc/self/mountinfo`.
  private static final int MOUNT_POINT = 4;

  private static final int OPTIONS = 5;

  static ContainerVolume ofThisProcess() {
    return new ContainerVolume(
        Path.of("/"), Path.of("").toAbsolutePath(), readMounts(), Files::isWritable);
  }

  private static Map<Path, Boolean> readMounts() {
    try {
      return new String(Files.readAllBytes(Path.of("/proc/self/mountinfo")), StandardCharsets.UTF_8)
          .lines()
          .map(line -> line.split(" ", -1))
          .collect(
              Collectors.toMap(
                  fields -> Path.of(fields[MOUNT_POINT]),
                  fields -> fields[OPTIONS].startsWith("rw"),
                  (_, above) -> above));
    } catch (IOException withoutProc) {
      return Map.of();
    }
  }

  /// The configuration with its data directory in that volume. Data that a member has written to
  /// the working directory stay in use, and a note says so.
  Configuration select(Configuration given) {
    Path meant = candidates(given).filter(this::isInVolume).findFirst().orElse(null);
    if (meant == null) {
      return given;
    }
    Path used = given.settings().dataDir();
    var notes = new ArrayList<>(given.notes());
    if (Files.exists(DataDirectory.of(used))) {
      notes.add(
          ("the data are in %s, not in the volume of %s, and may be lost with this container. Stop"
                  + " the member, and move %s into %s")
              .formatted(used, meant, DataDirectory.of(used), meant));
    } else if (!isWritable.test(nearest(meant)) && Files.notExists(DataDirectory.of(meant))) {
      notes.add(
          ("the data go to %s, and may be lost with this container, because this user may not"
                  + " write to %s. %s")
              .formatted(used, meant, advice(meant)));
    } else {
      return new Configuration(
          given.settings().storedIn(meant), given.flags(), notes, given.unmet());
    }
    return new Configuration(given.settings(), given.flags(), notes, given.unmet());
  }

  /// Bitnami's image reads this file without being told, and it may ask for TLS.
  ///
  /// @param given was not read from a file
  Configuration noteUnreadFile(Configuration given) {
    Path file = root.resolve("opt/bitnami/etcd/conf/etcd.yaml");
    return Files.exists(file)
        ? given.withUnmet(file + " is not read: name it in ETCD_CONFIG_FILE")
        : given;
  }

  private Stream<Path> candidates(Configuration configuration) {
    Object flag = configuration.flags().get("data-dir");
    Path given =
        Path.of(flag == null ? configuration.settings().name() + ".etcd" : flag.toString());
    if (given.isAbsolute() || !workingDirectory.equals(root.resolve("var/lib/etcd"))) {
      return Stream.of();
    }
    Path ofEtcd = root.resolve(given).normalize();
    return flag == null ? Stream.of(ofEtcd, root.resolve("bitnami/etcd/data")) : Stream.of(ofEtcd);
  }

  /// A directory of the system, such as `/tmp`, is no volume for data, even if it is mounted.
  private boolean isInVolume(Path directory) {
    var others = Stream.of("", "tmp", "run", "dev", "var/lib/etcd").map(root::resolve).toList();
    return mounts.keySet().stream()
        .anyMatch(mount -> directory.startsWith(mount) && !others.contains(mount));
  }

  /// @throws InvalidSettings if the data directory is another user's, with the ways to change that
  void requireWritable(Settings settings) {
    Path member = DataDirectory.of(settings.dataDir());
    Path existing = nearest(member);
    if (Files.isDirectory(existing)
        && !isWritable.test(existing)
        && isMountedForWriting(existing)) {
      var denied = new AccessDeniedException(existing.toString());
      throw new InvalidSettings(
          IoFailure.explain(member, denied) + ". " + advice(settings.dataDir()));
    }
  }

  private boolean isMountedForWriting(Path path) {
    Path parent = path.getParent();
    return mounts.getOrDefault(path, parent == null || isMountedForWriting(parent));
  }

  private static String advice(Path directory) {
    return ("Run the container as root, as etcd's image does (\"user: root\" in Compose, --user=0,"
            + " or an image built with RUN_AS=0), or mount a volume for %s that belongs to the"
            + " container's user, which is 1001 by default")
        .formatted(directory);
  }

  /// The path itself, or its first ancestor that exists.
  private static Path nearest(Path path) {
    return Files.exists(path) ? path : nearest(Objects.requireNonNull(path.getParent()));
  }
}
