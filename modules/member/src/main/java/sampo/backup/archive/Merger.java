package sampo.backup.archive;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicReference;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import sampo.backup.destination.Destination;
import sampo.backup.destination.Upload;
import sampo.raft.Lineage;

/// Merges consecutive segments into one file, so that there are few to list and to read. A member
/// may be unable to decrypt its files, so it keeps a copy of the parts in a temporary file without
/// a name. A failure here loses nothing: the segments stay as they are.
///
/// 1. The archiver's thread calls [#begin] and [#commit] around each segment.
/// 2. Another thread calls [#upload], so that no segment waits for a large file.
/// 3. [BackupRetention] deletes the parts once a listing shows the merged segment.
public final class Merger implements Closeable {

  /// Ten minutes of steady writes.
  private static final int PARTS = 120;

  /// The size at which fewer parts are merged. A copy can reach twice that, and two can exist.
  private static final long FULL_BYTES = 64 << 20;

  private final Destination destination;
  private final Owner owner;
  private final Path scratch;
  private final long reserve;
  private final AtomicReference<@Nullable Copy> full = new AtomicReference<>();
  private @Nullable Copy filling;

  /// The compressed bytes of consecutive segments.
  private static final class Copy extends OutputStream {
    final FileChannel file;
    final long fullBytes;
    final CRC32C checksum = new CRC32C();
    @Nullable Segment segment;
    Lineage lineage = Lineage.NONE;
    int parts;
    long bytes;

    /// The size and the checksum of the bytes of [#segment].
    long wholeBytes;

    long wholeChecksum;

    /// Whether it has exactly the bytes of [#segment].
    boolean isWhole = true;

    boolean hasFailed;

    Copy(FileChannel file, long fullBytes) {
      this.file = file;
      this.fullBytes = fullBytes;
    }

    @Override
    public void write(int value) {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] chunk, int offset, int length) {
      hasFailed |= bytes + length > 2 * fullBytes;
      try {
        for (var rest = ByteBuffer.wrap(chunk, offset, length);
            !hasFailed && rest.hasRemaining(); ) {
          bytes += file.write(rest);
        }
        checksum.update(chunk, offset, length);
      } catch (IOException diskIsFull) {
        hasFailed = true;
      }
    }
  }

  /// @param scratch the directory of the temporary files
  /// @param reserve the bytes that they leave free on its disk
  public Merger(Destination destination, Owner owner, Path scratch, long reserve) {
    this.destination = destination;
    this.owner = owner;
    this.scratch = scratch;
    this.reserve = reserve;
  }

  /// The stream for a copy of the compressed bytes of a segment. It never fails.
  synchronized OutputStream begin(Segment next) {
    Copy copy = filling;
    if (copy != null
        && !(copy.isWhole
            && copy.segment != null
            && copy.segment.hash() == next.stamp().previous())) {
      finish(copy);
    }
    try {
      copy = filling == null ? create() : filling;
    } catch (IOException unavailable) {
      LoggerFactory.getLogger("sampo.node").debug("segments are not merged", unavailable);
      return OutputStream.nullOutputStream();
    }
    copy.isWhole = false;
    filling = copy;
    return copy;
  }

  private Copy create() throws IOException {
    long room = (Files.getFileStore(scratch).getUsableSpace() - reserve) / 4;
    Path path = Files.createTempFile(scratch, "segments", ".tmp");
    var file =
        FileChannel.open(
            path,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
    return new Copy(file, Math.min(FULL_BYTES, room));
  }

  /// Notes that the segment of [#begin] is in the destination.
  synchronized void commit(Segment segment, Lineage lineage) {
    Copy copy = filling;
    if (copy != null && !copy.hasFailed) {
      copy.segment = copy.segment == null ? segment : copy.segment.plus(segment);
      copy.lineage = lineage;
      copy.isWhole = true;
      copy.wholeBytes = copy.bytes;
      copy.wholeChecksum = copy.checksum.getValue();
      if (++copy.parts >= PARTS || copy.bytes >= copy.fullBytes) {
        finish(copy);
      }
    }
  }

  private void finish(Copy copy) {
    filling = null;
    discard(copy.parts > 1 ? full.getAndSet(copy) : copy);
  }

  /// Uploads the next merged segment, if there is one. After a failure, the next call retries.
  public void upload() throws IOException {
    Copy copy = full.getAndSet(null);
    Segment merged = copy == null ? null : copy.segment;
    if (copy == null || merged == null) {
      return;
    }
    try (Upload upload = destination.create(owner.directory() + merged.name(), copy.wholeBytes)) {
      SegmentWriter.header(upload, owner, merged.name(), copy.lineage);
      var in = Channels.newInputStream(copy.file.truncate(copy.wholeBytes).position(0));
      var checked = new CheckedInputStream(in, new CRC32C());
      checked.transferTo(upload);
      if (checked.getChecksum().getValue() == copy.wholeChecksum) {
        upload.commit();
      }
    } catch (IOException failed) {
      if (!copy.file.isOpen() || !full.compareAndSet(null, copy)) {
        discard(copy);
      }
      throw failed;
    }
    discard(copy);
  }

  private static void discard(@Nullable Copy copy) {
    try {
      if (copy != null) {
        copy.file.close();
      }
    } catch (IOException ignored) {
      // The file has no name, and its content is not needed.
    }
  }

  @Override
  public synchronized void close() {
    discard(filling);
    filling = null;
    discard(full.getAndSet(null));
  }
}
