package sampo.backup.file;

import com.google.protobuf.ByteString;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import sampo.raft.Lineage;
import sampo.state.mvcc.Throttle;
import sampo.storage.Backend;

/// A backup in a file: one of etcd or Sampo, or one of the format that Sampo 0.1 has written.
///
/// All methods raise an [IOException] whose message is one line for the operator if the file is
/// damaged or no backup. They need the memory of a few rows, however large the file is.
public abstract sealed class BackupFile implements Closeable permits EtcdFile, ReleasedFile {

  /// The highest revision to which a restore may skip. It leaves 2^48 revisions for later writes.
  public static final long MAX_BUMPED_REVISION = Long.MAX_VALUE - (1L << 48);

  /// The treatment of the digest at the end of a file of etcd. A copy of the database of a member
  /// (`member/snap/db`) has none.
  public enum Digest {
    /// It must be there.
    REQUIRED,
    /// It must be right if it is there.
    CHECKED,
    IGNORED
  }

  /// The values that `etcdutl snapshot status` prints.
  ///
  /// @param hash identifies the content
  /// @param revision the newest revision that has a row
  /// @param keys the number of keys; for the format of Sampo 0.1 that of all rows
  /// @param bytes the size without the digest; for the format of Sampo 0.1 with it
  /// @param version the release of etcd that the file is for; empty if it is for each
  public record Status(int hash, long revision, long keys, long bytes, String version) {}

  /// The content of a backup.
  ///
  /// @param revision the store revision
  /// @param compactRevision the revision of the last compaction; -1 if there was none
  /// @param rows the number of rows
  /// @param rowBytes the size of the rows
  /// @param bytes the size of the file
  /// @param indexBytes an estimate of the memory of its keys, revisions and leases in a member
  public record Content(
      Status status,
      long revision,
      long compactRevision,
      long rows,
      long rowBytes,
      long bytes,
      long indexBytes) {}

  /// Opens a backup, with the system's directory for temporary files.
  public static BackupFile open(Path file, Digest digest) throws IOException {
    return open(file, digest, temporaryDirectory());
  }

  /// The system's directory for temporary files.
  public static Path temporaryDirectory() {
    String chosen = System.getenv().getOrDefault("TMPDIR", "");
    return Path.of(chosen.isEmpty() ? System.getProperty("java.io.tmpdir") : chosen);
  }

  /// Opens a backup.
  ///
  /// @param file a file or a pipe, plain or packed with gzip or zip; `-` for the standard input
  /// @param scratch the directory for a temporary copy of anything but a plain file
  public static BackupFile open(Path file, Digest digest, Path scratch) throws IOException {
    var input = new BackupInput(file, scratch);
    return of(input, input.open(), digest);
  }

  /// Opens a backup in a stream, which is copied to a temporary file in `scratch`.
  ///
  /// @param name names the stream in messages
  public static BackupFile open(InputStream in, String name, Digest digest, Path scratch)
      throws IOException {
    var input = new BackupInput(name, scratch);
    return of(input, input.open(in), digest);
  }

  private static BackupFile of(BackupInput input, FileChannel bytes, Digest digest)
      throws IOException {
    try {
      return ReleasedFile.isOne(read(bytes, 0, Long.BYTES))
          ? new ReleasedFile(bytes, input.name())
          : new EtcdFile(bytes, input.name(), digest);
    } catch (IOException | RuntimeException failed) {
      bytes.close();
      throw failed;
    }
  }

  /// Reads a few bytes; fewer if the file ends before.
  static byte[] read(FileChannel file, long from, int bytes) throws IOException {
    return Channels.newInputStream(file.position(from)).readNBytes(bytes);
  }

  static boolean startsWith(byte[] bytes, byte[] prefix) {
    return bytes.length >= prefix.length
        && Arrays.equals(bytes, 0, prefix.length, prefix, 0, prefix.length);
  }

  /// A new digest of the kind that ends each backup.
  public static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException everyPlatformHasIt) {
      throw new IllegalStateException(everyPlatformHasIt);
    }
  }

  /// Reads the whole file and checks everything.
  public final Content verify() throws IOException {
    return verify(Throttle.FULL);
  }

  /// Reads the whole file and checks everything.
  ///
  /// @param throttle slows it down
  public abstract Content verify(Throttle throttle) throws IOException;

  /// The cluster that a backup names.
  ///
  /// @param clusterId 0 in backups of etcd, and of Sampo up to 0.2
  /// @param memberIds the members, which only backups of etcd name
  /// @param child the lineage of a store that is restored from it; [Lineage#NONE] up to Sampo 0.3
  public record Origin(long clusterId, Set<Long> memberIds, Lineage child) {

    /// Whether a store has had the keys of the backup; empty if either lacks the record of that.
    ///
    /// @param lineage the bytes of the store's lineage
    public Optional<Boolean> isPastOf(ByteString lineage) throws IOException {
      var store = Lineage.of(lineage);
      return child.origins().stream()
          .findFirst()
          .filter(saved -> saved.epoch() != 0)
          .filter(saved -> store.isComplete() || store.indexOf(saved.epoch()) >= 0)
          .map(store::contains);
    }
  }

  public Origin origin() throws IOException {
    return new Origin(0, Set.of(), Lineage.NONE);
  }

  /// Whether it is the database of an etcd member, and not a saved backup.
  public boolean isDatabase() throws IOException {
    return false;
  }

  /// The index of the last entry that etcd has applied to it; 0 if it names none.
  public long consistentIndex() throws IOException {
    return 0;
  }

  /// The SHA-256 of the backup, which identifies it.
  public abstract byte[] digest() throws IOException;

  /// Writes the keys, leases, users and roles into an empty backend. The resulting store belongs to
  /// a new cluster, and has applied the first entry of its log. If this method fails, the backend
  /// is unusable.
  ///
  /// @param bump the number of revisions to skip, so that a client which saw revisions after the
  ///   backup never sees the same revision with another content. All revisions up to there count as
  ///   compacted. 0 to skip none
  public abstract void restore(Backend into, long bump) throws IOException;
}
