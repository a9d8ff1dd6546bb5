package actors.snapshot;

import actors.snapshot.SnapshotTransfer.NoSnapshot;
import actors.snapshot.SnapshotTransfer.Piece;
import actors.snapshot.SnapshotTransfer.Reason;
import actors.snapshot.SnapshotTransfer.RequestPieces;
import com.google.protobuf.ByteString;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.raft.MemberId;
import sampo.state.mvcc.BackupSource;

/// The side of [SnapshotTransfer] that sends snapshots. There is at most one transfer for each
/// member; a new one replaces the old one.
///
/// A transfer ends when it has had no request for [#TIMEOUT_TICKS]. After the last piece it goes on
/// for at least as long as it took, because the receiver must still install the snapshot, and then
/// needs the entries of the log after it.
final class SnapshotSender {

  /// The most transfers that read the store at the same time. Each of them prevents the member from
  /// freeing the disk space of deleted data.
  private static final int MAX_READING = 2;

  static final int TIMEOUT_TICKS = 30;

  private static final Logger LOGGER = LoggerFactory.getLogger(SnapshotSender.class);

  private final SnapshotTransfer.Context context;
  private final Map<MemberId, Transfer> transfers = new HashMap<>();

  private static final class Transfer {
    final long id;
    final SnapshotChunks pieces;
    int readingTicks;
    int silentTicks;

    Transfer(long id, SnapshotChunks pieces) {
      this.id = id;
      this.pieces = pieces;
    }

    /// Counts one tick.
    ///
    /// @return whether the receiver has been silent for too long
    boolean isOver() {
      readingTicks += pieces.isAtEnd() ? 0 : 1;
      int timeout = pieces.isAtEnd() ? Math.max(TIMEOUT_TICKS, readingTicks) : TIMEOUT_TICKS;
      return ++silentTicks >= timeout;
    }
  }

  SnapshotSender(SnapshotTransfer.Context context) {
    this.context = context;
  }

  void onRequest(RequestPieces request) {
    Transfer transfer = transfers.get(request.from());
    if (transfer == null || transfer.id != request.transferId()) {
      transfer = begin(request);
    }
    if (transfer != null) {
      transfer.silentTicks = 0;
      answer(transfer, request);
    }
  }

  /// Begins the transfer of a first request, or refuses the request.
  private @Nullable Transfer begin(RequestPieces first) {
    MemberId to = first.from();
    if (first.first() > 0) {
      refuse(first, Reason.UNKNOWN);
      return null;
    }
    end(to);
    if (transfers.values().stream().filter(one -> !one.pieces.isAtEnd()).count() >= MAX_READING) {
      refuse(first, Reason.BUSY);
      return null;
    }
    BackupSource backup;
    try {
      backup = context.source().backups().get();
    } catch (RuntimeException unreadable) {
      refuseUnreadable(first, unreadable);
      return null;
    }
    LOGGER.info("the store at entry {} is sent to member {}", backup.appliedIndex(), to);
    var transfer = new Transfer(first.transferId(), new SnapshotChunks(backup));
    transfers.put(to, transfer);
    context.source().listener().begins(to, backup.appliedIndex());
    return transfer;
  }

  private void answer(Transfer transfer, RequestPieces request) {
    long until = request.first() + request.count();
    if (until > transfer.pieces.end() + SnapshotTransfer.WINDOW) {
      // The receiver has pieces that this backup has not produced. So they are of another one.
      end(request.from());
      refuse(request, Reason.UNKNOWN);
      return;
    }
    try {
      // If a request was lost, its pieces come first.
      for (long n = Math.min(request.first(), transfer.pieces.end()); n < until; n++) {
        send(transfer, request.from(), n);
      }
    } catch (RuntimeException unreadable) {
      end(request.from());
      refuseUnreadable(request, unreadable);
    }
  }

  private void send(Transfer transfer, MemberId to, long number) {
    ByteString bytes = transfer.pieces.get(number);
    if (bytes != null) {
      boolean last = transfer.pieces.isLast(number);
      context.peers().tell(to, new Piece(context.self(), transfer.id, number, bytes, last));
      context.source().pace().run();
    }
  }

  private void refuseUnreadable(RequestPieces request, RuntimeException unreadable) {
    LOGGER.warn("the store cannot be sent to member {}: {}", request.from(), unreadable.toString());
    refuse(request, Reason.UNREADABLE);
  }

  private void refuse(RequestPieces request, Reason reason) {
    context
        .peers()
        .tell(request.from(), new NoSnapshot(context.self(), request.transferId(), reason));
  }

  void onTick() {
    for (var transfer : List.copyOf(transfers.entrySet())) {
      if (transfer.getValue().isOver()) {
        end(transfer.getKey());
      }
    }
  }

  void end(MemberId to) {
    Transfer transfer = transfers.remove(to);
    if (transfer != null) {
      transfer.pieces.close();
      context.source().listener().ends(to);
    }
  }

  void stop() {
    List.copyOf(transfers.keySet()).forEach(this::end);
  }
}
