package sampo.pekko.journal;

import com.google.protobuf.ByteString;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.DeleteMessagesFailure;
import org.apache.pekko.persistence.DeleteSnapshotsFailure;
import org.apache.pekko.persistence.JournalProtocol;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.PersistentEnvelope;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.SaveSnapshotFailure;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotProtocol;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import sampo.client.Application;
import sampo.client.SampoClient;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.pekko.ClientSystem;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.OptionConverters;

/// An actor system with the plugins, which sends them the messages of persistent actors. So a test
/// chooses the sequence numbers, and sees each response.
public final class JournalApplication implements AutoCloseable {

  /// The timeouts are long, so that a machine that stalls fails no test.
  private static final String DEFAULTS =
      """
      pekko.loggers = ["org.apache.pekko.event.slf4j.Slf4jLogger"]
      pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
      pekko.persistence {
        journal { plugin = pekko.persistence.journal.sampo, sampo.retry-for = 60 s }
        snapshot-store { plugin = pekko.persistence.snapshot-store.sampo, sampo.retry-for = 60 s }
      }
      """;

  /// The outcome of a recovery.
  public record Recovered(List<Object> events, long highest) {}

  final ActorSystem system;
  final SampoClient client;
  private final ActorRef journal;
  private final ActorRef snapshots;

  /// The incarnation that writes. A test sets it to act as several on this node.
  String writer = UUID.randomUUID().toString();

  JournalApplication(Map<String, ?> settings) {
    this(ActorSystem.create("shop", config(settings)));
  }

  /// Uses the default plugins of an actor system.
  public JournalApplication(ActorSystem system) {
    this.system = system;
    this.client = ClientSystem.get(system).client();
    this.journal = Persistence.get(system).journalFor("", ConfigFactory.empty());
    this.snapshots = Persistence.get(system).snapshotStoreFor("", ConfigFactory.empty());
  }

  private static Config config(Map<String, ?> settings) {
    return ConfigFactory.parseMap(settings)
        .withFallback(ConfigFactory.parseString(DEFAULTS))
        .withFallback(ConfigFactory.parseMap(Application.LONG_TIMEOUTS))
        .withFallback(ConfigFactory.defaultReference())
        .resolve();
  }

  public static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  SampoReadJournal queries() {
    return PersistenceQuery.get(system)
        .getReadJournalFor(SampoReadJournal.class, SampoReadJournal.IDENTIFIER);
  }

  <T> List<T> list(Source<T, ?> source) {
    return get(source.runWith(Sink.seq(), system));
  }

  /// The number of keys with a prefix.
  long count(String prefix) {
    var key = ByteString.copyFromUtf8(prefix);
    var range = RangeRequest.newBuilder().setKey(key).setRangeEnd(KeyRange.endOfPrefix(key));
    return get(client.get(range.setCountOnly(true).build())).getCount();
  }

  /// Sends a request, and passes each response on until the result is complete.
  private <T> CompletableFuture<T> ask(
      Consumer<ActorRef> send, BiConsumer<Object, CompletableFuture<T>> onResponse) {
    var result = new CompletableFuture<T>();
    var receiver =
        Behaviors.receiveMessage(response -> {
          failureIn(response)
              .ifPresentOrElse(
                  result::completeExceptionally, () -> onResponse.accept(response, result));
          return result.isDone() ? Behaviors.stopped() : Behaviors.same();
        });
    var name = "receiver-" + UUID.randomUUID();
    send.accept(
        Adapter.toClassic(Adapter.toTyped(system).systemActorOf(receiver, name, Props.empty())));
    return result;
  }

  private static Optional<Throwable> failureIn(Object response) {
    return Optional.ofNullable(
        switch (response) {
          case JournalProtocol.WriteMessagesFailed failed -> failed.cause();
          case JournalProtocol.ReplayMessagesFailure failed -> failed.cause();
          case DeleteMessagesFailure failed -> failed.cause();
          case SnapshotProtocol.LoadSnapshotFailed failed -> failed.cause();
          case SaveSnapshotFailure failed -> failed.cause();
          case DeleteSnapshotsFailure failed -> failed.cause();
          default -> null;
        });
  }

