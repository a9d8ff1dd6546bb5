package sampo.datadir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.config.ApplicationConf;
import sampo.config.InvalidSettings;
import sampo.datadir.StampedDirectory.Fault;
import sampo.datadir.StampedDirectory.State;
import sampo.raft.journal.JournalDamaged;
import sampo.storage.Directories;
import sampo.storage.IoFailure;
import sampo.storage.LevelDbCheck;
import sampo.storage.LevelDbCopy;
import sampo.storage.Volumes;

/// Compares the parts of a data folder with its manifest at a start, before any of them is opened.
/// Parts that are damaged or missing are replaced if the other members have their data. Otherwise
/// the member does not start.
///
/// - A damaged **journal** has the votes and the log of the member. It is kept as
///   `journal.damaged`, because it may have the only copy of an acknowledged write. The member
///   begins a new one, and takes part in elections again as `actors.Bootstrapping` says.
/// - A damaged **store** is kept as `store.damaged`. It is made again from the log, or taken from
///   another member. A restored one is not replaced before its first startup: no log shows yet that
///   it had data, so members that all lack it would begin an empty cluster.
/// - The indexes only save time. They are deleted if they may be left from other data.
///
/// A checkpoint of an index does not name its store, so both indexes are deleted if the store has a
/// manifest of another opening.
///
/// A journal or a store of another member, or an older copy of this one's, is never replaced:
/// somebody has put it there by mistake, and has the right one.
final class DirectoryRepair {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  private static final String FINISH_COPY =
      "Finish the copy, or bring the last store back. If it is lost: ";

  private static final Pattern CHECKPOINT = Pattern.compile("snapshot-.*-(\\d{1,18})-\\d+");

  private final Path folder;
  private final boolean hasPeers;
  private final DirectoryManifest manifest;

  /// @param hasPeers whether the cluster has other voters now, from which the data can come back
  DirectoryRepair(Path folder, boolean hasPeers, DirectoryManifest manifest) {
    this.folder = folder;
    this.hasPeers = hasPeers;
    this.manifest = manifest;
  }

  /// Checks all parts.
  ///
  /// @return the manifest of the folder as it is now
  /// @throws InvalidSettings if a part cannot be used and is not replaced; the message says what to
  ///   do
  DirectoryManifest run() throws IOException {
    var journal = new StampedDirectory(DataDirectory.journal(folder));
    var store = new StampedDirectory(DataDirectory.store(folder));
    Fault journalFault = journal.fault(manifest.log());
    // A restored directory was unpacked over one that had been started once.
    if (manifest.isAsRestored() && journal.isAhead(0) && !store.isAhead(manifest.store())) {
      journalFault = Fault.FOREIGN;
    }
    long lastEvent = 0;
    try {
      lastEvent = journalFault == null ? new Volumes(journal.folder()).requireLast() : 0;
    } catch (IOException failed) {
      journalFault = asDamage(failed);
      if (!repairsJournal()) {
        String damage = new JournalDamaged(IoFailure.text(failed)).getMessage();
        throw new InvalidSettings(damage + ". " + DataDirectory.restore(folder));
      }
    }
    if (journalFault != null && (journalFault.state() == State.FOREIGN || !repairsJournal())) {
      throw new InvalidSettings(
          "the journal %s %s. It has the votes and the log of this member: bring the last one back;"
                  .formatted(journal.folder(), journalFault.text())
              + " if it is lost, "
              + DataDirectory.lost(folder));
    }
    Fault storeFault = replaceableFault(store);
    boolean isMixed = !LevelDbCopy.otherManifests(store.folder()).isEmpty();
    if (storeFault != null) {
      replaceStore(store, storeFault.text());
    }
    var checked = journalFault == null ? manifest : replaceJournal(journal, journalFault.text());
    Path index = DataDirectory.journalIndex(folder);
    dropForeign(index, checked.log(), isMixed || lastCheckpoint(index) > lastEvent);
    dropForeign(DataDirectory.storeIndex(folder), checked.store(), isMixed);
    return checked;
  }

