package sampo.backup.past;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import sampo.backup.archive.Archive;
import sampo.backup.file.BackupFile;
import sampo.etcd.KeyRange;
import sampo.history.HistoryException;
import sampo.history.PastKeys;

/// One backup file of Sampo or etcd. It has the revisions since its last compaction, and no times.
public final class FileSource implements PastSource {

  private final BackupFile file;
  private final String name;
  private final boolean isForeign;
  private final long newest;

  /// Verifies the file, which must stay open during the search.
  ///
  /// @param isForeign whether the user accepts a file of another cluster
  public FileSource(BackupFile file, String name, boolean isForeign) throws IOException {
    this.file = file;
    this.name = name;
    this.isForeign = isForeign;
    this.newest = file.verify().revision();
  }

  /// @param memberIds reads the ids of the cluster's members
  /// @throws HistoryException unless the file is of the past of the store
  public void requireOwn(StoreHistory store, Supplier<List<Long>> memberIds) throws IOException {
    var check = new OriginCheck(store, name);
    if (!check.isProven(file.origin(), memberIds)) {
      check.requireKeys(newest, range -> keys(range, newest));
    }
  }

  @Override
  public State exact(Wanted wanted) throws IOException {
    if (wanted.moment() != null && wanted.revision().isEmpty()) {
      throw HistoryException.tooOld(
          "a backup file has no times. Or give no time, for the newest state in " + name);
    }
    return state(wanted.range(), wanted.revision().orElse(newest));
  }

  @Override
  public Optional<State> before(Instant time, Wanted wanted) throws IOException {
    return wanted.revision().orElse(0) > newest
        ? Optional.of(state(wanted.range(), newest))
        : Optional.empty();
  }

  private State state(KeyRange range, long revision) throws IOException {
    return new State(revision, keys(range, revision), "the backup " + name);
  }

  private PastKeys keys(KeyRange range, long revision) throws IOException {
    return Archive.keysOf(file, range, revision, BackupFile.temporaryDirectory());
  }

  @Override
  public boolean isForeign() {
    return isForeign;
  }
}
