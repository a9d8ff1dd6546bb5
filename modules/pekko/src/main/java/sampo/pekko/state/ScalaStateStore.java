package sampo.pekko.state;

import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.persistence.query.DurableStateChange;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.scaladsl.DurableStateStorePagedPersistenceIdsQuery;
import org.apache.pekko.persistence.query.scaladsl.DurableStateStoreQuery;
import org.apache.pekko.persistence.state.scaladsl.DurableStateUpdateStore;
import org.apache.pekko.persistence.state.scaladsl.GetObjectResult;
import org.apache.pekko.stream.scaladsl.Source;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.pekko.plugin.CallOrder;
import sampo.util.threads.Failures;
import scala.Option;
import scala.concurrent.Future;
import scala.jdk.javaapi.FutureConverters;
import scala.jdk.javaapi.OptionConverters;

/// The Scala API of the store, which every `DurableStateBehavior` uses. See [SampoStateStore].
///
/// Such a behavior ignores the outcome of a deletion, and continues with the next revision. If its
/// deletion `n` has lost against the write `n` of another incarnation, its write `n + 1` would pass
/// the check and overwrite a state that it has never read. This class rejects that write, so that
/// the entity fails and recovers.
final class ScalaStateStore
    implements DurableStateUpdateStore<Object>,
        DurableStateStoreQuery<Object>,
        DurableStateStorePagedPersistenceIdsQuery<Object> {

  private static final Logger LOG = LoggerFactory.getLogger(ScalaStateStore.class);

  private final States states;
  private final StateQueries queries;
  private final CallOrder order;

  /// The revision of each entity's last failed deletion, until the entity recovers.
  private final Map<String, Long> failedDeletions = new ConcurrentHashMap<>();

  ScalaStateStore(States states, StateQueries queries, CallOrder order) {
    this.states = states;
    this.queries = queries;
    this.order = order;
  }

  @Override
  public Future<GetObjectResult<Object>> getObject(String id) {
    return FutureConverters.asScala(
        order.submit(
            id,
            () -> {
              failedDeletions.remove(id);
              return states.get(id);
            }));
  }

  @Override
  public Future<Done> upsertObject(String id, long revision, Object value, String tag) {
    return FutureConverters.asScala(
        CallOrder.attempt(() -> {
          var upsert = states.prepareUpsert(id, revision, value, tag);
          return order.submit(id, () -> unlessStale(id, revision, upsert));
        }));
  }

  @Override
  public Future<Done> deleteObject(String id, long revision) {
    Supplier<CompletionStage<Done>> deletion =
        () ->
            unlessStale(id, revision, () -> states.delete(id, revision))
                .whenComplete((done, failure) -> {
                  if (failure != null && revision > 0) {
                    failedDeletions.put(id, revision);
                    LOG.error("the deletion of {} has failed", id, Failures.cause(failure));
                  }
                });
    return FutureConverters.asScala(order.submit(id, deletion));
  }

  @Deprecated
  @Override
  @SuppressWarnings("InlineMeSuggester") // only Pekko's interface is public
  public Future<Done> deleteObject(String id) {
    return deleteObject(id, 0);
  }

  private CompletionStage<Done> unlessStale(
      String id, long revision, Supplier<CompletionStage<Done>> write) {
    return CallOrder.attempt(() -> {
      if (Long.valueOf(revision - 1).equals(failedDeletions.get(id))) {
        throw new IllegalStateException(
            ("cannot write revision %d of %s, because the deletion before it has failed; read"
                    + " the state again")
                .formatted(revision, id));
      }
      return write.get();
    });
  }

  @Override
  public Source<DurableStateChange<Object>, NotUsed> currentChanges(String tag, Offset offset) {
    return queries.currentChanges(tag, offset).asScala();
  }

  @Override
  public Source<DurableStateChange<Object>, NotUsed> changes(String tag, Offset offset) {
    return queries.changes(tag, offset).asScala();
  }

  @Override
  public Source<String, NotUsed> currentPersistenceIds(Option<String> afterId, long limit) {
    return queries.persistenceIds(OptionConverters.toJava(afterId), limit).asScala();
  }
}
