package actors.snapshot;

import actors.snapshot.SnapshotTransfer.Fetch;
import actors.snapshot.SnapshotTransfer.Message;
import actors.snapshot.SnapshotTransfer.NoSnapshot;
import actors.snapshot.SnapshotTransfer.Piece;
import actors.snapshot.SnapshotTransfer.PieceRead;
import actors.snapshot.SnapshotTransfer.RequestPieces;
import actors.snapshot.SnapshotTransfer.Restored;
import java.io.IOException;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.raft.MemberId;
import sampo.storage.BackendException;

/// The side of [SnapshotTransfer] that receives a snapshot. After the first whole one it takes no
/// other: the member starts again with it, and another attempt would replace its files meanwhile.
///
/// It takes pieces in their order only. If one is lost, it requests that one and all later ones
/// again. An attempt ends when the restorer ends: until then no other may write to the same files.
///
/// The leader offers its snapshot again with each heartbeat. If attempts fail, for example because
/// the disk has no space for a second store, the pauses between them grow.
final class SnapshotReceiver {

  /// The ticks without a new piece after which a request is repeated.
  private static final int RETRY_TICKS = 2;

  /// The ticks without a new piece after which the transfer is aborted.
  static final int TIMEOUT_TICKS = 10;

  private static final int TICKS_PER_REPORT = 10;

  /// The longest pause between two attempts, in ticks.
  private static final int MAX_PAUSE_TICKS = 63;

  private static final Logger LOGGER = LoggerFactory.getLogger(SnapshotReceiver.class);

  private final SnapshotTransfer.Context context;
  private final Consumer<Message> self;
  private @Nullable Attempt attempt;

  /// Whether a whole snapshot has been restored.
  private boolean isDone;

  /// The member whose snapshot is requested next, after the restorer of a failed attempt has ended.
  private @Nullable MemberId next;

  /// The number of attempts that have failed.
  private int failures;

  /// The ticks until the next attempt may begin.
  private int pauseTicks;

  SnapshotReceiver(SnapshotTransfer.Context context, Consumer<Message> self) {
    this.context = context;
    this.self = self;
  }

  void onFetch(Fetch fetch) {
    if (isDone || pauseTicks > 0) {
      return;
    }
    if (attempt == null) {
      begin(fetch.from());
    } else if (attempt.stream.isAborted()) {
      next = fetch.from();
    }
  }

  private void begin(MemberId from) {
    LOGGER.info("the store is fetched from member {}", from);
    var begun = new Attempt(from, context.transferIds().getAsLong());
    attempt = begun;
    try {
      context.target().thread().execute(() -> self.accept(begun.restore()));
      begun.request(0);
    } catch (RejectedExecutionException stopping) {
      attempt = null;
    }
  }

  void onPiece(Piece piece) {
    Attempt current = current(piece.transferId());
    if (current != null) {
      current.add(piece);
    }
  }

  void onPieceRead(PieceRead read) {
    Attempt current = current(read.transferId());
    if (current != null) {
      current.onPieceRead();
    }
  }

  void onNoSnapshot(NoSnapshot none) {
    Attempt current = current(none.transferId());
    if (current != null && !current.complete) {
      current.stream.abort("member " + none.from() + " " + none.reason().text());
    }
  }

  void onRestored(Restored restored) {
    Attempt ended = current(restored.transferId());
    if (ended == null) {
      return;
    }
    attempt = null;
    if (restored.failure() == null) {
      LOGGER.info("the store is fetched: {} MB in {} s", ended.megabytes(), ended.ticks);
      isDone = true;
      context.target().received().run();
      return;
    }
    LOGGER.warn(
        "the store could not be fetched from member {}: {}", ended.from, restored.failure());
    pauseTicks = Math.min(MAX_PAUSE_TICKS, (1 << Math.min(failures, 10)) - 1);
    failures++;
    MemberId from = next;
    next = null;
    if (from != null && pauseTicks == 0) {
      begin(from);
    }
  }

  void onTick() {
    pauseTicks = Math.max(0, pauseTicks - 1);
    if (attempt != null) {
      attempt.onTick();
    }
  }

  void stop() {
    next = null;
    if (attempt != null) {
      attempt.stream.abort("the member stops");
    }
  }

  private @Nullable Attempt current(long transferId) {
    return attempt != null && attempt.id == transferId ? attempt : null;
  }

  /// A transfer from its first request until the restorer has ended.
  private final class Attempt {
    final MemberId from;
    final long id;
    final ChunkStream stream;

    /// The number of pieces that the restorer has read.
    private long read;

    /// The number of pieces that have arrived. At most [SnapshotTransfer#WINDOW] above [#read].
    private long received;

    /// The number of pieces that have been requested.
    private long requested;

    /// Whether all pieces have arrived.
    boolean complete;

    private long bytes;
    int ticks;
    private int silentTicks;

    Attempt(MemberId from, long id) {
      this.from = from;
      this.id = id;
      this.stream = new ChunkStream(() -> self.accept(new PieceRead(id)));
    }

    /// Runs the restorer. Called by its thread.
    Restored restore() {
      try {
        context.target().restorer().restore(stream);
        return new Restored(id, null);
      } catch (IOException | BackendException expected) {
        return new Restored(id, String.valueOf(expected.getMessage()));
      } catch (RuntimeException | Error bug) {
        LOGGER.error("the restorer of a snapshot failed", bug);
        return new Restored(id, bug.toString());
      }
    }

    /// Requests the pieces from `first` to the end of the window; none if the restorer is behind or
    /// all have arrived.
    void request(long first) {
      requested = complete ? first : read + SnapshotTransfer.WINDOW;
      int count = (int) (requested - first);
      context.peers().tell(from, new RequestPieces(context.self(), id, first, count));
    }

    void add(Piece piece) {
      boolean fits = received < read + SnapshotTransfer.WINDOW;
      if (piece.number() == received && fits && !complete && !stream.isAborted()) {
        received++;
        complete = piece.last();
        bytes += piece.bytes().size();
        silentTicks = 0;
        stream.add(piece.bytes(), piece.last());
      }
    }

    void onPieceRead() {
      read++;
      if (!complete && !stream.isAborted()) {
        silentTicks = 0;
        request(requested);
      }
    }

    /// Repeats a request that was not answered. If there is none, an empty request tells the sender
    /// that this member still installs the snapshot.
    void onTick() {
      if (stream.isAborted()) {
        return;
      }
      ticks++;
      if (ticks % TICKS_PER_REPORT == 0) {
        LOGGER.info("{} MB of the store are fetched", megabytes());
      }
      boolean waits = !complete && received < read + SnapshotTransfer.WINDOW;
      silentTicks = waits ? silentTicks + 1 : 0;
      if (silentTicks >= TIMEOUT_TICKS) {
        stream.abort("member " + from + " does not answer");
      } else if (!waits || silentTicks >= RETRY_TICKS) {
        request(received);
      }
    }

    /// The size of the received pieces, rounded up.
    long megabytes() {
      return (bytes + 999_999) / 1_000_000;
    }
  }
}
