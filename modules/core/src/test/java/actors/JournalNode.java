package actors;

import com.google.protobuf.ByteString;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import sampo.fixture.CoreConf;
import sampo.raft.Entry;
import sampo.raft.EntryId;
import sampo.raft.HardState;
import sampo.raft.journal.JournalSettings;

/// An actor system with a real [JournalStore] on a directory. Test probes stand in for the Raft
/// actor and for [Journal].
public final class JournalNode implements AutoCloseable {

  final ActorTestKit kit;
  final JournalSettings settings;
  final TestProbe<Raft.Message> raft;
  final TestProbe<Journal.Message> journal;
  final ActorRef<JournalStore.Message> store;
  private final ActorRef<Void> guardian;
  private final TestProbe<String> failure;
  private EntryId base = EntryId.ZERO;

  /// Starts a journal with the settings of a release, except for small limits.
  public static JournalNode start(Path directory, long lastApplied) {
    return start(directory, lastApplied, Map.of());
  }

  public static JournalNode start(Path directory, long lastApplied, Map<String, ?> more) {
    return start(directory, notBySnapshot(lastApplied), more);
  }

  static JournalNode start(Path directory, JournalStore.Applied applied, Map<String, ?> more) {
    Config config = config(directory, more);
    var system = ActorSystem.create(Behaviors.empty(), "journal", config);
    return new JournalNode(ActorTestKit.create(system), JournalSettings.of(config), applied);
  }

  private static JournalStore.Applied notBySnapshot(long lastApplied) {
    return new JournalStore.Applied(new EntryId(lastApplied, 0), false, null);
  }

  static Config config(Path directory, Map<String, ?> more) {
    return ConfigFactory.load(
        ConfigFactory.parseMap(more)
            .withFallback(
                ConfigFactory.parseMap(
                    Map.of(
                        "pekko.persistence.journal.leveldb.dir",
                        directory.resolve("journal").toString(),
                        "pekko.persistence.snapshot-store.local.dir",
                        directory.resolve("journal-index").toString(),
                        "pekko.persistence.journal.leveldb.volume-bytes",
                        "4 KiB",
                        "sampo.journal.index-interval",
                        "2 KiB",
                        "sampo.journal.tail-bytes",
                        "8 KiB",
                        "sampo.journal.keep-bytes",
                        "4 KiB",
                        "sampo.journal.snapshot-bytes",
                        "32 KiB",
                        "sampo.journal.read-window",
                        3,
                        "pekko.actor.provider",
                        "local")))
            .withFallback(CoreConf.load()));
  }

  private JournalNode(ActorTestKit kit, JournalSettings settings, JournalStore.Applied applied) {
    this.kit = kit;
    this.settings = settings;
    this.raft = kit.createTestProbe();
    this.journal = kit.createTestProbe();
    this.failure = kit.createTestProbe();
    var started = kit.<ActorRef<JournalStore.Message>>createTestProbe();
    this.guardian = kit.spawn(guardian(applied, started.getRef()));
    this.store = started.receiveMessage();
  }

  /// Starts the journal again, in the same actor system and so with the same plugin.
  JournalNode restart(long lastApplied) {
    kit.stop(guardian);
    return new JournalNode(kit, settings, notBySnapshot(lastApplied));
  }

  /// Starts the store and reports why it has stopped, as [Guardian] does.
  private Behavior<Void> guardian(
      JournalStore.Applied applied, ActorRef<ActorRef<JournalStore.Message>> started) {
    return Behaviors.setup(context -> {
      var child =
          context.spawn(
              JournalStore.create(settings, applied, raft.getRef(), JournalStore.Listener.NONE),
              "journal-store",
              DispatcherSelector.fromConfig("sampo.dispatchers.raft"));
      context.watch(child);
      started.tell(child);
      return Behaviors.receive(Void.class)
          .onSignal(
              ChildFailed.class,
              failed -> {
                failure.getRef().tell(JournalFailure.explain(failed.getCause()));
                return Behaviors.stopped();
              })
          .build();
    });
  }

  public Raft.Recovered recovered() {
    var recovered = raft.expectMessageClass(Raft.Recovered.class);
    base = recovered.base();
    return recovered;
  }

  public void write(@Nullable HardState hardState, List<Entry> entries) {
    store.tell(new JournalStore.Persist(hardState, entries, journal.getRef()));
    journal.expectMessageClass(Journal.Stored.class);
  }

  /// Compacts the log. The events are deleted later, see [#awaitDeletion].
  ///
  /// @return the new base
  EntryId compact(long upTo) {
    store.tell(new JournalStore.Compact(upTo, 0));
    base = raft.expectMessageClass(Raft.LogCompacted.class).base();
    return base;
  }

  /// Waits until the events before the base are deleted.
  void awaitDeletion() {
    read(base.index() + 1, 1); // The reader has passed the deletion on before it reads.
    CompletableFuture.runAsync(() -> {}, deletions()).join();
  }

  /// The thread that deletes events.
  Executor deletions() {
    return kit.system()
        .dispatchers()
        .lookup(DispatcherSelector.fromConfig("sampo.dispatchers.deletion"));
  }

  List<Entry> read(long fromIndex, int maxBytes) {
    store.tell(new JournalStore.Read(fromIndex, maxBytes, journal.getRef()));
    return journal.expectMessageClass(Journal.EntriesFound.class).entries();
  }

  /// Reads the log from `fromIndex` to `lastIndex` with several reads.
  public List<Entry> readAll(long fromIndex, long lastIndex, int maxBytes) {
    var log = new ArrayList<Entry>();
    for (long next = fromIndex; next <= lastIndex; next = log.getLast().index() + 1) {
      log.addAll(read(next, maxBytes));
    }
    return log;
  }

  /// Waits until the journal has stopped because of a failure, and checks that it has not confirmed
  /// anything else.
  ///
  /// @return the reason, in one line
  public String whyStopped() {
    String line = failure.receiveMessage();
    raft.expectNoMessage(Duration.ZERO);
    journal.expectNoMessage(Duration.ZERO);
    return line;
  }

  @Override
  public void close() {
    kit.shutdownTestKit();
  }

  /// An entry with random data that depend only on its index and term.
  public static Entry entry(long index, long term, int bytes) {
    byte[] data = new byte[bytes];
    new Random(index * 31 + term).nextBytes(data);
    return Entry.proposal(index, term, ByteString.copyFrom(data));
  }

  public static List<Entry> entries(long first, long last, long term) {
    var entries = new ArrayList<Entry>();
    for (long i = first; i <= last; i++) {
      entries.add(entry(i, term, 100));
    }
    return entries;
  }
}
