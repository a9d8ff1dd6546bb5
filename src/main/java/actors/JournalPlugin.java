package actors;

import com.typesafe.config.Config;
import java.io.NotSerializableException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.dispatch.Futures;
import org.apache.pekko.japi.pf.ReceiveBuilder;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.japi.AsyncWriteJournal;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.raft.journal.JournalDamaged;
import sampo.raft.journal.JournalEvent;
import sampo.storage.BackendException;
import sampo.storage.IoFailure;
import sampo.storage.JavaLevelDb;
import sampo.storage.NativeLevelDb;
import sampo.storage.RecordLog;
import scala.PartialFunction;
import scala.concurrent.ExecutionContext;
import scala.concurrent.Future;
import scala.jdk.javaapi.CollectionConverters;
import scala.runtime.BoxedUnit;

/// The plugin of Pekko Persistence that keeps the events of the Raft log in a [RecordLog].
///
/// 1. Writes run on the thread of this actor, and are complete when they are durable.
/// 2. Reads run on a thread of their own, so that writes do not wait for a slow follower.
/// 3. Deletions run on a third thread. They are complete for Pekko when they begin, because Pekko
///    refuses all writes after a call that has failed or taken long.
///
/// If the files cannot be opened, or a check finds that the newest records are lost, this actor
/// ends, and keeps the cause for [JournalFailure].
public final class JournalPlugin extends AsyncWriteJournal {

  private static final Logger LOGGER = LoggerFactory.getLogger(JournalPlugin.class);

  /// The failures by the unique number of the actor. There is one for each member of the process
  /// whose plugin has ended that way.
  private static final Map<Integer, RuntimeException> FAILURES = new ConcurrentHashMap<>();

  private record Check(Consumer<RecordLog.Lost> older) {}

  private final SerializerWithStringManifest serializer;
  private final Path folder;
  private final RecordLog.Opener opener;
  private final long volumeBytes;
  private final boolean syncs;
  private final ExecutionContext reads;
  private final ExecutionContext deletions;
  private @Nullable RecordLog events;

  /// @param config the section of the plugin
  public JournalPlugin(Config config) throws NotSerializableException {
    this.folder = Path.of(config.getString("dir"));
    this.opener = config.getBoolean("native") ? NativeLevelDb::openVolume : JavaLevelDb::openVolume;
    this.volumeBytes = config.getBytes("volume-bytes");
    this.syncs = config.getBoolean("fsync");
    var system = context().system();
    this.serializer =
        (SerializerWithStringManifest)
            SerializationExtension.get(system).serializerFor(JournalEvent.class);
    var dispatchers = system.dispatchers();
    this.reads = dispatchers.lookup(config.getString("replay-dispatcher"));
    this.deletions = dispatchers.lookup(config.getString("deletion-dispatcher"));
  }

  @Override
  public void preStart() {
    try {
      events = RecordLog.open(folder, opener, volumeBytes, syncs);
    } catch (RuntimeException unusable) {
      noteFailure(unusable);
      // An exception would be logged with a stack trace.
      context().stop(self());
    }
  }

  private void noteFailure(RuntimeException cause) {
    FAILURES.put(
        self().path().uid(),
        IoFailure.of(cause) == IoFailure.DAMAGED
            ? new JournalDamaged(IoFailure.text(cause), cause)
            : new IllegalStateException(IoFailure.explain(folder, cause), cause));
  }

  /// Lets the plugin of a member look whether its files are still there. The journal must have been
  /// recovered.
  ///
  /// @param older called if older events are lost; must not block
  public static void checkFiles(ActorSystem<?> member, Consumer<RecordLog.Lost> older) {
    JournalReader.plugin(member).tell(new Check(older), Adapter.toClassic(member.deadLetters()));
  }

  @Override
  public PartialFunction<Object, BoxedUnit> receivePluginInternal() {
    return ReceiveBuilder.create()
        .match(Check.class, check -> deletions.execute(() -> checkFiles(check)))
        .build()
        .onMessage();
  }

  private void checkFiles(Check check) {
    try {
      events().checkFiles().ifPresent(check.older());
    } catch (BackendException failure) {
      if (failure.trouble() == IoFailure.DAMAGED || failure.trouble() == IoFailure.REPLACED) {
        noteFailure(failure);
        self().tell(PoisonPill.getInstance(), self());
      } else {
        LOGGER.debug("the files of the journal could not be checked", failure);
      }
    }
  }

  /// The reason why the plugin has ended itself; null if it has not.
  ///
  /// @param plugin the actor of the plugin, which has ended
  static @Nullable RuntimeException failureOf(ActorRef<?> plugin) {
    return FAILURES.get(plugin.path().uid());
  }

  private RecordLog events() {
    if (events == null) {
      throw new IllegalStateException("the journal could not be opened");
    }
    return events;
  }

  @Override
  public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(Iterable<AtomicWrite> writes) {
    var records = new ArrayList<RecordLog.NumberedRecord>();
    for (AtomicWrite write : writes) {
      for (PersistentRepr event : CollectionConverters.asJava(write.payload())) {
        Object payload = event.payload();
        records.add(
            new RecordLog.NumberedRecord(
                event.sequenceNr(), serializer.manifest(payload), serializer.toBinary(payload)));
      }
    }
    events().append(records);
    return Futures.successful(List.of());
  }

  @Override
  public Future<Long> doAsyncReadHighestSequenceNr(String log, long from) {
    return Futures.successful(events().last());
  }

  @Override
  public Future<Void> doAsyncReplayMessages(
      String log, long from, long to, long max, Consumer<PersistentRepr> receiver) {
    return Futures.future(
        () -> {
          replay(log, from, to, max, receiver);
          return null;
        },
        reads);
  }

  private void replay(String log, long from, long to, long max, Consumer<PersistentRepr> receiver) {
    var left = new long[] {max};
    events()
        .read(
            from,
            record -> {
              if (record.number() > to || left[0]-- <= 0) {
                return false;
              }
              receiver.accept(
                  PersistentRepr.apply(event(record), record.number(), log, "", false, null, ""));
              return record.number() < to;
            });
  }

  private Object event(RecordLog.NumberedRecord record) {
    try {
      return serializer.fromBinary(record.value(), record.type());
    } catch (NotSerializableException unknown) {
      throw new JournalDamaged("event " + record.number() + " is of a later release", unknown);
    }
  }

  @Override
  public Future<Void> doAsyncDeleteMessagesTo(String log, long to) {
    deletions.execute(() -> {
      try {
        events().deleteUpTo(to);
      } catch (RuntimeException failed) {
        LOGGER.warn(
            "old entries could not be deleted from the journal: {}",
            IoFailure.explain(folder, failed));
      }
    });
    return Futures.successful(null);
  }

  @Override
  public void postStop() {
    if (events != null) {
      events.close();
    }
  }
}
