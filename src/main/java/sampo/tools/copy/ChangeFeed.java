package sampo.tools.copy;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchGrpc;
import sampo.etcd.etcdserverpb.WatchProgressRequest;
import sampo.etcd.etcdserverpb.WatchRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.etcd.mvccpb.Event;

/// The changes of all keys of a cluster, each once and in order. The watch moves to another member
/// if its stream fails or stalls.
///
/// Every revision has an event, so the feed sends nothing while it is not waiting for a revision.
/// Its methods throw [CopyFailed] with [EtcdError#COMPACTED] if the next changes were compacted.
final class ChangeFeed implements AutoCloseable {

  /// The number of responses that are buffered here. The cluster keeps the others.
  private static final int MAX_BUFFERED = 16;

  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(1);

  private static final WatchRequest PROGRESS =
      WatchRequest.newBuilder()
          .setProgressRequest(WatchProgressRequest.getDefaultInstance())
          .build();

  /// An item of a stream: a response, or at last the status with which it closes.
  private sealed interface Item {
    record Response(WatchResponse response) implements Item {}

    record Closed(Status status) implements Item {}
  }

  private record Watch(
      int member, ClientCall<WatchRequest, WatchResponse> call, BlockingQueue<Item> items) {}

  private final ClusterClient cluster;
  private final boolean withPrevious;
  private long revision;
  private Watch watch;
  private @Nullable Retry retry;

  /// The events of the revision after [#revision] that were delivered, and that the current watch
  /// has received. They differ if a stream has failed between two fragments.
  private long delivered;

  private long received;

  /// @param revision the changes after it are wanted
  /// @param withPrevious whether events have the previous key-value
  ChangeFeed(ClusterClient cluster, long revision, boolean withPrevious) {
    this.cluster = cluster;
    this.revision = revision;
    this.withPrevious = withPrevious;
    this.watch = open();
  }

  private Watch open() {
    int member = cluster.member();
    var call = cluster.newStream(member, WatchGrpc.getWatchMethod());
    BlockingQueue<Item> items = new LinkedBlockingQueue<>();
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(WatchResponse message) {
            items.add(new Item.Response(message));
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            items.add(new Item.Closed(status));
          }
        },
        new Metadata());
    call.request(MAX_BUFFERED);
    call.sendMessage(
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder()
                    .setKey(KeyRange.ZERO_BYTE)
                    .setRangeEnd(KeyRange.ZERO_BYTE)
                    .setStartRevision(revision + 1)
                    .setPrevKv(withPrevious)
                    .setFragment(true))
            .build());
    return new Watch(member, call, items);
  }

  /// All changes up to this revision have been delivered.
  long revision() {
    return revision;
  }

  /// Whether no response is buffered.
  boolean isEmpty() {
    return watch.items().isEmpty();
  }

  /// Delivers the changes up to a revision that the cluster has reached, and possibly those of
  /// later ones, but no part of a revision.
  void advanceTo(long wanted, Consumer<Event> consumer) {
    Duration timeout = cluster.timeout();
    Duration stalled = Duration.ZERO;
    while (revision < wanted || delivered > 0) {
      long before = revision + received;
      boolean isSilent = !poll(PROGRESS_INTERVAL, consumer);
      if (revision + received != before) {
        stalled = Duration.ZERO;
      } else if (isSilent) {
        stalled = stalled.plus(PROGRESS_INTERVAL);
        if (stalled.compareTo(timeout) < 0) {
          watch.call().sendMessage(PROGRESS);
        } else {
          reopen(Status.DEADLINE_EXCEEDED.withDescription("no changes after revision " + revision));
          // The first response of a long backlog may need more time.
          timeout = timeout.multipliedBy(2);
          stalled = Duration.ZERO;
        }
      }
    }
  }

  /// Delivers the changes of the next response.
  ///
  /// @return false if nothing has arrived in time
  boolean poll(Duration timeout, Consumer<Event> consumer) {
    Item item;
    try {
      item = watch.items().poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new CopyFailed("interrupted");
    }
    switch (item) {
      case null -> {}
      case Item.Closed(var status) -> reopen(status);
      case Item.Response(var response) -> {
        watch.call().request(1);
        deliver(response, consumer);
      }
    }
    return item != null;
  }

  private void reopen(Status failure) {
    if (retry == null) {
      retry = new Retry();
    }
    if (!retry.backOff(failure)) {
      throw cluster.failure(failure);
    }
    close();
    cluster.leave(watch.member());
    // This call finds a member that has a leader.
    if (cluster.revision() == revision) {
      retry = null;
    }
    received = 0;
    watch = open();
  }

  private void deliver(WatchResponse response, Consumer<Event> consumer) {
    if (response.getCanceled()) {
      throw response.getCompactRevision() > 0
          ? compacted(cluster)
          : cluster.failure(Status.CANCELLED.withDescription(response.getCancelReason()));
    }
    if (response.getCreated()) {
      return;
    }
    long last = response.getHeader().getRevision();
    for (Event event : response.getEventsList()) {
      last = event.getKv().getModRevision();
      complete(last - 1);
      if (++received > delivered) {
        delivered++;
        consumer.accept(event);
      }
    }
    if (!response.getFragment()) {
      complete(last);
    }
  }

  private void complete(long reached) {
    if (reached > revision) {
      revision = reached;
      delivered = 0;
      received = 0;
      retry = null;
    }
  }

  static CopyFailed compacted(ClusterClient cluster) {
    return cluster.failure(Status.OUT_OF_RANGE.withDescription(EtcdError.COMPACTED.text()));
  }

  @Override
  public void close() {
    watch.call().cancel("the watch is not needed any more", null);
  }
}