  /// One atomic write; see [#write].
  public CompletableFuture<List<String>> append(String id, long first, Object... events) {
    return write(id, first, List.of(List.of(events)));
  }

  /// Several atomic writes in one call.
  ///
  /// @return the causes of the rejected events
  CompletableFuture<List<String>> write(String id, long first, List<? extends List<?>> writes) {
    var batch = new ArrayList<PersistentEnvelope>();
    long next = first;
    for (var write : writes) {
      var events = new ArrayList<PersistentRepr>();
      for (Object event : write) {
        events.add(PersistentRepr.apply(event, next++, id, "", false, null, writer));
      }
      batch.add(new AtomicWrite(CollectionConverters.asScala(events).toSeq()));
    }
    long last = next - 1;
    var all = CollectionConverters.asScala(batch).toSeq();
    var rejected = new ArrayList<String>();
    return ask(
        self -> journal.tell(new JournalProtocol.WriteMessages(all, self, 1), self),
        (response, result) -> {
          long number = 0;
          if (response instanceof JournalProtocol.WriteMessageRejected one) {
            rejected.add(one.cause().toString());
            number = one.message().sequenceNr();
          } else if (response instanceof JournalProtocol.WriteMessageSuccess one) {
            number = one.persistent().sequenceNr();
          }
          if (number == last) {
            result.complete(rejected);
          }
        });
  }

  public Recovered recover(String id) {
    return get(replay(id, 1, Long.MAX_VALUE, Long.MAX_VALUE));
  }

  CompletableFuture<Recovered> replay(String id, long from, long to, long max) {
    var events = new ArrayList<Object>();
    return ask(
        self -> journal.tell(new JournalProtocol.ReplayMessages(from, to, max, id, self), self),
        (response, result) -> {
          if (response instanceof JournalProtocol.ReplayedMessage one) {
            events.add(one.persistent().payload());
          } else if (response instanceof JournalProtocol.RecoverySuccess done) {
            result.complete(new Recovered(events, done.highestSequenceNr()));
          }
        });
  }

  public CompletableFuture<Object> delete(String id, long to) {
    return ask(
        self -> journal.tell(new JournalProtocol.DeleteMessagesTo(id, to, self), self),
        (response, result) -> result.complete(response));
  }

  private CompletableFuture<Object> askSnapshotStore(Object request) {
    return ask(
        self -> snapshots.tell(request, self), (response, result) -> result.complete(response));
  }

  public CompletableFuture<Object> save(String id, long sequenceNr, Object snapshot) {
    var metadata = new SnapshotMetadata(id, sequenceNr, 0L);
    return askSnapshotStore(new SnapshotProtocol.SaveSnapshot(metadata, snapshot));
  }

  public Optional<Object> load(String id) {
    return get(load(id, Long.MAX_VALUE));
  }

  CompletableFuture<Optional<Object>> load(String id, long to) {
    return askSnapshotStore(
            new SnapshotProtocol.LoadSnapshot(id, SnapshotSelectionCriteria.latest(), to))
        .thenApply(SnapshotProtocol.LoadSnapshotResult.class::cast)
        .thenApply(
            found -> OptionConverters.toJava(found.snapshot()).map(SelectedSnapshot::snapshot));
  }

  public CompletableFuture<Object> deleteSnapshots(String id, long from, long to) {
    var criteria = new SnapshotSelectionCriteria(to, Long.MAX_VALUE, from, 0);
    return askSnapshotStore(new SnapshotProtocol.DeleteSnapshots(id, criteria));
  }

  @Override
  public void close() {
    system.terminate();
    get(system.getWhenTerminated());
  }
}
