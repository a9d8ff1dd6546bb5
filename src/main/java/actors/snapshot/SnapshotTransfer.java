package actors.snapshot;

import actors.peers.PeerMessage;
import actors.peers.Peers;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import sampo.raft.MemberId;
import sampo.remoting.OlderReleases;
import sampo.state.mvcc.BackupSource;
import sampo.util.Coded;

/// Transfers a snapshot of the whole store from one member to another, whose log lacks entries that
/// the other members have deleted.
///
/// The store is sent as files ([FileTransfer]) if the leader can do that, and else as rows, which
/// is the protocol of 0.1 and 0.2:
///
/// 1. The member that needs the snapshot sends [Fetch] to its own transfer actor.
/// 2. That actor requests the first pieces from the other member ([RequestPieces]). It chooses a
///    random id for the transfer.
/// 3. The other member opens a backup of its store and sends the pieces ([Piece]), as fast as its
///    commits allow ([SnapshotPace]).
/// 4. The receiver passes them to a [Restorer], which runs on another thread. For each piece that
///    the restorer has read, it requests another one.
/// 5. When the restorer has installed the snapshot, the receiver calls [Target#received].
///
/// The receiver repeats a request that is not answered. If the sender has no such transfer, because
/// it has restarted or given up, it answers [NoSnapshot]. Then the attempt has failed, and the next
/// [Fetch] begins a new one. The checksum at the end of the snapshot covers all pieces.
///
/// The receiver has at most [#WINDOW] pieces of [#PIECE_BYTES] in memory. The sender keeps as many
/// for each receiver, and reads one row of the store at a time. [SnapshotSender] and
/// [SnapshotReceiver] implement the two sides.
public final class SnapshotTransfer {

  /// The name of this actor below `/system`. Members of other releases send to it.
  private static final String NAME = "snapshots";

  /// The path of this actor in the actor system of every member.
  public static final String PATH = "/system/" + NAME;

  /// The maximum number of pieces that are requested, but not yet read by the restorer.
  static final int WINDOW = 8;

  /// The maximum size of a piece.
  static final int PIECE_BYTES = 128 << 10;

  /// The interval of [Timer#TICK], by which both sides measure time.
  private static final Duration TICK = Duration.ofSeconds(1);

  private static final DispatcherSelector DISPATCHER =
      DispatcherSelector.fromConfig("sampo.dispatchers.snapshot");

  /// The messages of this actor.
  public sealed interface Message permits Rpc, Local {}

  /// The messages between members. Any of them may be lost or arrive twice.
  public sealed interface Rpc extends Message, PeerMessage.Body {

    /// The id of the transfer. The receiver has chosen it.
    long transferId();
  }

  /// Requests pieces of a snapshot. The first request of a transfer begins with piece 0.
  ///
  /// @param first the number of the first piece
  /// @param count the number of pieces. 0 only tells that the receiver still needs the transfer
  public record RequestPieces(MemberId from, long transferId, long first, int count)
      implements Rpc {

    public RequestPieces {
      if (first < 0 || count < 0 || count > WINDOW) {
        throw new IllegalArgumentException(count + " pieces from " + first);
      }
    }
  }

  /// A part of the snapshot.
  ///
  /// @param number the position among the pieces, from 0
  /// @param last whether the snapshot ends with this piece
  public record Piece(MemberId from, long transferId, long number, ByteString bytes, boolean last)
      implements Rpc, PeerMessage.Bulk {

    public Piece {
      if (number < 0 || bytes.size() > PIECE_BYTES) {
        throw new IllegalArgumentException("piece " + number + " of " + bytes.size() + " bytes");
      }
    }
  }

  /// Asks a member whether it can send files. It responds with a [Status] or [NoSnapshot].
  public record Probe(MemberId from, long transferId) implements Rpc {}

  /// Tells all members that can send files how far a receiver is. Each responds with a [Status].
  ///
  /// @param sender the member whose files it fetches
  /// @param keepAfter the store will have at least the entries up to this index
  /// @param totalBytes the size of all files; 0 while the sender prepares them
  /// @param remainingSeconds an estimate; 0 before the first bytes
  /// @param isDone whether the store is installed
  public record Progress(
      MemberId from,
      long transferId,
      MemberId sender,
      long keepAfter,
      long doneBytes,
      long totalBytes,
      long remainingSeconds,
      boolean isDone)
      implements Rpc {}

