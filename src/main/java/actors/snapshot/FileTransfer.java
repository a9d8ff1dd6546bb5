package actors.snapshot;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import sampo.raft.MemberId;

/// The transfer of a store as files: LevelDB's, and a checkpoint of the index. Neither side decodes
/// a row, and the receiver neither compacts them again nor builds an index.
///
/// 1. The receiver sends all members a [SnapshotTransfer.Probe]. Members that can send files
///    respond with their `Status`. The others respond `NoSnapshot`, and get no other message of
///    this protocol. If the leader is one of them, it sends rows.
/// 2. The receiver chooses a sender: the one of which it has files already, or else a follower, or
///    else the leader. It reports its [SnapshotTransfer.Progress] to all members, ten times a
///    second. They keep their logs from the leader's applied index on, so the transfer survives a
///    change of leader.
/// 3. The sender waits until it has applied that index, and makes an [Image]. Its `Status` then has
///    the id of the image.
/// 4. The receiver requests the chunks of the [FileListing], and then of each file that it lacks,
///    at a rate that follows the commits of leader and sender ([SnapshotPace]).
/// 5. It verifies all checksums in each file, and installs the store ([Download]).
///
/// Each chunk names its image, so the files of two states never mix. A follower that rejects the
/// transfer or has a corrupt file is passed over. A leader that has one sends rows, and so finds
/// out whether its rows are affected. [FileSender] and [FileFetch] implement the two sides.
///
/// The files travel through Pekko remoting, so that the peer port's TLS and filter cover them. The
/// price is the CPU time of its copies.
///
/// @param members the other members of the cluster
/// @param takesProbe whether a member has announced [sampo.remoting.Capability#FILE_PROBE]
/// @param minRate see [SnapshotPace]
/// @param second the unit of the receiver's timeouts
public record FileTransfer(
    Supplier<Set<MemberId>> members,
    Predicate<MemberId> takesProbe,
    LongSupplier appliedIndex,
    CommitLatency commits,
    Source source,
    Target target,
    Transfers progress,
    long minRate,
    Duration second) {

  /// The maximum size of a chunk. Remoting needs CPU time for each message, but the thread of the
  /// Raft actor is busy for a whole chunk, and G1 treats arrays from 512 KiB on as humongous.
  static final int CHUNK_BYTES = 500 << 10;

  /// The files that this member sends.
  @FunctionalInterface
  public interface Source {
    /// Begins to make an image of the current store, on another thread.
    CompletableFuture<Image> open();
  }

  /// The files of a store, which stay as they are until it is closed.
  public interface Image extends AutoCloseable {
    FileListing listing();

    /// The place of a file. It may be longer than the listing says.
    Path pathOf(FileListing.File file);

    @Override
    void close();
  }

  /// The files that this member receives. Used by the thread of [SnapshotTransfer.Target].
  public interface Target {
    /// The member whose files an earlier attempt has left; null if there are none.
    @Nullable MemberId lastSender() throws IOException;

    /// Deletes the files of earlier attempts that the listing does not have.
    ///
    /// @throws IOException also if the disk has no space for the other files
    Download begin(MemberId sender, FileListing listing) throws IOException;

    /// Deletes the files of earlier attempts.
    void discard() throws IOException;
  }

  /// The files of one listing while they arrive. They count only once [#install] has returned.
  public interface Download extends AutoCloseable {
    /// Whether an earlier attempt has left this file, whole and intact.
    boolean has(FileListing.File file) throws IOException;

    /// Appends to a file. One file is written after the other; an empty one gets an empty chunk.
    ///
    /// @throws Corrupt if this file or an earlier one is not intact
    void write(FileListing.File file, ByteString chunk) throws IOException;

    /// Makes the files a durable store, as [SnapshotTransfer.Restorer] does with rows.
    ///
    /// @throws Corrupt if a file is not intact, or the store is not that of the listing
    void install() throws IOException;

    @Override
    void close() throws IOException;
  }

  /// A file that has arrived differs from what LevelDB has written.
  public static final class Corrupt extends IOException {
    private static final long serialVersionUID = 1;

    /// @param what names the file
    public Corrupt(String what) {
      super(what + " has arrived corrupt");
    }
  }
}
