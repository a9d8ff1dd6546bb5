package sampo.backup.archive;

import java.io.IOException;

/// A destination can be listed, but has no backup of the cluster, as before the first one is saved.
public final class NoBackupException extends IOException {

  private static final long serialVersionUID = 1;

  NoBackupException(String message) {
    super(message);
  }
}
