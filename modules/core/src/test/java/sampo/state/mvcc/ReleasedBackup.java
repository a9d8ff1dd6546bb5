package sampo.state.mvcc;

/// Backups in the format of Sampo 0.1, which can still be restored.
public final class ReleasedBackup {

  private ReleasedBackup() {}

  /// Begins a backup of the current state of a store.
  public static BackupSource of(Store store) {
    return new BackupSource(store.cursor(), BackupSource.sha256());
  }
}
