package sampo.pekko.state;

import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.persistence.query.DurableStateChange;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.javadsl.DurableStateStorePagedPersistenceIdsQuery;
import org.apache.pekko.persistence.query.javadsl.DurableStateStoreQuery;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import org.apache.pekko.persistence.state.javadsl.GetObjectResult;
import org.apache.pekko.stream.javadsl.Source;
import sampo.pekko.plugin.CallOrder;

/// The Java API of the durable state store. Thread-safe. The calls for one persistence id take
/// effect in the order in which they were made.
///
/// ```java
/// SampoStateStore store = DurableStateStoreRegistry.get(system)
///     .getDurableStateStoreFor(SampoStateStore.class, SampoStateStore.IDENTIFIER);
/// ```
///
/// Stages fail as those of [sampo.client.SampoClient] do, once the plugin's `retry-for` has passed.
/// A write that has failed may have been applied; the stored revision tells.
///
/// An entity appears in the queries only under its present tag, and a tombstone as a
/// `DeletedDurableState`. An offset stays valid after a compaction, but belongs to one cluster.
/// After a restore, start the queries again with `NoOffset`. A running one emits all states again
/// if it detects the restore, but cannot report the entities that are gone.
public final class SampoStateStore
    implements DurableStateUpdateStore<Object>,
        DurableStateStoreQuery<Object>,
        DurableStateStorePagedPersistenceIdsQuery<Object> {

  /// The id of the plugin, which is also the path of its settings.
  public static final String IDENTIFIER = "pekko.persistence.state.sampo";

  private final States states;
  private final StateQueries queries;
  private final CallOrder order;

  SampoStateStore(States states, StateQueries queries, CallOrder order) {
    this.states = states;
    this.queries = queries;
    this.order = order;
  }

  /// Reads a state linearizably. A deleted one has no value, and the revision of its deletion.
  @Override
  public CompletionStage<GetObjectResult<Object>> getObject(String persistenceId) {
    return order.submit(
        persistenceId,
        () ->
            states
                .get(persistenceId)
                .thenApply(found ->
                    new GetObjectResult<>(
                        Optional.ofNullable(found.value().getOrElse(() -> null)),
                        found.revision())));
  }

  /// Writes a state.
  ///
  /// @param revision the stored revision plus 1; otherwise the stage fails with an
  ///   `IllegalStateException`
  @Override
  public CompletionStage<Done> upsertObject(
      String persistenceId, long revision, Object value, String tag) {
    return CallOrder.attempt(() ->
        order.submit(persistenceId, states.prepareUpsert(persistenceId, revision, value, tag)));
  }

  /// Replaces a state by a tombstone, which keeps its revision and its tag.
  ///
  /// The tombstone keeps an outdated incarnation from bringing the state back. So remove it, with
  /// the revision 0, only when the entity runs nowhere and all queries have seen the deletion.
  ///
  /// @param revision the stored revision plus 1; otherwise the stage fails with Pekko's
  ///   `DeleteRevisionException`, or before Pekko 1.1 with an `IllegalStateException`. With 0 the
  ///   key is removed instead: no revision is checked, no query reports it, and the revisions of
  ///   the entity begin again.
  @Override
  public CompletionStage<Done> deleteObject(String persistenceId, long revision) {
    return order.submit(persistenceId, () -> states.delete(persistenceId, revision));
  }

  /// Removes the key.
  ///
  /// @deprecated as in Pekko; use [#deleteObject(String, long)] with the revision 0
  @Deprecated
  @Override
  @SuppressWarnings("InlineMeSuggester") // applications do not have Error Prone's annotations
  public CompletionStage<Done> deleteObject(String persistenceId) {
    return deleteObject(persistenceId, 0);
  }

  /// The latest change of each entity that has the tag and has changed after the offset, in the
  /// order of their offsets.
  ///
  /// @param offset `NoOffset`, or that of a change. The source fails with an
  ///   `IllegalArgumentException` if the cluster has not reached it.
  @Override
  public Source<DurableStateChange<Object>, NotUsed> currentChanges(String tag, Offset offset) {
    return queries.currentChanges(tag, offset);
  }

  /// The [#currentChanges], and then the later ones. The source continues after failures of members
  /// and after compactions.
  @Override
  public Source<DurableStateChange<Object>, NotUsed> changes(String tag, Offset offset) {
    return queries.changes(tag, offset);
  }

  /// The ids of all entities, also of those with a tombstone, in the order of their UTF-8 bytes.
  @Override
  public Source<String, NotUsed> currentPersistenceIds(Optional<String> afterId, long limit) {
    return queries.persistenceIds(afterId, limit);
  }
}
