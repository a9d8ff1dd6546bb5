package sampo.pekko.journal;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.NotUsed;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.EventAdapters;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByPersistenceIdQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentPersistenceIdsQuery;
import org.apache.pekko.persistence.query.javadsl.EventsByPersistenceIdQuery;
import org.apache.pekko.persistence.query.javadsl.PagedPersistenceIdsQuery;
import org.apache.pekko.persistence.query.javadsl.PersistenceIdsQuery;
import org.apache.pekko.stream.javadsl.Source;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.client.WatchUpdate;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;
import sampo.pekko.plugin.Plugin;
import scala.jdk.javaapi.CollectionConverters;

/// The queries of [SampoJournal]. **There are none by tag or by slice**, which Pekko Projections
/// need: the store has no index for them.
///
/// ```java
/// PersistenceQuery.get(system).getReadJournalFor(SampoReadJournal.class, IDENTIFIER)
/// ```
///
/// The offset of an event is its sequence number. Deleted events are left out. A live query watches
/// the highest number of its entity and reads the events up to it, so it needs no history.
///
/// - A live query waits through an outage, but fails if one of more than `retry-for` begins while
///   it reads events.
/// - The queries of a second journal need a copy of this plugin's section, whose `write-plugin`
///   names that journal in the configuration of the actor system.
/// - Replicated Event Sourcing works on these queries. With snapshots, a replica of Pekko 1.7 can
///   miss the events that arrive while it saves one.
public final class SampoReadJournal
    implements CurrentEventsByPersistenceIdQuery,
        EventsByPersistenceIdQuery,
        CurrentPersistenceIdsQuery,
        PagedPersistenceIdsQuery,
        PersistenceIdsQuery {

  /// The id of the plugin with the default settings.
  public static final String IDENTIFIER = "pekko.persistence.query.journal.sampo";

  private static final Logger LOG = LoggerFactory.getLogger(SampoReadJournal.class);

  private final Plugin plugin;
  private final JournalKeys keys;
  private final Events events;
  private final EventAdapters adapters;

  SampoReadJournal(Plugin plugin, EventAdapters adapters) {
    this.plugin = plugin;
    this.keys = new JournalKeys(plugin.prefix());
    this.events = new Events(plugin);
    this.adapters = adapters;
  }

  @Override
  public Source<EventEnvelope, NotUsed> currentEventsByPersistenceId(
      String id, long from, long to) {
    return Source.single(id)
        .mapAsync(1, events::highest)
        .flatMapConcat(highest -> events.read(id, from, Math.min(to, highest), false))
        .mapConcat(this::adapted);
  }

  /// Ends when the entity has reached `to`. Fails when it detects a restore of the store.
  @Override
  public Source<EventEnvelope, NotUsed> eventsByPersistenceId(String id, long from, long to) {
    if (Math.max(1, from) > to) {
      return Source.empty();
    }
    return plugin
        .client()
        .listAndWatch(WatchCreateRequest.newBuilder().setKey(keys.highest(id)).build())
        .statefulMapConcat(() -> new Position(id)::advance)
        .takeWhile(added -> added.last < to, true)
        .flatMapConcat(
            added -> events.read(id, Math.max(from, added.first), Math.min(to, added.last), false))
        .mapConcat(this::adapted);
  }

  private List<EventEnvelope> adapted(PersistentRepr stored) {
    var adapter = adapters.get(stored.payload().getClass());
    var adapted = adapter.fromJournal(stored.payload(), stored.manifest()).events();
    long number = stored.sequenceNr();
    return CollectionConverters.asJava(adapted).stream()
        .map(event ->
            new EventEnvelope(
                Offset.sequence(number),
                stored.persistenceId(),
                number,
                event,
                stored.timestamp(),
                stored.metadata()))
        .toList();
  }

  /// Also the ids whose events have all been deleted.
  @Override
  public Source<String, NotUsed> currentPersistenceIds() {
    return currentPersistenceIds(Optional.empty(), Long.MAX_VALUE);
  }

  @Override
  public Source<String, NotUsed> currentPersistenceIds(Optional<String> afterId, long limit) {
    return plugin
        .keys(keys.highest(""), afterId.map(keys::highest), limit)
        .map(keys::persistenceId);
  }

  /// Emits each id once, and so keeps them all in memory.
  @Override
  public Source<String, NotUsed> persistenceIds() {
    return plugin
        .client()
        .listAndWatch(keys.highest(""))
        .mapConcat(SampoReadJournal::written)
        .map(pair -> keys.persistenceId(pair.getKey()))
        .statefulMapConcat(() -> {
          var emitted = new HashSet<String>();
          return id -> emitted.add(id) ? List.of(id) : List.of();
        });
  }

  private static List<KeyValue> written(WatchUpdate update) {
    if (update instanceof WatchUpdate.Listed listed) {
      return listed.pairs();
    } else if (update instanceof WatchUpdate.Events changes) {
      var puts = changes.events().stream().filter(one -> one.getType() == Event.EventType.PUT);
      return puts.map(Event::getKv).toList();
    } else if (update instanceof WatchUpdate.Interrupted interrupted) {
      LOG.warn("a query of the journal waits: {}", interrupted.cause().getMessage());
    }
    return List.of();
  }

  /// The sequence numbers that an entity has added.
  private record Added(long first, long last) {}

  /// The highest sequence number that one run of a live query has seen.
  private static final class Position {
    private final String id;
    private long seen;

    Position(String id) {
      this.id = id;
    }

    List<Added> advance(WatchUpdate update) {
      long before = seen;
      boolean isOtherHistory =
          update instanceof WatchUpdate.Compacted compacted && compacted.revision() == 1;
      for (var pair : written(update)) {
        long highest = JournalKeys.number(Optional.of(pair));
        isOtherHistory |= highest < seen;
        seen = highest;
      }
      if (isOtherHistory && before > 0) {
        throw new IllegalStateException(
            ("the store was restored, so the events of %s up to %d may have changed: run the query"
                    + " again from its first event")
                .formatted(id, before));
      }
      return seen > before ? List.of(new Added(before + 1, seen)) : List.of();
    }
  }
}