  /// The response of a member that can send files to a [Probe] or a [Progress].
  ///
  /// @param imageId the random id of the image that it has made for the receiver
  /// @param listingBytes the size of the image's [FileListing]; 0 if there is no image
  public record Status(
      MemberId from,
      long transferId,
      long appliedIndex,
      CommitLatency.Counts commits,
      long imageId,
      int listingBytes)
      implements Rpc {}

  /// Requests a chunk of a file.
  ///
  /// @param transferId the id of the image
  /// @param file the position in the [FileListing], from 1; 0 for the listing itself
  public record RequestChunk(MemberId from, long transferId, int file, long offset) implements Rpc {

    public RequestChunk {
      if (file < 0 || offset < 0) {
        throw new IllegalArgumentException("byte " + offset + " of file " + file);
      }
    }
  }

  /// The response to a [RequestChunk].
  public record Chunk(MemberId from, long transferId, int file, long offset, ByteString bytes)
      implements Rpc, PeerMessage.Bulk {}

  /// Tells that the sender does not serve a transfer.
  public record NoSnapshot(MemberId from, long transferId, Reason reason) implements Rpc {}

  /// The reason of [NoSnapshot].
  public enum Reason implements Coded {
    /// The sender has restarted, or has heard nothing of the receiver for too long.
    UNKNOWN(1, "has ended the transfer"),
    /// The sender serves other members, or is a follower that lags.
    BUSY(2, "sends snapshots to other members"),
    /// The sender cannot read its store.
    UNREADABLE(3, "cannot read its store");

    private static final Reason[] ALL = values();

    private final int code;
    private final String text;

    Reason(int code, String text) {
      this.code = code;
      this.text = text;
    }

    @Override
    public int code() {
      return code;
    }

    /// The predicate of a sentence about the sender.
    String text() {
      return text;
    }

    /// The reason with this number in the binary format.
    ///
    /// @throws IllegalArgumentException if no reason has this code
    public static Reason of(int code) {
      return Coded.find(ALL, code, "reason of a missing snapshot");
    }
  }

  /// The messages from this member itself.
  public sealed interface Local extends Message {}

  /// Requests the snapshot of another member. It is ignored while a snapshot arrives from any
  /// member, and after [Target#received] was called. So it can be repeated at any time.
  public record Fetch(MemberId from) implements Local {}

  /// The restorer has read one more piece.
  record PieceRead(long transferId) implements Local {}

  /// The restorer has ended.
  ///
  /// @param failure the reason if it has failed
  record Restored(long transferId, @Nullable String failure) implements Local {}

  /// The leader cannot send files, so it must send rows.
  record NeedsRows(long transferId) implements Local {}

  /// The timers of this actor.
  enum Timer implements Local {
    TICK
  }

  /// Is informed about the snapshots that this member sends, so that its log keeps the entries
  /// after them. Called by the thread of this actor.
  public interface Listener {
    /// A transfer begins. The receiver will need the entries after `appliedIndex`.
    void begins(MemberId to, long appliedIndex);

    /// The receiver has had time to install the snapshot, or the transfer has failed. Called once
    /// for each [#begins], and before the next one for the same member.
    void ends(MemberId to);
  }

  /// Installs a snapshot.
  @FunctionalInterface
  public interface Restorer {
    /// Reads the snapshot to its end and installs it. Reading blocks until bytes arrive, and fails
    /// when the transfer does.
    ///
    /// @throws IOException if the transfer fails or the snapshot is damaged; the message is one
    ///   line for the operator
    void restore(InputStream snapshot) throws IOException;
  }

  /// The snapshots that this member sends.
  ///
  /// @param backups opens a backup of the current store. Thread-safe
  /// @param pace is run after each piece, and may block, as [SnapshotPace] does
  public record Source(Supplier<BackupSource> backups, Listener listener, Runnable pace) {}

