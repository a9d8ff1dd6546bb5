package actors.snapshot;

import actors.snapshot.SnapshotTransfer.Fetch;
import actors.snapshot.SnapshotTransfer.Message;
import actors.snapshot.SnapshotTransfer.NeedsRows;
import actors.snapshot.SnapshotTransfer.NoSnapshot;
import actors.snapshot.SnapshotTransfer.Piece;
import actors.snapshot.SnapshotTransfer.PieceRead;
import actors.snapshot.SnapshotTransfer.RequestPieces;
import actors.snapshot.SnapshotTransfer.Restored;
import actors.snapshot.SnapshotTransfer.Rpc;
import java.io.IOException;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.raft.MemberId;
import sampo.storage.BackendException;
import sampo.util.DoublingBackoff;

/// The side of [SnapshotTransfer] that receives a snapshot. After the first whole one it takes no
/// other: the member starts again with it, and another attempt would replace its files meanwhile.
///
/// An attempt begins with a [FileFetch], and continues with rows if the leader cannot send files.
/// It takes their pieces in their order only. If one is lost, it requests that one and all later
/// ones again. An attempt ends when the restorer ends: until then no other may write to the same
/// files.
///
/// The leader offers its snapshot again with each heartbeat. If attempts fail, for example because
/// the disk has no space for a second store, the pauses between them grow.
final class SnapshotReceiver {

  /// The ticks without a new piece after which a request is repeated. Rows are only the fallback
  /// for files, so their window and times are fixed; they suit links from about 1 Mbit/s on.
  private static final int RETRY_TICKS = 2;

  /// The ticks without a new piece after which the transfer is aborted.
  static final int TIMEOUT_TICKS = 10;

  private static final int TICKS_PER_REPORT = 10;

  /// The ticks between two attempts are one fewer than this, so the first retry is immediate.
  private static final DoublingBackoff BACKOFF = new DoublingBackoff(1, 64);

  /// The ticks without an attempt after which the files of an interrupted one are deleted.
  static final int DISCARD_TICKS = 600;

  private static final Logger LOGGER = LoggerFactory.getLogger(SnapshotReceiver.class);

  private final SnapshotTransfer.Context context;
  private final Consumer<Message> self;
  private @Nullable Attempt attempt;

  /// The attempt that fetches files. At most one of this and [#attempt] exists.
  private @Nullable FileAttempt fileAttempt;

  private record FileAttempt(MemberId leader, long id, FileFetch fetch) {}

  /// The ticks since the last attempt with files began or ended.
  private int fileTicks;

  /// Whether a whole snapshot has been restored.
  private boolean isDone;

  /// The member whose snapshot is requested next, after the restorer of a failed attempt has ended.
  private @Nullable MemberId next;

  /// The number of attempts that have failed.
  private int failures;

  /// The ticks until the next attempt may begin.
  private long pauseTicks;

  SnapshotReceiver(SnapshotTransfer.Context context, Consumer<Message> self) {
    this.context = context;
    this.self = self;
  }

  void onFetch(Fetch fetch) {
    if (isDone || pauseTicks > 0 || fileAttempt != null) {
      return;
    }
    if (attempt == null) {
      begin(fetch.from());
    } else if (attempt.stream.isAborted()) {
      next = fetch.from();
    }
  }

  private void begin(MemberId leader) {
    FileTransfer files = context.files();
    if (files == null) {
      beginRows(leader);
      return;
    }
    long id = context.transferIds().getAsLong();
    var fetch = new FileFetch(context, files, leader, id);
    fileAttempt = new FileAttempt(leader, id, fetch);
    fileTicks = 0;
    Step step =
        () -> {
          try {
            return fetch.run() ? new Restored(id, null) : new NeedsRows(id);
          } finally {
            files.progress().end(context.self());
          }
        };
    try {
      context.target().thread().execute(() -> self.accept(outcome(id, step)));
    } catch (RejectedExecutionException stopping) {
      fileAttempt = null;
    }
  }

  /// The work of an attempt on the thread of the target.
  private interface Step {
    Message run() throws IOException;
  }

  private static Message outcome(long id, Step step) {
    try {
      return step.run();
    } catch (IOException | BackendException expected) {
      return new Restored(id, String.valueOf(expected.getMessage()));
    } catch (RuntimeException | Error bug) {
      LOGGER.error("the restorer of a snapshot failed", bug);
      return new Restored(id, bug.toString());
    }
  }

  void onFileResponse(Rpc response) {
    if (fileAttempt != null) {
      fileAttempt.fetch().add(response);
    }
  }

  void onNeedsRows(NeedsRows needs) {
    FileAttempt ended = fileAttempt;
    if (ended != null && ended.id() == needs.transferId()) {
      fileAttempt = null;
      beginRows(ended.leader());
    }
  }

  private void beginRows(MemberId from) {
    LOGGER.info("the store is fetched from member {}", from);
    var begun = new Attempt(from, context.transferIds().getAsLong());
    attempt = begun;
    try {
      context.target().thread().execute(() -> self.accept(outcome(begun.id, begun::restore)));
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
    onFileResponse(none);
    Attempt current = current(none.transferId());
    if (current != null && !current.complete) {
      current.stream.abort("member " + none.from() + " " + none.reason().text());
    }
  }

  void onRestored(Restored restored) {
    Attempt rows = current(restored.transferId());
    FileAttempt files = fileAttempt;
    if (rows != null) {
      attempt = null;
      end(rows.from, rows.bytes, rows.ticks, restored.failure());
    } else if (files != null && files.id() == restored.transferId()) {
      fileAttempt = null;
      // The next attempt keeps what this one has fetched, so it need not wait.
      failures = files.fetch().hasAdvanced() ? 0 : failures;
      end(files.leader(), files.fetch().fetchedBytes(), fileTicks, restored.failure());
      fileTicks = 0;
    }
  }

  private void end(MemberId leader, long bytes, int ticks, @Nullable String failure) {
    if (failure == null) {
      LOGGER.info("the store is fetched: {} MB in {} s", megabytes(bytes), ticks);
      isDone = true;
      context.target().received().run();
      return;
    }
    LOGGER.warn("the store could not be fetched from member {}: {}", leader, failure);
    pauseTicks = BACKOFF.at(failures) - 1;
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
    FileTransfer files = context.files();
    if (++fileTicks == DISCARD_TICKS && files != null && fileAttempt == null) {
      context.target().thread().execute(() -> discard(files.target()));
    }
  }

  private static void discard(FileTransfer.Target target) {
    try {
      target.discard();
    } catch (IOException e) {
      LOGGER.warn("the files of an interrupted transfer cannot be deleted: {}", e.toString());
    }
  }

  /// Rounded up.
  private static long megabytes(long bytes) {
    return Math.ceilDiv(bytes, 1_000_000);
  }

  void stop() {
    next = null;
    if (fileAttempt != null) {
      fileAttempt.fetch().abort();
    }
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
    Message restore() throws IOException {
      context.target().restorer().restore(stream);
      return new Restored(id, null);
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
        LOGGER.info("{} MB of the store are fetched", megabytes(bytes));
      }
      boolean waits = !complete && received < read + SnapshotTransfer.WINDOW;
      silentTicks = waits ? silentTicks + 1 : 0;
      if (silentTicks >= TIMEOUT_TICKS) {
        stream.abort("member " + from + " does not answer");
      } else if (!waits || silentTicks >= RETRY_TICKS) {
        request(received);
      }
    }
  }
}
