package torture;

/// The work of a process at the moment of a power cut.
enum Phase {
  /// None of the others.
  SERVING("serving"),
  /// A member has written to its data directory, and is not ready yet.
  STARTUP("startup"),
  /// A member has files of another member's store that are not in their place yet.
  TRANSFER("store transfer"),
  /// A member compacts its files, because Defragment was called.
  COMPACTION("compaction"),
  /// A member compacts its files automatically.
  SPACE_RETURN("return of space"),
  /// A running member opens its store again ([Reopenings]).
  REOPENING("reopening"),
  /// A member has an unfinished backup or segment in its `--backup-dir`.
  ARCHIVING("archiving"),
  /// The startup of a single member with an empty or a restored data directory.
  FIRST_STARTUP("first startup"),
  /// `snapshot restore` has an unfinished data directory.
  RESTORE("restore"),
  /// `snapshot save` or `snapshot restore` has just finished.
  AFTER_COMMAND("after a command");

  private final String text;

  Phase(String text) {
    this.text = text;
  }

  @Override
  public String toString() {
    return text;
  }
}
