package sampo.storage;

import java.io.File;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.util.zip.CRC32C;
import org.iq80.leveldb.CompressionType;
import org.iq80.leveldb.table.Block;
import org.iq80.leveldb.table.BlockHandle;
import org.iq80.leveldb.table.BlockTrailer;
import org.iq80.leveldb.table.Footer;
import org.iq80.leveldb.table.Table;
import org.iq80.leveldb.table.UserComparator;
import org.iq80.leveldb.util.Closeables;
import org.iq80.leveldb.util.Slice;
import org.iq80.leveldb.util.Slices;

/// A table of LevelDB in Java that can be closed while it is read, because the library does not say
/// when a reader is done. A reader of a closed table opens the file for each block. Unlike the
/// library, it verifies the checksum of each block.
///
/// The file stays on disk for iterators and compactions. A read of a single row may find it
/// deleted, and is then retried ([LevelDb]). Thread-safe.
final class TableFile extends Table {

  private final long size;

  private TableFile(File file, FileChannel channel, UserComparator order) throws IOException {
    // The constructor of the library reads the index.
    this.size = channel.size();
    if (channel.size() < Footer.ENCODED_LENGTH) {
      throw new CorruptFile(file, "is corrupt: it is too short for a table");
    }
    super(file.getPath(), channel, order, false);
  }

  static TableFile open(File file, UserComparator order) throws IOException {
    FileChannel channel = channelOf(file);
    try {
      return new TableFile(file, channel, order);
    } catch (IOException | RuntimeException unusable) {
      channel.close();
      throw unusable;
    }
  }

  /// On Windows, an open stream would prevent the deletion of each hard link to the file
  /// ([LevelDbImage]).
  ///
  /// @throws FileNotFoundException if there is no such file, as the library expects
  private static FileChannel channelOf(File file) throws IOException {
    if (!Directories.isOnWindows(file.toPath())) {
      return new FileInputStream(file).getChannel();
    }
    try {
      return FileChannel.open(file.toPath());
    } catch (NoSuchFileException _) {
      throw new FileNotFoundException(file + " does not exist");
    }
  }

  @Override
  protected Footer init() throws IOException {
    Slice footer = read(size - Footer.ENCODED_LENGTH, Footer.ENCODED_LENGTH);
    try {
      return Footer.readFooter(footer);
    } catch (IllegalArgumentException | IndexOutOfBoundsException _) {
      throw new CorruptFile(name, "is corrupt: it does not end as a table does");
    }
  }

  @Override
  protected Block readBlock(BlockHandle handle) throws IOException {
    int length = handle.getDataSize();
    Slice block = read(handle.getOffset(), length + BlockTrailer.ENCODED_LENGTH);
    var crc = new CRC32C();
    crc.update(block.getRawArray(), 0, length + 1);
    if (LogBlock.masked(crc) != block.getInt(length + 1)) {
      throw new CorruptFile(name, "is corrupt: a block fails its checksum");
    }
    if (block.getByte(length) != CompressionType.NONE.persistentId()) {
      throw new CorruptFile(name, "is corrupt: a block is marked as compressed");
    }
    return new Block(block.slice(0, length), comparator);
  }

  private Slice read(long offset, int length) throws IOException {
    if (offset < 0 || length < BlockTrailer.ENCODED_LENGTH || offset > size - length) {
      throw new CorruptFile(name, "is corrupt: a block is outside of the file");
    }
    try {
      return read(fileChannel, offset, length);
    } catch (ClosedChannelException _) {
      try (var again = channelOf(new File(name))) {
        return read(again, offset, length);
      }
    }
  }

  private Slice read(FileChannel channel, long offset, int length) throws IOException {
    var bytes = ByteBuffer.allocate(length);
    while (bytes.hasRemaining()) {
      if (channel.read(bytes, offset + bytes.position()) < 0) {
        throw new CorruptFile(name, "is corrupt: it has become shorter");
      }
    }
    return Slices.wrappedBuffer(bytes.array());
  }

  /// Releases the descriptor.
  void close() {
    Closeables.closeQuietly(fileChannel);
  }
}
