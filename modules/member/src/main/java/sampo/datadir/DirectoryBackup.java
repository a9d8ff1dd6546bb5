package sampo.datadir;

import com.google.common.collect.Iterators;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import sampo.backup.file.BackupFile;
import sampo.backup.file.BackupFile.Digest;
import sampo.backup.file.EtcdBackup;
import sampo.history.Times;
import sampo.raft.journal.JournalDamaged;
import sampo.raft.journal.JournalEvent;
import sampo.state.mvcc.Store;
import sampo.state.mvcc.StoreLimits;
import sampo.storage.Backend;
import sampo.storage.BackendException;
import sampo.storage.Directories;
import sampo.storage.JavaLevelDb;
import sampo.storage.LevelDbCopy;
import sampo.storage.LevelDbCopy.Loss;
import sampo.storage.RecordLog;
import sampo.storage.Volumes;
import sampo.wire.JournalSerializer;

/// A backup that is made from the store in a member's directory, or in a file copy of one. The
/// directory is only read, and its member may be running.
///
/// 1. [LevelDbCopy] makes a temporary database of the rows that are whole. Each write of the store
///    has its revision too, so these rows are a state that the cluster has had.
/// 2. A store with later rows behind a hole is rejected, unless the user has named the revision
///    before the hole.
/// 3. The store is opened, which verifies its revisions, and saved to a temporary file.
/// 4. Later entries of the journal are only counted. It does not record which are committed.
///
/// @param file the caller closes it with this record
/// @param time the time of the last revision; the epoch if the store has not recorded it
/// @param notes lines for the user, which say what the state is and what it may lack
public record DirectoryBackup(BackupFile file, Instant time, List<String> notes)
    implements Closeable {

  private static final String REMEDY = "Use another copy, another member's directory or a backup";

  /// The store in a data directory, in its `member`, or the directory itself if it is a store.
  ///
  /// @throws IOException if it is a member's directory without a store, or with another's
  public static Optional<Path> findStore(Path given) throws IOException {
    if (!Directories.isDirectory(given)) {
      return Optional.empty();
    }
    for (Path member : List.of(DataDirectory.of(given), given)) {
      if (!Directories.isDirectory(member)) {
        continue;
      }
      Path store = DataDirectory.store(member);
      if (LevelDbCopy.hasFiles(store)) {
        var manifest = DirectoryManifest.readIfUnderstood(member);
        var stamped = new StampedDirectory(store);
        var fault = manifest == null ? null : stamped.fault(manifest.store());
        if (fault != null && stamped.isProvenForeign(fault)) {
          throw new IOException(
              "%s %s. %s. To restore that store all the same, give its own path"
                  .formatted(store, fault.text(), REMEDY));
        }
        return Optional.of(store);
      }
      if (Directories.exists(member.resolve(DirectoryManifest.FILE))) {
        throw new IOException("%s is missing or empty. %s".formatted(store, REMEDY));
      }
    }
    return LevelDbCopy.hasFiles(given) ? Optional.of(given) : Optional.empty();
  }

  /// Makes the backup.
  ///
  /// @param store a result of [#findStore]
  /// @param revision the revision that the user expects; empty for the newest
  /// @param scratch the directory for temporary files, which need twice the size of the store
  /// @param progress gets each step as it begins, and a thread-safe source of its bytes so far
  /// @throws IOException with one line for the operator, if no such state is whole
  public static DirectoryBackup of(
      Path store, OptionalLong revision, Path scratch, BiConsumer<String, LongSupplier> progress)
      throws IOException {
    Path work = Files.createTempDirectory(scratch, "sampo-store");
    try {
      return new Reading(store, work, progress).read(revision);
    } catch (BackendException failed) {
      throw new IOException(
          "%s cannot be restored: %s. %s".formatted(store, failed.getMessage(), REMEDY), failed);
    } finally {
      Directories.delete(work);
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  /// @param work an empty directory
  private record Reading(Path source, Path work, BiConsumer<String, LongSupplier> progress) {

    DirectoryBackup read(OptionalLong wanted) throws IOException {
      var copy = new LevelDbCopy(source);
      requireSpace(2 * Directories.size(source));
      progress.accept("copying and verifying the store", copy::bytesRead);
      Loss loss = copy.assemble(work.resolve("store.files"), work.resolve("store"));
      progress.accept("reading the revisions", () -> 0);
      // The native library would have to be unpacked, and TMPDIR may forbid to run it.
      try (Backend rows = JavaLevelDb.open(work.resolve("store"))) {
        Store store = Store.open(rows, new StoreLimits(0, 0));
        requireWhole(store, loss, wanted);
        var time = Instant.ofEpochMilli(store.times().lastMillis());
        List<String> notes = notes(store, time, loss);
        return new DirectoryBackup(save(store), time, notes);
      }
    }

    private void requireSpace(long bytes) throws IOException {
      long free = Files.getFileStore(work).getUsableSpace();
      if (free < bytes) {
        throw new IOException(
            "the disk of %s has %d MB free, and reading %s needs %d MB there"
                .formatted(work.getParent(), free / 1_000_000, source, bytes / 1_000_000 + 1));
      }
    }

    private void requireWhole(Store store, @Nullable Loss loss, OptionalLong wanted)
        throws IOException {
      long revision = store.view().revision();
      if (store.appliedIndex() == 0) {
        throw new IOException(
            loss == null
                ? "%s has no data of a store. %s".formatted(source, REMEDY)
                : "%s has no whole revision: %s. %s".formatted(source, loss.cause(), REMEDY));
      }
      if (loss != null && loss.laterFile() != null && wanted.isEmpty()) {
        throw new IOException(
            ("%s has a hole: %s, and %s has later writes. %s. To restore the state before the"
                    + " hole, without those writes, give --to=%d")
                .formatted(source, loss.cause(), loss.laterFile(), REMEDY, revision));
      }
      if (wanted.orElse(revision) != revision) {
        throw new IOException(
            "%s can be restored only to revision %d. Other states need a --backup-dir"
                .formatted(source, revision));
      }
    }

    private List<String> notes(Store store, Instant time, @Nullable Loss loss) throws IOException {
      var notes = new ArrayList<String>();
      notes.add(
          "%s is whole up to revision %d%s; any later write of the cluster is missing"
              .formatted(
                  source,
                  store.view().revision(),
                  time.equals(Instant.EPOCH) ? "" : ", of " + Times.format(time)));
      if (loss != null) {
        notes.add("warning: the store may have had later writes: " + loss.cause());
      }
      for (Path other : LevelDbCopy.otherManifests(source)) {
        notes.add(
            "warning: the files of %s are left from another store or startup, and are ignored"
                .formatted(other));
      }
      var damage = new StampedDirectory(source).damageFound(0);
      if (damage != null) {
        notes.add("warning: the store " + damage.text().strip());
      }
      progress.accept("reading the journal", () -> 0);
      long later = lastEntry() - store.appliedIndex();
      if (later > 0) {
        notes.add(
            ("warning: the journal has entries after this state (%d), which are not restored: see"
                    + " docs/guides/restoring.md, \"From a data directory\"")
                .formatted(later));
      }
      return notes;
    }

    private Path member() {
      return source.toAbsolutePath().normalize().resolveSibling(".");
    }

    /// The index of the last entry that is readable in the journal; 0 if there is none. The restore
    /// does not depend on the journal, so one that is missing or unreadable does not fail it.
    private long lastEntry() {
      try {
        for (Path volume :
            new Volumes(DataDirectory.journal(member())).own().descendingMap().values()) {
          JournalEvent last = lastEvent(volume);
          if (last != null) {
            return last.previous().index() + last.entries().size();
          }
        }
        return 0;
      } catch (IOException | BackendException | JournalDamaged _) {
        return 0;
      }
    }

    private @Nullable JournalEvent lastEvent(Path volume) throws IOException {
      Path copy = Files.createTempDirectory(work, "journal");
      var _ = new LevelDbCopy(volume).assemble(copy.resolve("files"), copy.resolve("rows"));
      try (Backend rows = JavaLevelDb.open(copy.resolve("rows"))) {
        var last = RecordLog.lastOf(rows);
        return last == null
            ? null
            : (JournalEvent) new JournalSerializer().fromBinary(last.value(), last.type());
      } finally {
        Directories.delete(copy);
      }
    }

    /// The cluster that the backup names as its origin; 0 if the directory does not say.
    private long clusterId() throws IOException {
      try {
        var manifest = DirectoryManifest.read(member());
        return manifest == null ? 0 : manifest.cluster();
      } catch (DirectoryManifest.OtherLayout other) {
        throw new IOException(
            "%s was written by another version of Sampo: %s; restore it with that version"
                .formatted(source, other.getMessage()),
            other);
      } catch (IOException _) {
        return 0;
      }
    }

    private BackupFile save(Store store) throws IOException {
      try (var backup = new EtcdBackup(store, clusterId())) {
        var bytes = new AtomicLong();
        progress.accept("saving the store", bytes::get);
        Iterator<byte[]> chunks =
            Stream.generate(backup::next).takeWhile(Objects::nonNull).iterator();
        Iterator<InputStream> streams =
            Iterators.transform(
                chunks,
                chunk -> {
                  bytes.addAndGet(chunk.length);
                  return new ByteArrayInputStream(chunk);
                });
        var all = new SequenceInputStream(Iterators.asEnumeration(streams));
        return BackupFile.open(all, source.toString(), Digest.REQUIRED, work.resolveSibling("."));
      }
    }
  }
}
