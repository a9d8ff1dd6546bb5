package sampo.state.mvcc;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.BiPredicate;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.memory.HeapNeed;
import sampo.state.mvcc.index.IndexFormat;
import sampo.state.mvcc.index.IndexNode;
import sampo.storage.Directories;
import sampo.storage.OpenedDirectory;

/// A checkpoint of the index in a file, so that a start need not read all rows of the store.
///
/// It only saves time. If it is missing, damaged, older than the last compaction or newer than the
/// synced rows, the index is built from the rows. Only one thread at a time may write it, from a
/// [View]. The store must have been synced at that view, or the next start cannot use the file.
///
/// The file has its format (4 bytes), the revision, the compact revision and two sizes of the index
/// in memory (8 bytes each), the index (`IndexFormat`), and the CRC32C of all that (8 bytes).
public final class IndexCheckpoint {

  /// Releases up to 0.2.0 have other formats. They ignore this one, as this release ignores theirs.
  private static final int FORMAT = 0x53_49_43_35;

  private static final int BUFFER_BYTES = 256 << 10;

  /// A checkpoint writes the whole index, so a large one is written less often. A start may then
  /// have to read the rows of this part of the revisions.
  private static final int UNWRITTEN_PART = 8;

  /// The part of the revisions below which a new checkpoint is of no use.
  private static final int USEFUL_PART = 100;

  /// The approximate memory of a key with one revision in the index.
  private static final int KEY_MEMORY = 48;

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  private final Path file;
  private final long minRevisions;

  /// The number of revisions in the file.
  private long size;

  private long writtenRevision;
  private long writtenCompaction = Long.MIN_VALUE;

  /// The memory of the index that is in the file; 0 if that is not known.
  private long writtenMemory;

  /// @param file the path of the checkpoint; its directory must exist
  /// @param minRevisions a new checkpoint is due after this many revisions, or after a compaction;
  ///   after more if the index is large
  public IndexCheckpoint(Path file, long minRevisions) {
    this.file = file;
    this.minRevisions = minRevisions;
  }

  /// The content of a checkpoint.
  record Content(long revision, long compactRevision, IndexNode index) {}

  /// Whether enough has changed since the last checkpoint to write a new one.
  public boolean isDue(View view) {
    return view.revision() - writtenRevision >= Math.max(minRevisions, size / UNWRITTEN_PART)
        || (view.compactRevision() != writtenCompaction && view.revision() > minRevisions)
        || hasGrown(view.indexBytes());
  }

  /// Whether a checkpoint would save a start more than a hundredth of the work.
  public boolean isUseful(View view) {
    return view.revision() - writtenRevision > Math.max(minRevisions, size) / USEFUL_PART;
  }

  /// Whether many keys are new. A transaction can add many of them, but only one revision.
  private boolean hasGrown(long memory) {
    if (size > 0 && writtenMemory == 0) {
      writtenMemory = memory;
    }
    return memory - writtenMemory
        >= Math.max(minRevisions * KEY_MEMORY, writtenMemory / UNWRITTEN_PART);
  }

  /// Writes a checkpoint of a view, which replaces the old one atomically.
  ///
  /// @throws UncheckedIOException if it cannot be written; the old file is then unchanged
  public void write(View view) {
    CommittedState state = view.state();
    Path fresh = file.resolveSibling(file.getFileName() + ".new");
    try {
      long revisions = write(OpenedDirectory.require(fresh), state);
      Directories.rename(fresh, file);
      size = revisions;
    } catch (IOException e) {
      // On a full disk, others need the space.
      delete(fresh);
      throw new UncheckedIOException(e);
    }
    writtenRevision = state.revision();
    writtenCompaction = state.compactRevision();
    writtenMemory = view.indexBytes();
  }

  private static void delete(Path unusable) {
    try {
      Directories.delete(unusable);
    } catch (IOException e) {
      // The next checkpoint overwrites it.
    }
  }

  /// @return the number of revisions
  private static long write(Path fresh, CommittedState state) throws IOException {
    try (FileChannel channel =
        FileChannel.open(
            fresh,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE)) {
      var checked = new CheckedOutputStream(Channels.newOutputStream(channel), new CRC32C());
      var out = new DataOutputStream(new BufferedOutputStream(checked, BUFFER_BYTES));
      out.writeInt(FORMAT);
      out.writeLong(state.revision());
      out.writeLong(state.compactRevision());
      out.writeLong(state.index().memory);
      out.writeLong(state.index().retainedMemory());
      IndexFormat.write(state.index(), out);
      out.flush();
      out.writeLong(checked.getChecksum().getValue());
      out.flush();
      channel.force(true);
    }
    return state.index().revisions();
  }

  /// The content of the file; null if it is missing, corrupt or of another format, or if its index
  /// takes more than `maxBytes` of memory.
  ///
  /// @param fits whether a checkpoint with a revision and a compact revision is of use; if not, the
  ///   result is null too
  @Nullable Content read(long maxBytes, BiPredicate<Long, Long> fits) {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      if (!isIntact(channel)) {
        return null;
      }
      var in = from(channel, Integer.BYTES);
      long revision = in.readLong();
      long compactRevision = in.readLong();
      if (!fits.test(revision, compactRevision)) {
        // A store that was put back may reach that revision by other writes.
        delete(file);
        return null;
      }
      var need = new HeapNeed(in.readLong());
      if (in.readLong() > maxBytes) {
        // The rows decide, which takes long: a compaction may have removed many of them since.
        LOGGER.warn(
            "at its last checkpoint, {}. All rows are read to check this", need.rejection());
        return null;
      }
      var read = new Content(revision, compactRevision, IndexFormat.read(in));
      size = read.index().revisions();
      writtenRevision = revision;
      writtenCompaction = compactRevision;
      return read;
    } catch (IOException missingOrUnreadable) {
      return null;
    }
  }

  /// Whether the file has this format and ends with its checksum. That is checked before the
  /// content is parsed, because memory for a corrupt length would end the member at each startup.
  private static boolean isIntact(FileChannel channel) throws IOException {
    if (from(channel, 0).readInt() != FORMAT) {
      return false;
    }
    var in = from(channel, 0);
    var checksum = new CRC32C();
    byte[] chunk = new byte[BUFFER_BYTES];
    for (long left = channel.size() - Long.BYTES; left > 0; left -= chunk.length) {
      int length = (int) Math.min(left, chunk.length);
      in.readFully(chunk, 0, length);
      checksum.update(chunk, 0, length);
    }
    return in.readLong() == checksum.getValue();
  }

  private static DataInputStream from(FileChannel channel, long position) throws IOException {
    var in = Channels.newInputStream(channel.position(position));
    return new DataInputStream(new BufferedInputStream(in, BUFFER_BYTES));
  }
}
