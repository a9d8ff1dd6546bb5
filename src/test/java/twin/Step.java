package twin;

/// One act of an operator or of the clients. It applies to the directories of all members, unless
/// it names [Members].
sealed interface Step {

  /// Where a directory is. Each member has one of its own at each place.
  enum Place {
    /// The data directory.
    DATA,
    COPY,
    /// The result of the last restore.
    RESTORED
  }

  /// The members that a step applies to. A single one is a minority of three.
  enum Members {
    ALL,
    M1,
    M2,
    M3;

    boolean includes(int index) {
      return this == ALL || ordinal() == index + 1;
    }
  }

  /// The size of some transactions, each of which makes a state that never existed before.
  enum Load {
    FEW(4, 1, 0),
    /// Raises LevelDB's sequence numbers above those of a store with fewer keys.
    MANY_KEYS(4, 100, 0),
    /// Fills volumes of the journal, and lets the oldest be deleted.
    MEGABYTES(24, 1, 250_000),
    /// Fills the write buffer of the store, which then begins a log and writes a table.
    WRITE_BUFFER(36, 1, 500_000);

    final int transactions;
    final int keys;
    final int bytes;

    Load(int transactions, int keys, int bytes) {
      this.transactions = transactions;
      this.keys = keys;
      this.bytes = bytes;
    }
  }

  /// Starts the members that are down. All must then serve the expected state.
  record Start() implements Step {}

  record Stop(Members members, boolean kills) implements Step {}

  /// Deletes some keys, and then adds others.
  record Write(Load load) implements Step {}

  /// Saves the backup file, as `snapshot save` does.
  record SaveBackup() implements Step {}

  /// Restores the backup file into [Place#RESTORED].
  record RestoreBackup() implements Step {}

  /// Restores the first member's [Place#COPY] into [Place#RESTORED], for each member.
  record RestoreCopy() implements Step {}

  /// Copies files that no process uses.
  ///
  /// @param deletes true for `rsync --delete`; false for `tar x`, `cp -a` and plain `rsync -a`
  record Copy(Place from, Place to, boolean deletes, Members members) implements Step {}

  /// Lists the files of the running members, and copies them to [Place#COPY] in a random order,
  /// with writes in between.
  record HotCopy(boolean deletes, Load load, int seed) implements Step {}

  /// Moves the data directory aside, and another one into its place. Members that run meanwhile get
  /// some writes and the time to notice, and are then stopped.
  ///
  /// @param onlyMember whether the directory `member` is swapped, as in a mounted volume
  record Swap(Place from, boolean onlyMember, Load load, Members members) implements Step {}

  /// Leaves an empty file system, after the loss of a disk or to set a cluster up again.
  record EmptyDisk(Members members) implements Step {}

  /// Adds what file systems, editors and interrupted copies leave behind, at any level.
  record AddStrays(Place place, int seed) implements Step {}

  /// Deletes the oldest file `*.log`, if there are at least three, as a cleanup by age does.
  record DeleteOldLog() implements Step {}

  /// Flips a bit in the first value of the last [Write], wherever [Place#COPY] has it.
  record FlipBit() implements Step {}

  /// Gives the files to another user, and leaves them writable for the members' group, as
  /// Kubernetes does with `fsGroup`. Only root can do that; for other users the step is empty.
  record ChangeOwner() implements Step {}
}