  /// @throws InvalidSettings if the store has a fault for which it may not be replaced
  private @Nullable Fault replaceableFault(StampedDirectory store) throws IOException {
    Fault fault = store.fault(store.isNew() ? 0 : manifest.store());
    try {
      if (fault == null) {
        LevelDbCheck.requireFiles(store.folder());
      }
    } catch (IOException failed) {
      fault = asDamage(failed);
    }
    if (fault != null && !mayReplaceStore(fault)) {
      String advice = store.isProvenForeign(fault) ? FINISH_COPY + rebuild() : advice();
      throw new InvalidSettings(
          "the store %s %s. %s".formatted(store.folder(), fault.text(), advice));
    }
    return fault;
  }

  /// @throws IOException the failure, unless it proves damage
  private static Fault asDamage(IOException failure) throws IOException {
    if (IoFailure.of(failure) != IoFailure.DAMAGED) {
      throw failure;
    }
    return Fault.damaged(IoFailure.text(failure));
  }

  /// The highest event number in the names of Pekko's snapshots; 0 for none.
  private static long lastCheckpoint(Path index) throws IOException {
    return Directories.list(index).stream()
        .map(file -> CHECKPOINT.matcher(file.getFileName().toString()))
        .filter(Matcher::matches)
        .mapToLong(name -> Long.parseLong(name.group(1)))
        .max()
        .orElse(0);
  }

  /// Whether a damaged journal is replaced without an operator.
  boolean repairsJournal() {
    return hasPeers && ApplicationConf.load().getBoolean("sampo.raft.rejoin-after-loss");
  }

  /// Whether a damaged store is replaced without an operator. Without other members the log may not
  /// contain everything.
  boolean repairsStore() {
    return hasPeers
        && !manifest.isAsRestored()
        && ApplicationConf.load().getBoolean("sampo.store.self-repair");
  }

  /// An operator moves a store away to get a new one, so a missing one needs no permission.
  private boolean mayReplaceStore(Fault fault) {
    return switch (fault.state()) {
      case FOREIGN -> false;
      case MISSING -> !manifest.isAsRestored();
      case OWN, UNKNOWN -> repairsStore();
    };
  }

  private DirectoryManifest replaceJournal(StampedDirectory journal, String fault)
      throws IOException {
    LOGGER.warn(
        "the journal {} {}. This member begins a new one, and votes again once it has all entries"
            + " of the others",
        journal.folder(),
        fault);
    setAside(journal, DataDirectory.journalIndex(folder));
    return manifest.withoutJournal();
  }

  private void replaceStore(StampedDirectory store, String fault) throws IOException {
    LOGGER.warn(
        "the store {} {}. It is made again from the log, or taken from another member",
        store.folder(),
        fault);
    setAside(store, DataDirectory.storeIndex(folder));
    store.createAnew();
  }

  private void setAside(StampedDirectory part, Path index) throws IOException {
    Path aside = folder.resolve(part.folder().getFileName() + ".damaged");
    if (!part.isEmpty()) {
      part.setAside(aside);
      LOGGER.warn("the old files are kept as {}", aside);
    }
    Directories.delete(index);
    Directories.sync(folder);
  }

  /// Deletes a part that only saves time if it is not this folder's.
  private static void dropForeign(Path part, long expected, boolean isMixed) throws IOException {
    State state = new StampedDirectory(part).state(expected);
    if (state != State.MISSING && (isMixed || state != State.OWN)) {
      LOGGER.warn(
          "{} may belong to other data or is damaged, and is deleted; this start takes longer",
          part);
      Directories.delete(part);
    }
  }

  /// Tells an operator how to get a sound store. The old one may be the only copy of the data.
  String advice() {
    if (manifest.isAsRestored()) {
      return ("No log has the restored data yet: move %s to another place, and run"
              + " \"sampo snapshot restore\" again")
          .formatted(folder);
    }
    return DataDirectory.restore(folder)
        + ", and changes nothing here: run that first, because the journal may be damaged too. "
        + rebuild();
  }

  private String rebuild() {
    return "Move %s and %s to another place and keep them, never the journal: the next start makes"
            .formatted(DataDirectory.store(folder), DataDirectory.storeIndex(folder))
        + " the store again from the log, or takes it from another member. If the log was compacted"
        + " and there is no other member, restore a backup into another --data-dir";
  }
}
