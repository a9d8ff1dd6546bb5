package actors.snapshot;

import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/// The files that make up a store after one applied entry.
///
/// @param appliedIndex the index of that entry
public record FileListing(long appliedIndex, List<File> files) {

  /// The name of the checkpoint of the index. All other files are LevelDB's.
  public static final String CHECKPOINT = "checkpoint";

  private static final Pattern NAME =
      Pattern.compile("[0-9]+\\.(sst|log)|MANIFEST-[0-9]+|" + CHECKPOINT);

  /// A file of the store.
  ///
  /// @param modified the time of its last change on the sender's disk, in nanoseconds. LevelDB uses
  ///   a name again after a crash and in a new store; with this time it identifies a table
  public record File(String name, long size, long modified) {

    public File {
      if (!NAME.matcher(name).matches() || size < 0) {
        throw new IllegalArgumentException("no file of a store: " + name + ", " + size + " bytes");
      }
    }

    /// Whether it is a table, which never changes.
    public boolean isTable() {
      return name.endsWith(".sst");
    }
  }

  /// The size of all files.
  public long bytes() {
    return files.stream().mapToLong(File::size).sum();
  }

  /// The listing as it is sent: the index, the files, and the CRC32C of both.
  ByteString toBytes() {
    var bytes = new ByteArrayOutputStream();
    try (var out = new DataOutputStream(bytes)) {
      out.writeLong(appliedIndex);
      out.writeInt(files.size());
      for (File file : files) {
        out.writeUTF(file.name());
        out.writeLong(file.size());
        out.writeLong(file.modified());
      }
      out.writeInt(checksum(ByteBuffer.wrap(bytes.toByteArray())));
    } catch (IOException inMemory) {
      throw new UncheckedIOException(inMemory);
    }
    return ByteString.copyFrom(bytes.toByteArray());
  }

  /// @throws FileTransfer.Corrupt if the bytes are not those of [#toBytes]
  static FileListing of(ByteString bytes) throws FileTransfer.Corrupt {
    try (var in = new DataInputStream(bytes.newInput())) {
      long appliedIndex = in.readLong();
      var files = new ArrayList<File>();
      for (int left = in.readInt(); left > 0; left--) {
        files.add(new File(in.readUTF(), in.readLong(), in.readLong()));
      }
      var content = bytes.substring(0, bytes.size() - Integer.BYTES);
      if (in.readInt() != checksum(content.asReadOnlyByteBuffer())) {
        throw new IOException("wrong checksum");
      }
      return new FileListing(appliedIndex, files);
    } catch (IOException | IllegalArgumentException malformed) {
      throw new FileTransfer.Corrupt("the list of files (" + malformed.getMessage() + ")");
    }
  }

  private static int checksum(ByteBuffer bytes) {
    var crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }
}
