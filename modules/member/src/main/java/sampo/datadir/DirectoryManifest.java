package sampo.datadir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import sampo.config.InvalidSettings;
import sampo.config.Settings;
import sampo.raft.MemberId;
import sampo.storage.Directories;

/// The file in a data folder that says what belongs together. Each number is 0 as long as there is
/// no such thing.
///
/// @param cluster the id of the cluster
/// @param member the id of the member
/// @param origin the snapshot that the cluster began with ([sampo.config.InitialCluster#origin])
/// @param log the number that the parts of the log have had since the last start
/// @param store the number that the parts of the store have had since the last start
/// @param hasLostJournal whether a journal of this member was ever replaced by an empty one. A
///   journal without a term does not mean then that the member has never voted
/// @param isRemoved whether the member was removed from the cluster, so that nobody can use the
///   data
record DirectoryManifest(
    long cluster,
    long member,
    long origin,
    long log,
    long store,
    boolean hasLostJournal,
    boolean isRemoved) {

  /// The manifest of a folder without data.
  static final DirectoryManifest EMPTY = new DirectoryManifest(0, 0, 0, 0, 0, false, false);

  static final String FILE = "manifest";

  /// The names that show data, also of etcd or as a renamed copy. Other entries are no obstacle.
  private static final Pattern DATA =
      Pattern.compile(
          "(?!journal-end$)(journal|store|snap|wal|members|joined|initial-cl|continue-|second-).*");

  /// The layout of the folder, to be raised with every change that an older program cannot read.
  private static final String FIRST_LINE = "sampo data folder, layout 1";

  private static final HexFormat HEX = HexFormat.of();

  /// The layout of the folder is not that of this program.
  static final class OtherLayout extends IOException {
    private static final long serialVersionUID = 1;

    OtherLayout(String found) {
      super("it says \"%s\", this program knows \"%s\"".formatted(found, FIRST_LINE));
    }
  }

  /// The manifest of a folder; null if it has none, or a power cut has interrupted the first one.
  static @Nullable DirectoryManifest read(Path folder) throws IOException {
    Path file = folder.resolve(FILE);
    boolean hasNoData =
        !Directories.exists(DataDirectory.journal(folder))
            && !Directories.exists(DataDirectory.store(folder));
    String text = hasNoData && CheckedText.isUnwritten(file) ? null : CheckedText.read(file);
    if (text == null) {
      return null;
    }
    String[] lines = text.split("\n", -1);
    if (!lines[0].equals(FIRST_LINE) || lines.length < 8) {
      throw new OtherLayout(lines[0]);
    }
    return new DirectoryManifest(
        number(lines[1]),
        number(lines[2]),
        number(lines[3]),
        number(lines[4]),
        number(lines[5]),
        number(lines[6]) != 0,
        number(lines[7]) != 0);
  }

  /// As [#read], and null also for a file that [#readOrCreate] would reject.
  static @Nullable DirectoryManifest readIfUnderstood(Path folder) throws IOException {
    try {
      return read(folder);
    } catch (CheckedText.Damaged | OtherLayout _) {
      return null;
    }
  }

  /// The manifest of a locked directory; a new one if the directory has no data.
  ///
  /// @throws InvalidSettings if it has data, and no manifest that this program can read
  static DirectoryManifest readOrCreate(Path folder) throws IOException {
    try {
      DirectoryManifest found = read(folder);
      if (found != null) {
        return found;
      }
      requireUnused(folder);
      EMPTY.write(folder);
      Directories.sync(folder);
      return EMPTY;
    } catch (OtherLayout other) {
      throw new InvalidSettings(
          "%s was written by another version of Sampo: %s; start that version"
              .formatted(folder, other.getMessage()));
    } catch (CheckedText.Damaged damaged) {
      throw new InvalidSettings(
          "%s is damaged (%s): bring back its file %s from a copy, or move the folder away; %s"
              .formatted(folder, damaged.getMessage(), FILE, DataDirectory.lost(folder)));
    }
  }

  static boolean isDisposable(Path entry) {
    String names = "lock|manifest|peer-secrets|journal-end|lost\\+found|last-[a-z-]+";
    return entry.getFileName().toString().matches(names) || EtcdDirectory.isEmptyPart(entry);
  }

  static boolean holdsNoData(Path entry) {
    return !DATA.matcher(entry.getFileName().toString()).matches()
        || EtcdDirectory.isEmptyPart(entry);
  }

  /// @throws InvalidSettings if a directory without a manifest has data
  static void requireUnused(Path folder) throws IOException {
    List<String> others =
        Directories.list(folder).stream()
            .filter(file -> !holdsNoData(file))
            .map(file -> file.getFileName().toString())
            .sorted()
            .toList();
    if (!others.isEmpty()) {
      throw new InvalidSettings(
          ("%s has no file \"%s\", which says whose data these are, but it has %s: bring the file"
                  + " back, or give an empty --data-dir; if they were a member's only data, %s")
              .formatted(folder, FILE, others, DataDirectory.lost(folder)));
    }
  }

  private static long number(String line) {
    return HexFormat.fromHexDigitsToLong(line.substring(line.lastIndexOf(' ') + 1));
  }

  /// Writes this manifest durably.
  void write(Path folder) throws IOException {
    CheckedText.write(
        folder.resolve(FILE),
        "%s\ncluster %s\nmember %s\nsnapshot %s\nlog %s\nstore %s\nlost %s\nremoved %s\n"
            .formatted(
                FIRST_LINE,
                hex(cluster),
                hex(member),
                hex(origin),
                hex(log),
                hex(store),
                hex(hasLostJournal ? 1 : 0),
                hex(isRemoved ? 1 : 0)));
  }

  /// Whether the folder belongs to a member.
  boolean isClaimed() {
    return cluster != 0 || member != 0;
  }

  /// Whether the folder was made from a snapshot, and no member has been started with it yet.
  boolean isAsRestored() {
    return origin != 0 && store == origin;
  }

  /// Whether a member has opened its journal and its store here.
  boolean hasRun() {
    return store != 0 && !isAsRestored();
  }

  /// This manifest, for the member of some settings.
  DirectoryManifest of(Settings settings) {
    return of(settings.initialCluster().clusterId(), settings.memberId());
  }

  /// This manifest with other ids.
  DirectoryManifest of(long clusterId, MemberId memberId) {
    return new DirectoryManifest(
        clusterId, memberId.value(), origin, log, store, hasLostJournal, isRemoved);
  }

  /// This manifest with new numbers of its parts.
  DirectoryManifest with(long newLog, long newStore) {
    return new DirectoryManifest(
        cluster, member, origin, newLog, newStore, hasLostJournal, isRemoved);
  }

  /// This manifest, for a folder whose journal is replaced by an empty one.
  DirectoryManifest withoutJournal() {
    return new DirectoryManifest(cluster, member, origin, 0, store, true, isRemoved);
  }

  /// This manifest, for a member that was removed from its cluster.
  DirectoryManifest ofRemoved() {
    return new DirectoryManifest(cluster, member, origin, log, store, hasLostJournal, true);
  }

  static String hex(long number) {
    return HEX.toHexDigits(number);
  }
}
