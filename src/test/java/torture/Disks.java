package torture;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import process.fixture.FaultyDisk;

/// A [FaultyDisk] for each host, and a spare one. They are mounted only in the [Sandbox], so the
/// kernel frees them with its last process. Without them, all data are in the directory of the run.
final class Disks {

  /// The kinds of faults of disks.
  enum Ability {
    /// Cut the power, and fail writes.
    FAIL,
    /// Delay syncs.
    DELAY_SYNCS
  }

  /// The start of the limitation of a machine without disks.
  static final String NONE = "skipped: power cuts and I/O errors: no loop devices: ";

  /// Only the blocks in use take memory.
  private static final String SIZE = "2g";

  private final Path folder;
  private final List<FaultyDisk> disks = new ArrayList<>();
  private final Set<Ability> abilities = EnumSet.noneOf(Ability.class);
  private final List<String> limitations = new ArrayList<>();

  Disks(Path folder, TortureOptions options, boolean isInSandbox) throws IOException {
    this.folder = folder;
    if (isInSandbox) {
      mount(options);
    } else {
      limitations.add(NONE + "they need namespaces");
    }
    if (Shell.succeeds("strace -o /dev/null -e inject=fsync:delay_enter=1 true")) {
      abilities.add(Ability.DELAY_SYNCS);
    } else {
      limitations.add("skipped: slow and hung syncs: strace is missing, or may not trace");
    }
  }

  private void mount(TortureOptions options) throws IOException {
    try {
      // Each member has a copy of the mounts, which must follow when a disk is unmounted.
      Shell.run("mount --make-rshared /");
      for (int i = 0; i < options.members + (options.cuts > 0 ? 1 : 0); i++) {
        disks.add(new FaultyDisk(folder.resolve("host" + (i + 1))));
        disks.getLast().format(options.fileSystem.name(), SIZE, SIZE);
      }
      abilities.add(Ability.FAIL);
    } catch (IllegalStateException impossible) {
      unmount(false);
      limitations.add(NONE + impossible.getMessage());
    }
  }

  Set<Ability> abilities() {
    return abilities;
  }

  /// Returns the faults that are not supported, with the reason, one line for each.
  List<String> limitations() {
    return limitations;
  }

  /// The directory for the data of a host.
  Path directory(int host) {
    return disks.isEmpty() ? folder : of(host).folder();
  }

  FaultyDisk of(int host) {
    return disks.get(host);
  }

  /// The disk of no member of the cluster; only with `--cuts`.
  FaultyDisk spare() {
    return disks.getLast();
  }

  /// @param keepsFiles whether the files are copied beside the disks first
  void unmount(boolean keepsFiles) {
    for (FaultyDisk disk : disks) {
      if (keepsFiles) {
        Path copy = disk.folder().resolveSibling("copy");
        var _ = Shell.succeeds("cp -a --sparse=always %s %s".formatted(disk.folder(), copy));
      }
      disk.unmount();
    }
    disks.clear();
  }
}
