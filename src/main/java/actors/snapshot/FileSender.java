package actors.snapshot;

import actors.snapshot.FileTransfer.Image;
import actors.snapshot.SnapshotTransfer.Chunk;
import actors.snapshot.SnapshotTransfer.NoSnapshot;
import actors.snapshot.SnapshotTransfer.Progress;
import actors.snapshot.SnapshotTransfer.Reason;
import actors.snapshot.SnapshotTransfer.RequestChunk;
import actors.snapshot.SnapshotTransfer.Status;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.raft.MemberId;

/// The side of [FileTransfer] that serves the members that fetch files: it keeps its log for each
/// of them, and sends its files to those that have chosen it.
///
/// It releases the files when the receiver has them all, or is silent for
/// [SnapshotSender#TIMEOUT_TICKS]. It keeps the log for as long again as the transfer took, because
/// the receiver must still restart with the store.
final class FileSender {

  /// The most images at the same time. Each keeps the files of deleted data on disk.
  private static final int MAX_IMAGES = 2;

  /// The ticks within which a member must reach the leader's applied index to count as up to date.
  private static final int LAG_TICKS = 3;

  /// The ticks without a report after which the progress of a receiver is not shown.
  private static final int SHOWN_TICKS = 5;

  private static final Logger LOGGER = LoggerFactory.getLogger(FileSender.class);

  private final SnapshotTransfer.Context context;
  private final FileTransfer files;
  private final Map<MemberId, Receiver> receivers = new HashMap<>();

  /// An image that is sent.
  private record Open(long id, Image image, ByteString listing) {}

  private static final class Receiver {
    final long transferId;
    int ticks;
    int silentTicks;

    /// The ticks since it has chosen this member.
    int chosenTicks;

    boolean isChosen;
    @Nullable CompletableFuture<Image> opening;
    @Nullable Open open;

    Receiver(long transferId) {
      this.transferId = transferId;
    }

    void release() {
      if (opening != null) {
        var _ = opening.thenAccept(Image::close);
      }
      opening = null;
      open = null;
    }
  }

  FileSender(SnapshotTransfer.Context context, FileTransfer files) {
    this.context = context;
    this.files = files;
  }

  void onProbe(MemberId from, long transferId) {
    tellStatus(from, transferId, null);
  }

  void onProgress(Progress progress) {
    MemberId from = progress.from();
    Receiver receiver = receivers.get(from);
    if (receiver == null || receiver.transferId != progress.transferId()) {
      end(from);
      receiver = new Receiver(progress.transferId());
      receivers.put(from, receiver);
      context.source().listener().begins(from, progress.keepAfter());
    }
    receiver.silentTicks = 0;
    receiver.isChosen = progress.sender().equals(context.self()) && !progress.isDone();
    if (progress.isDone()) {
      files.progress().end(from);
    } else {
      files.progress().note(progress);
    }
    if (receiver.isChosen) {
      open(receiver, progress);
    } else {
      receiver.release();
    }
    tellStatus(from, receiver.transferId, receiver.open);
  }

  /// Takes the next step towards an open image, or rejects the transfer.
  private void open(Receiver receiver, Progress progress) {
    MemberId to = progress.from();
    CompletableFuture<Image> opening = receiver.opening;
    if (opening == null) {
      boolean lags = files.appliedIndex().getAsLong() < progress.keepAfter();
      if (images() >= MAX_IMAGES || (lags && receiver.chosenTicks >= LAG_TICKS)) {
        reject(to, receiver.transferId, Reason.BUSY);
      } else if (!lags) {
        receiver.opening = files.source().open();
      }
    } else if (opening.isCompletedExceptionally()) {
      LOGGER.warn("no files can be sent to member {}: {}", to, opening.exceptionNow().toString());
      reject(to, receiver.transferId, Reason.UNREADABLE);
    } else if (opening.isDone() && receiver.open == null) {
      Image image = opening.resultNow();
      LOGGER.info("the store at entry {} is sent to member {}", image.listing().appliedIndex(), to);
      long id = context.transferIds().getAsLong();
      receiver.open = new Open(id, image, image.listing().toBytes());
    }
  }

  private long images() {
    return receivers.values().stream().filter(one -> one.opening != null).count();
  }

  private void tellStatus(MemberId to, long transferId, @Nullable Open open) {
    var status =
        new Status(
            context.self(),
            transferId,
            files.appliedIndex().getAsLong(),
            files.commits().counts(),
            open == null ? 0 : open.id(),
            open == null ? 0 : open.listing().size());
    context.peers().tell(to, status);
  }

  void onRequest(RequestChunk request) {
    Receiver receiver = receivers.get(request.from());
    Open open = receiver == null ? null : receiver.open;
    if (open == null || open.id() != request.transferId()) {
      reject(request.from(), request.transferId(), Reason.UNKNOWN);
      return;
    }
    try {
      ByteString bytes = read(open, request.file(), request.offset());
      var chunk = new Chunk(context.self(), open.id(), request.file(), request.offset(), bytes);
      context.peers().tell(request.from(), chunk);
    } catch (IOException | IndexOutOfBoundsException unreadable) {
      LOGGER.warn("a file cannot be sent to member {}: {}", request.from(), unreadable.toString());
      reject(request.from(), request.transferId(), Reason.UNREADABLE);
    }
  }

  private static ByteString read(Open open, int number, long offset) throws IOException {
    if (number == 0) {
      long end = Math.min(open.listing().size(), offset + FileTransfer.CHUNK_BYTES);
      return open.listing().substring((int) offset, (int) end);
    }
    FileListing.File file = open.image().listing().files().get(number - 1);
    var bytes = ByteBuffer.allocate(Math.clamp(file.size() - offset, 0, FileTransfer.CHUNK_BYTES));
    try (FileChannel in = FileChannel.open(open.image().pathOf(file))) {
      while (bytes.hasRemaining()) {
        if (in.read(bytes, offset + bytes.position()) < 0) {
          throw new EOFException(file.name() + " has become shorter");
        }
      }
    }
    return UnsafeByteOperations.unsafeWrap(bytes.array());
  }

  private void reject(MemberId to, long id, Reason reason) {
    context.peers().tell(to, new NoSnapshot(context.self(), id, reason));
  }

  void onTick() {
    for (var entry : List.copyOf(receivers.entrySet())) {
      Receiver receiver = entry.getValue();
      receiver.chosenTicks += receiver.isChosen ? 1 : 0;
      receiver.ticks += receiver.silentTicks++ == 0 ? 1 : 0;
      if (receiver.silentTicks >= SHOWN_TICKS) {
        files.progress().end(entry.getKey());
      }
      if (receiver.silentTicks >= SnapshotSender.TIMEOUT_TICKS) {
        receiver.release();
      }
      if (receiver.silentTicks >= Math.max(SnapshotSender.TIMEOUT_TICKS, receiver.ticks)) {
        end(entry.getKey());
      }
    }
  }

  /// Releases the files and the log that are kept for a member.
  void end(MemberId to) {
    Receiver receiver = receivers.remove(to);
    if (receiver != null) {
      receiver.release();
      files.progress().end(to);
      context.source().listener().ends(to);
    }
  }

  void stop() {
    List.copyOf(receivers.keySet()).forEach(this::end);
  }
}