  /// The snapshots that this member receives.
  ///
  /// @param thread runs the restorer. It must have one thread, so that no two snapshots are
  ///   installed at the same time, even if the actor restarts
  /// @param received called once, after the restorer has installed a snapshot
  public record Target(Restorer restorer, Executor thread, Runnable received) {}

  /// The surroundings of this actor.
  ///
  /// @param others whether a member gets snapshots
  /// @param transferIds returns random ids
  /// @param files null if this member sends and fetches only rows
  public record Context(
      MemberId self,
      Predicate<MemberId> others,
      Peers<Rpc> peers,
      LongSupplier transferIds,
      Source source,
      Target target,
      @Nullable FileTransfer files) {}

  private final Context context;
  private final @Nullable FileSender fileSender;
  private final SnapshotSender sender;
  private final SnapshotReceiver receiver;

  /// @param self sends a message to this actor, from any thread
  SnapshotTransfer(Context context, Consumer<Message> self) {
    this.context = context;
    this.sender = new SnapshotSender(context);
    this.fileSender = context.files() == null ? null : new FileSender(context, context.files());
    this.receiver = new SnapshotReceiver(context, self);
  }

  /// Starts the actor of the member in `system`. To be called once.
  public static ActorRef<Message> start(ActorSystem<?> system, Context context) {
    Behavior<Message> behavior =
        Behaviors.withTimers(timers -> {
          timers.startTimerWithFixedDelay(Timer.TICK, TICK);
          return Behaviors.setup(
              actor -> new SnapshotTransfer(context, actor.getSelf()::tell).behavior());
        });
    return system.systemActorOf(
        Behaviors.supervise(behavior).onFailure(SupervisorStrategy.restart()), NAME, DISPATCHER);
  }

  private Behavior<Message> behavior() {
    return Behaviors.receive(
        (_, message) -> {
          receive(message);
          return Behaviors.same();
        },
        (_, signal) -> {
          onSignal(signal);
          return Behaviors.same();
        });
  }

  private void onSignal(Signal signal) {
    if (signal instanceof PostStop || signal instanceof PreRestart) {
      stop();
    }
  }

  /// Ends all transfers.
  void stop() {
    sender.stop();
    withFiles(FileSender::stop);
    receiver.stop();
  }

  void receive(Message message) {
    switch (message) {
      case Rpc rpc -> {
        if (context.others().test(rpc.from())) {
          onRpc(rpc);
        }
      }
      case Fetch fetch -> receiver.onFetch(fetch);
      case PieceRead read -> receiver.onPieceRead(read);
      case Restored restored -> receiver.onRestored(restored);
      case NeedsRows needs -> receiver.onNeedsRows(needs);
      case Timer.TICK -> {
        sender.onTick();
        withFiles(FileSender::onTick);
        receiver.onTick();
      }
    }
  }

  private void onRpc(Rpc rpc) {
    switch (rpc) {
      case Probe probe -> onProbe(probe);
      case RequestPieces request when request.first() == OlderReleases.PROBED_PIECE ->
          onProbe(request);
      case RequestPieces request -> {
        withFiles(files -> files.end(request.from()));
        sender.onRequest(request);
      }
      case Progress progress ->
          withFiles(files -> {
            // The listener knows one transfer for each member.
            sender.end(progress.from());
            files.onProgress(progress);
          });
      case RequestChunk request -> withFiles(files -> files.onRequest(request));
      case Status _, Chunk _ -> receiver.onFileResponse(rpc);
      case Piece piece -> receiver.onPiece(piece);
      case NoSnapshot none -> receiver.onNoSnapshot(none);
    }
  }

  private void onProbe(Rpc probe) {
    if (fileSender != null) {
      fileSender.onProbe(probe.from(), probe.transferId());
    } else {
      var none = new NoSnapshot(context.self(), probe.transferId(), Reason.UNKNOWN);
      context.peers().tell(probe.from(), none);
    }
  }

  private void withFiles(Consumer<FileSender> step) {
    if (fileSender != null) {
      step.accept(fileSender);
    }
  }
}
