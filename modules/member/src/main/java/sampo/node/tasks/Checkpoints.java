package sampo.node.tasks;

import actors.Applier;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.components.MemberComponents;
import sampo.state.mvcc.IndexCheckpoint;
import sampo.state.mvcc.Store;
import sampo.state.mvcc.View;
import sampo.util.threads.Worker;
import sampo.util.time.Time;

/// Makes the next start fast, on a thread of its own: it writes a checkpoint of the store's index,
/// which is read instead of all rows, and syncs the store, so that the log has little to repeat
/// after a power failure. The applier also syncs it after a number of bytes.
public final class Checkpoints implements AutoCloseable {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);
  private static final Duration SYNC_INTERVAL = Duration.ofSeconds(30);

  /// Before a checkpoint is due, one is written if this takes at most a hundredth of the time, or a
  /// tenth while nobody writes. So the members of an idle cluster start as fast as possible.
  private static final int REST = 100;

  /// As [#REST], for the time without writes.
  private static final int IDLE_REST = 10;

  /// The time after a checkpoint that could not be written. Each attempt takes space on the disk,
  /// which may be full.
  private static final long PAUSE_AFTER_FAILURE = TimeUnit.MINUTES.toNanos(1);

  private final Store store;
  private final IndexCheckpoint checkpoint;
  private final Consumer<Applier.Sync> applier;
  private final Time time;
  private final Worker writer;
  private volatile boolean underWay;

  /// The end of the last checkpoint, and the time that it took.
  private long written;

  private long took;

  private boolean hasFailed;

  /// The revision at the last check.
  private long checkedRevision;

  private long syncedRevision;

  Checkpoints(
      Store store,
      IndexCheckpoint checkpoint,
      Consumer<Applier.Sync> applier,
      Worker writer,
      Time time) {
    this.store = store;
    this.checkpoint = checkpoint;
    this.applier = applier;
    this.writer = writer;
    this.time = time;
    this.written = time.nanoTime();
  }

  /// Starts the thread, which checks every two seconds whether a checkpoint is due.
  public static Checkpoints start(MemberComponents parts, ActorRef<Applier.Message> applier) {
    var writer = Worker.start("index-checkpoints", parts.time());
    var state = parts.state();
    return new Checkpoints(state.store(), state.checkpoint(), applier::tell, writer, parts.time())
        .schedule();
  }

  Checkpoints schedule() {
    var _ = writer.every("a checkpoint of the index", CHECK_INTERVAL, this::writeIfDue);
    var _ = writer.every("a sync of the store", SYNC_INTERVAL, this::syncIfChanged);
    return this;
  }

  /// A checkpoint must not be ahead of the store on disk, so the applier syncs the store first.
  private void writeIfDue() {
    View view = store.view();
    int rest = view.revision() == checkedRevision ? IDLE_REST : REST;
    checkedRevision = view.revision();
    long sinceWritten = time.nanoTime() - written;
    if (hasFailed && sinceWritten < PAUSE_AFTER_FAILURE) {
      return;
    }
    boolean hasRested = sinceWritten >= rest * took;
    if (!underWay && (checkpoint.isDue(view) || (hasRested && checkpoint.isUseful(view)))) {
      underWay = true;
      applier.accept(new Applier.Sync(synced -> writer.execute(() -> write(synced))));
    }
  }

  private void syncIfChanged() {
    long revision = store.view().revision();
    if (revision != syncedRevision) {
      syncedRevision = revision;
      applier.accept(new Applier.Sync(_ -> {}));
    }
  }

  private void write(View view) {
    long begun = time.nanoTime();
    hasFailed = true;
    try {
      checkpoint.write(view);
      hasFailed = false;
    } catch (UncheckedIOException e) {
      LOGGER.warn(
          "no checkpoint of the index, so the next start may take longer: {}", e.getMessage());
    } finally {
      written = time.nanoTime();
      took = written - begun;
      underWay = false;
    }
  }

  @Override
  public void close() {
    writer.close();
  }
}
