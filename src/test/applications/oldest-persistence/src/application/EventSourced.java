package application;

import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;
import org.apache.pekko.stream.javadsl.Sink;
import sampo.pekko.journal.SampoJournal;
import sampo.pekko.journal.SampoReadJournal;
import sampo.pekko.journal.SampoSnapshotStore;

/// An entity that counts its events, through snapshots, deletions and recoveries.
final class EventSourced extends EventSourcedBehavior<ActorRef<Long>, String, Long> {

  private static final String ID = UUID.randomUUID().toString();

  private EventSourced() {
    super(PersistenceId.ofUniqueId(ID));
  }

  static void run(ActorSystem<?> system) {
    for (long count = 1; count <= 7; count++) {
      var entity = system.systemActorOf(new EventSourced(), "counter-" + count, Props.empty());
      var reply =
          AskPattern.ask(
              entity, (ActorRef<Long> to) -> to, Duration.ofSeconds(60), system.scheduler());
      if (reply.toCompletableFuture().join() != count) {
        throw new IllegalStateException("wrong: the count of incarnation " + count);
      }
    }
    var last =
        PersistenceQuery.get(system)
            .getReadJournalFor(SampoReadJournal.class, SampoReadJournal.IDENTIFIER)
            .eventsByPersistenceId(ID, 7, 7)
            .map(envelope -> envelope.event())
            .runWith(Sink.seq(), system);
    if (!last.toCompletableFuture().join().equals(List.of("counted"))) {
      throw new IllegalStateException("wrong: the query of events");
    }
  }

  @Override
  public String journalPluginId() {
    return SampoJournal.IDENTIFIER;
  }

  @Override
  public String snapshotPluginId() {
    return SampoSnapshotStore.IDENTIFIER;
  }

  @Override
  public Long emptyState() {
    return 0L;
  }

  @Override
  public CommandHandler<ActorRef<Long>, String, Long> commandHandler() {
    return (count, replyTo) -> Effect().persist("counted").thenReply(replyTo, next -> next);
  }

  @Override
  public EventHandler<Long, String> eventHandler() {
    return (count, event) -> count + 1;
  }

  @Override
  public RetentionCriteria retentionCriteria() {
    return RetentionCriteria.snapshotEvery(2, 1).withDeleteEventsOnSnapshot();
  }
}
