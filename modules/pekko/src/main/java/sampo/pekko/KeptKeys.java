package sampo.pekko;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.client.Session;
import sampo.client.WatchUpdate;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.remoting.SchedulerTime;
import sampo.util.threads.Failures;

/// Keys that exist as long as this process runs, so that others find it.
///
/// 1. A transaction puts the keys with the lease of a [Session].
/// 2. If that fails, or when the session has ended, the process tries again after a pause, with
///    another session.
/// 3. The process watches the keys, and puts them again when somebody deletes one. If that fails,
///    it keeps the session, whose keys may be intact, and tries again after the pause.
/// 4. [#remove] ends the session, which deletes the keys. The keys of a process that fails are
///    deleted after `sampo.pekko.time-to-live`.
final class KeptKeys {

  private static final Logger LOGGER = LoggerFactory.getLogger(KeptKeys.class);

  /// The pause is this part of the time to live.
  private static final int PAUSES = 10;

  /// It is well below `stable-margin`, after which [SampoJoinDecider] takes a missing key for a
  /// missing node.
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(1);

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
            later(this::open);
            return null;
          });
    }
  }

  private void later(Runnable task) {
    var system = shared.system();
    var part = shared.timeToLive().dividedBy(PAUSES);
    var pause = part.compareTo(LONGEST_PAUSE) < 0 ? part : LONGEST_PAUSE;
    SchedulerTime.of(system).schedule(pause, system.executionContext(), task);
  }

  private void put(Session opened) {
    session = opened;
    if (removed) {
      opened.close();
      return;
    }
    opened.ended().thenRun(() -> later(this::open));
    write(opened)
        .whenComplete((revision, failure) -> {
          if (failure == null) {
            var retries = new AtomicBoolean();
            pairs.keySet().forEach(key -> watch(key, revision, opened, retries));
          } else {
            opened.close();
          }
        });
  }

  /// @param retries whether a retry in this session is pending, which serves all failed writes
  private void writeAgain(Session opened, AtomicBoolean retries) {
    if (removed || !opened.isAlive()) {
      return;
    }
    write(opened)
        .exceptionally(failure -> {
          if (Failures.cause(failure) instanceof EtcdException rejected
              && rejected.error() == EtcdError.LEASE_NOT_FOUND) {
            opened.close();
          } else if (!retries.getAndSet(true)) {
            later(() -> {
              retries.set(false);
              writeAgain(opened, retries);
            });
          }
          return null;
        });
  }

  /// @return the revision of the keys
  private CompletionStage<Long> write(Session opened) {
    return shared
        .client()
        .txn(puts(opened.lease()))
        .whenComplete((answer, failure) -> {
          if (failure == null) {
            present.complete(null);
          } else {
            warn(failure);
          }
        })
        .thenApply(written -> written.getHeader().getRevision());
  }

  /// A compaction may have hidden a deletion. Without the permission to read the key, the watch
  /// ends with a warning.
  private void watch(String key, long revision, Session opened, AtomicBoolean retries) {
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
                  if (mayBeDeleted) {
                    writeAgain(opened, retries);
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
