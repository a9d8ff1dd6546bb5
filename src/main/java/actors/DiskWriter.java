package actors;

import java.util.Locale;

/// A component whose writes can stall on the disk.
public enum DiskWriter {
  /// While it stalls, the member can neither vote nor acknowledge entries.
  JOURNAL,
  /// While it stalls, the member takes part in Raft, but applies no entries for its clients.
  STORE;

  /// The name in messages and metrics.
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
