package sampo.tools.copy;

import io.grpc.Status;
import io.grpc.StatusException;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchGrpc;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.etcd.mvccpb.Event;
import sampo.tools.client.WatchFeed;

/// The changes of all keys of a cluster, each once and in order. The watch moves to another member
/// if its stream fails or stalls.
///
/// Every revision has an event, so the feed sends nothing while it is not waiting for a revision.
/// Its methods throw [CopyFailed] with [EtcdError#COMPACTED] if the next changes were compacted.
final class ChangeFeed implements AutoCloseable {

  /// The number of responses that are buffered here. The cluster keeps the others.
  private static final int MAX_BUFFERED = 16;

  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(1);

  private final ClusterClient cluster;
  private final WatchFeed watch;
  private int member;

  /// The retries since the last complete revision; null if there are none.
  private @Nullable Retry retry;

  /// Whether the last response had events or has completed a revision.
  private boolean hasAdvanced;

  /// @param revision the changes after it are wanted
  /// @param withPrevious whether events have the previous key-value
  ChangeFeed(ClusterClient cluster, long revision, boolean withPrevious) {
    this.cluster = cluster;
    this.watch =
        new WatchFeed(
            WatchCreateRequest.newBuilder()
                .setKey(KeyRange.ZERO_BYTE)
                .setRangeEnd(KeyRange.ZERO_BYTE)
                .setStartRevision(revision + 1)
                .setPrevKv(withPrevious)
                .setFragment(true)
                .build());
    open();
  }

  private void open() {
    member = cluster.member();
    watch.resumeOn(cluster.newStream(member, WatchGrpc.getWatchMethod()), MAX_BUFFERED);
  }

  /// All changes up to this revision have been delivered.
  long revision() {
    return watch.revision();
  }

  /// Whether no response is buffered.
  boolean isEmpty() {
    return watch.isEmpty();
  }

  /// Delivers the changes up to a revision that the cluster has reached, and possibly those of
  /// later ones, but no part of a revision.
  void advanceTo(long wanted, Consumer<Event> consumer) {
    Duration timeout = cluster.timeout();
    Duration stalled = Duration.ZERO;
    while (revision() < wanted || watch.isInsideRevision()) {
      if (poll(PROGRESS_INTERVAL, consumer)) {
        stalled = hasAdvanced ? Duration.ZERO : stalled;
        continue;
      }
      stalled = stalled.plus(PROGRESS_INTERVAL);
      if (stalled.compareTo(timeout) < 0) {
        watch.askForProgress();
      } else {
        reopen(Status.DEADLINE_EXCEEDED.withDescription("no changes after revision " + revision()));
        // The first response of a long backlog may need more time.
        timeout = timeout.multipliedBy(2);
        stalled = Duration.ZERO;
      }
    }
  }

  /// Delivers the changes of the next response.
  ///
  /// @return false if nothing has arrived in time
  boolean poll(Duration timeout, Consumer<Event> consumer) {
    long before = revision();
    hasAdvanced = false;
    WatchResponse response;
    try {
      response = watch.poll(timeout);
    } catch (StatusException closed) {
      reopen(closed.getStatus());
      return true;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new CopyFailed("interrupted");
    }
    if (response == null) {
      return false;
    }
    deliver(response, consumer);
    hasAdvanced = revision() > before || response.getFragment();
    retry = revision() > before ? null : retry;
    return true;
  }

  private void reopen(Status failure) {
    if (retry == null) {
      retry = new Retry();
    }
    if (!retry.backOff(failure)) {
      throw cluster.failure(failure);
    }
    close();
    cluster.leave(member);
    // This call finds a member that has a leader.
    if (cluster.revision() == revision()) {
      retry = null;
    }
    open();
  }

  private void deliver(WatchResponse response, Consumer<Event> consumer) {
    if (response.getCanceled()) {
      throw response.getCompactRevision() > 0
          ? compacted(cluster)
          : cluster.failure(Status.CANCELLED.withDescription(response.getCancelReason()));
    }
    if (WatchFeed.isProgress(response)) {
      watch.skipTo(response.getHeader().getRevision());
    }
    response.getEventsList().forEach(consumer);
  }

  static CopyFailed compacted(ClusterClient cluster) {
    return cluster.failure(Status.OUT_OF_RANGE.withDescription(EtcdError.COMPACTED.text()));
  }

  @Override
  public void close() {
    watch.close();
  }
}
