package sampo.pekko.journal;

import static scala.jdk.javaapi.FutureConverters.asScala;

import com.typesafe.config.Config;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.japi.pf.ReceiveBuilder;
import org.apache.pekko.persistence.SaveSnapshotFailure;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.snapshot.japi.SnapshotStore;
import org.jspecify.annotations.Nullable;
import sampo.pekko.plugin.CallOrder;
import sampo.pekko.plugin.Plugin;
import scala.PartialFunction;
import scala.concurrent.Future;
import scala.runtime.BoxedUnit;

/// The snapshot store of event-sourced actors, as a plugin of Pekko Persistence.
///
/// ```hocon
/// pekko.persistence.snapshot-store.plugin = "pekko.persistence.snapshot-store.sampo"
/// ```
///
/// A snapshot that cannot be read fails the recovery, unless Pekko's `snapshot-is-optional` is on
/// in the section of this store. Use that only if all events are kept.
public final class SampoSnapshotStore extends SnapshotStore {

  /// The id of the plugin with the default settings.
  public static final String IDENTIFIER = "pekko.persistence.snapshot-store.sampo";

  private final Snapshots snapshots;
  private final CallOrder order;

  /// The object with which Pekko asks for a deletion after a failed save. That one is skipped: it
  /// would remove an earlier snapshot of the same number, whose events may be gone.
  private @Nullable SnapshotMetadata ofFailedSave;

  /// Called by Pekko through reflection.
  ///
  /// @param settings those at `path`, which is the id of the plugin
  public SampoSnapshotStore(Config settings, String path) {
    var system = context().system();
    this.snapshots = new Snapshots(Plugin.of(system, settings, path), system);
    this.order = new CallOrder(system.dispatcher());
  }

  @Override
  public PartialFunction<Object, BoxedUnit> receivePluginInternal() {
    return ReceiveBuilder.create()
        .match(SaveSnapshotFailure.class, failed -> ofFailedSave = failed.metadata())
        .build()
        .onMessage();
  }

  @Override
  public Future<Optional<SelectedSnapshot>> doLoadAsync(
      String id, SnapshotSelectionCriteria criteria) {
    return asScala(order.submit(id, () -> snapshots.load(id, criteria)));
  }

  @Override
  public Future<Void> doSaveAsync(SnapshotMetadata metadata, Object snapshot) {
    return asScala(
        CallOrder.attempt(() ->
            order.submit(metadata.persistenceId(), snapshots.prepareSave(metadata, snapshot))));
  }

  /// As in Pekko's local store, the timestamp 0 stands for any.
  @Override
  @SuppressWarnings("ReferenceEquality") // an entity's own deletion can have equal metadata
  public Future<Void> doDeleteAsync(SnapshotMetadata one) {
    if (one == ofFailedSave) {
      ofFailedSave = null;
      return asScala(CompletableFuture.completedFuture(null));
    }
    long latest = one.timestamp() == 0 ? Long.MAX_VALUE : one.timestamp();
    return doDeleteAsync(
        one.persistenceId(),
        new SnapshotSelectionCriteria(one.sequenceNr(), latest, one.sequenceNr(), one.timestamp()));
  }

  @Override
  public Future<Void> doDeleteAsync(String id, SnapshotSelectionCriteria criteria) {
    return asScala(order.submit(id, () -> snapshots.delete(id, criteria)));
  }
}
