package sampo.pekko;

import com.google.protobuf.ByteString;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.client.Session;
import sampo.client.WatchUpdate;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.remoting.SchedulerTime;

/// Keys that exist as long as this process runs, so that others find it.
///
/// 1. A transaction puts the keys with the lease of a [Session].
/// 2. If that fails, or when the session has ended, the process tries again after a pause, with
///    another session.
/// 3. The process watches the keys, and puts them again when somebody deletes one.
/// 4. [#remove] ends the session, which deletes the keys. The keys of a process that fails are
///    deleted after `sampo.pekko.time-to-live`.
final class KeptKeys {

  private static final Logger LOGGER = LoggerFactory.getLogger(KeptKeys.class);

  /// The pause is this part of the time to live.
  private static final int PAUSES = 10;

  private final ClientSystem shared;
  private final Map<String, String> pairs;
  private final CompletableFuture<Void> present = new CompletableFuture<>();
  private volatile @Nullable Session session;
  private volatile boolean removed;

  private KeptKeys(ClientSystem shared, Map<String, String> pairs) {
    this.shared = shared;
    this.pairs = Map.copyOf(pairs);
  }

  /// Begins to put the keys.
  static KeptKeys of(ClientSystem shared, Map<String, String> pairs) {
    var keys = new KeptKeys(shared, pairs);
    keys.open();
    return keys;
  }

  /// Completes when the keys are there for the first time.
  CompletionStage<Void> present() {
    return present;
  }

  private void open() {
    if (!removed) {
      shared
          .client()
          .openSession(shared.timeToLive())
          .thenAccept(this::put)
          .exceptionally(failure -> {
            warn(failure);
            openLater();
            return null;
          });
    }
  }

  private void openLater() {
    var system = shared.system();
    SchedulerTime.of(system)
        .schedule(shared.timeToLive().dividedBy(PAUSES), system.executionContext(), this::open);
  }

  private void put(Session opened) {
    session = opened;
    if (removed) {
      opened.close();
      return;
    }
    opened.ended().thenRun(this::openLater);
    write(opened)
        .thenAccept(revision -> pairs.keySet().forEach(key -> watch(key, revision, opened)));
  }

  /// @return the revision of the keys; fails if they are not put, which ends the session
  private CompletionStage<Long> write(Session opened) {
    return shared
        .client()
        .txn(puts(opened.lease()))
        .whenComplete((answer, failure) -> {
          if (failure == null) {
            present.complete(null);
          } else {
            warn(failure);
            opened.close();
          }
        })
        .thenApply(written -> written.getHeader().getRevision());
  }

  /// A compaction may have hidden a deletion. Without the permission to read the key, the watch
  /// ends with a warning.
  private void watch(String key, long revision, Session opened) {
    var deletions =
        WatchCreateRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setStartRevision(revision + 1)
            .addFilters(WatchCreateRequest.FilterType.NOPUT)
            .build();
    var watch =
        shared
            .client()
            .watch(
                deletions,
                update -> {
                  boolean mayBeDeleted =
                      update instanceof WatchUpdate.Events
                          || update instanceof WatchUpdate.Compacted;
                  if (mayBeDeleted && !removed && opened.isAlive()) {
                    write(opened);
                  }
                });
    opened.ended().thenRun(watch::close);
  }

  private TxnRequest puts(long lease) {
    var txn = TxnRequest.newBuilder();
    pairs.forEach((key, value) ->
        txn.addSuccess(
            RequestOp.newBuilder()
                .setRequestPut(
                    PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setValue(ByteString.copyFromUtf8(value))
                        .setLease(lease))));
    return txn.build();
  }

  private void warn(Throwable failure) {
    LOGGER.warn("cannot put {}, and tries again: {}", pairs.keySet(), failure.toString());
  }

  /// Deletes the keys.
  ///
  /// @return never fails; if no member answers, the keys are deleted after the time to live
  CompletionStage<Done> remove() {
    removed = true;
    var last = session;
    return last == null
        ? CompletableFuture.completedStage(Done.done())
        : last.close().handle((revoked, failure) -> Done.done());
  }
}
