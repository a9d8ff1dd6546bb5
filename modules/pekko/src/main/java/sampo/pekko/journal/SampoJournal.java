package sampo.pekko.journal;

import static scala.jdk.javaapi.FutureConverters.asScala;

import com.typesafe.config.Config;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.PersistentEnvelope;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.japi.AsyncWriteJournal;
import sampo.pekko.plugin.CallOrder;
import sampo.pekko.plugin.Plugin;
import scala.collection.immutable.Seq;
import scala.concurrent.Future;
import scala.jdk.javaapi.CollectionConverters;

/// The journal of event-sourced actors, as a plugin of Pekko Persistence.
///
/// ```hocon
/// pekko.persistence.journal.plugin = "pekko.persistence.journal.sampo"
/// ```
///
/// An append succeeds only if the entity's highest stored sequence number is the one that the
/// writer knows. So two incarnations cannot both persist, and an entity that is ahead of a restored
/// store fails at its next write, and recovers. It cannot fail so if another incarnation has
/// meanwhile reached the same number: restart nodes that were cut off during a restore.
///
/// - Pekko does not tell a plugin which incarnation deletes events or saves a snapshot, so these
///   calls are not conditional, as with any journal. The retention of a typed entity is safe.
/// - If a classic actor can run twice, give `deleteMessages` a number and not `Long.MAX_VALUE`.
///   Also stop the actor in `onPersistRejected`: its snapshot at the skipped number could hide the
///   event of the other incarnation.
/// - A recovery fails if another incarnation deletes events that it is reading. As with any
///   journal, it cannot notice a deletion between the load of its snapshot and its first events.
/// - `persistAll` has at most 60,000 events, and needs the members' default `--max-txn-ops` (128)
///   or more.
/// - If `sampo undo` brings deleted events back, also delete the entity's key `deleted/ID` below
///   the prefix, or later deletions skip them.
/// - Pekko's retention deletes only after a new snapshot, so it cannot free a full store.
///   `deleteMessages` in a classic actor with the entity's id can.
///
/// For a second journal, write `archive = ${pekko.persistence.journal.sampo} { prefix = "archive/"
/// }`, and name `archive` as the plugin id of its entities.
public final class SampoJournal extends AsyncWriteJournal {

  /// The id of the plugin with the default settings.
  public static final String IDENTIFIER = "pekko.persistence.journal.sampo";

  private final ActorSystem system;
  private final Events events;
  private final Gaps gaps = new Gaps();
  private final Appends appends;
  private final CallOrder order;

  /// Called by Pekko through reflection.
  ///
  /// @param settings those at `path`, which is the id of the plugin
  public SampoJournal(Config settings, String path) {
    this.system = context().system();
    var plugin = Plugin.of(system, settings, path);
    this.events = new Events(plugin);
    this.appends = new Appends(plugin, events, gaps, settings.getBytes("max-write-bytes"));
    this.order = new CallOrder(system.dispatcher());
  }

  /// Pekko rejects a call itself if an event adapter throws. A classic actor then counts on too.
  @Override
  public Seq<AtomicWrite> preparePersistentBatch(Seq<PersistentEnvelope> call) {
    try {
      return super.preparePersistentBatch(call);
    } catch (Throwable rejected) {
      var writes = CollectionConverters.asJava(call).stream().filter(AtomicWrite.class::isInstance);
      var batch = Appends.rejected(writes.map(AtomicWrite.class::cast).toList());
      order.submit(batch.id, () -> appends.write(batch));
      throw rejected;
    }
  }

  @Override
  public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(Iterable<AtomicWrite> writes) {
    var batch = appends.prepare(writes);
    return asScala(
        order.submit(batch.id, () -> appends.write(batch).thenApply(none -> batch.rejections)));
  }

  @Override
  public Future<Void> doAsyncDeleteMessagesTo(String id, long toSequenceNr) {
    return asScala(order.submit(id, () -> events.delete(id, toSequenceNr)));
  }

  /// @param ofSnapshot the number of the snapshot that the entity recovers from, or 0
  @Override
  public Future<Long> doAsyncReadHighestSequenceNr(String id, long ofSnapshot) {
    return asScala(
        order.submit(
            id,
            () ->
                events
                    .highest(id)
                    .thenApply(highest -> {
                      gaps.recovered(id, highest, ofSnapshot);
                      return highest;
                    })));
  }

  @Override
  public Future<Void> doAsyncReplayMessages(
      String id, long from, long to, long max, Consumer<PersistentRepr> entity) {
    var replay = events.read(id, from, to, true).take(max).runForeach(entity::accept, system);
    return asScala(replay.thenAccept(done -> {}));
  }
}
