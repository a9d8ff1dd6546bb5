package sampo.tools.client;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchGrpc;
import sampo.etcd.etcdserverpb.WatchProgressRequest;
import sampo.etcd.etcdserverpb.WatchRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.etcd.mvccpb.Event;
import sampo.net.RetryPolicy;

/// The responses of a watch over a series of streams, without a missing or repeated event, even if
/// a stream fails between two fragments of a revision.
///
/// When a stream ends, the feed continues on the next one of its [Failover]. [#run] follows the
/// watch through the members of a [Connection]. A caller that reads step by step uses [#start],
/// then [#advanceTo] and [#poll]. One thread reads; others may ask for the progress.
public final class WatchFeed implements AutoCloseable {
  private static final Duration BACKOFF = Duration.ofMillis(200);
  private static final Duration FOREVER = Duration.ofNanos(Long.MAX_VALUE);
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(1);

  /// Stands for a change of the stream, which like a confirmation delivers nothing.
  private static final WatchResponse RESUMED = WatchResponse.newBuilder().setCreated(true).build();

  private static final WatchRequest PROGRESS =
      WatchRequest.newBuilder()
          .setProgressRequest(WatchProgressRequest.getDefaultInstance())
          .build();

  /// Receives the responses, except those that only confirm the creation of the watch.
  public interface Receiver {
    /// @return whether the watch is to go on
    boolean receive(WatchResponse response) throws InterruptedException;
  }

  /// Chooses the member of each stream, and the backoff before it. Its exceptions reach the reader.
  public interface Failover {
    ClientCall<WatchRequest, WatchResponse> nextStream();

    /// Notes why the last stream has ended, and throws if no other one may follow.
    ///
    /// @param revision all events up to it have been delivered
    void onEnd(Status cause, long revision);
  }

  /// An item of a stream: a response, or at last the status with which it closes.
  private sealed interface Item {
    record Response(WatchResponse response) implements Item {}

    record Closed(Status status) implements Item {}
  }

  private final WatchCreateRequest wanted;
  private final CountDownLatch started = new CountDownLatch(1);
  private @Nullable Failover failover;
  private int maxBuffered;

  /// The current stream; written only by the reader, and with the lock.
  private @Nullable ClientCall<WatchRequest, WatchResponse> stream;

  private BlockingQueue<Item> items = new LinkedBlockingQueue<>();

  /// The first revision that is not completely delivered; 0 until a member has said which is next.
  private long next;

  /// The events of revision [#next] that were delivered, and that the current stream has received.
  /// They differ if a stream has failed between two fragments.
  private long delivered;

  private long received;

  public WatchFeed(WatchCreateRequest wanted) {
    this.wanted = wanted;
    next = wanted.getStartRevision();
  }

  /// Passes responses on until the receiver has enough, or the watch is canceled.
  ///
  /// @throws NoMemberResponds if no member can be reached at the beginning
  /// @throws StatusRuntimeException if a member rejects the watch
  public void run(Connection cluster, Receiver receiver) throws InterruptedException {
    try {
      start(new InOrder(cluster), 1);
      while (true) {
        var response = receive(FOREVER);
        if (response != null
            && !isConfirmation(response)
            && (!receiver.receive(response) || response.getCanceled())) {
          return;
        }
      }
    } finally {
      close();
    }
  }

  /// Tries the members in rounds. It gives up after the first round unless a member has responded.
  private final class InOrder implements Failover {
    private final Connection cluster;
    private int member;

    InOrder(Connection cluster) {
      this.cluster = cluster;
    }

    @Override
    public ClientCall<WatchRequest, WatchResponse> nextStream() {
      while (true) {
        for (; member < cluster.endpoints().size(); member++) {
          String endpoint = cluster.endpoints().get(member);
          if (!cluster.isSilent(endpoint)) {
            return cluster.newStream(endpoint, WatchGrpc.getWatchMethod(), cluster.movable());
          }
        }
        if (started.getCount() > 0) {
          throw cluster.noMemberResponds();
        }
        member = 0;
        try {
          Thread.sleep(BACKOFF);
        } catch (InterruptedException interrupted) {
          Thread.currentThread().interrupt(); // ends the wait for the next response
        }
      }
    }

    @Override
    public void onEnd(Status cause, long revision) {
      if (RetryPolicy.FAILOVER.isRetryable(cause)) {
        cluster.note(cluster.endpoints().get(member), cause.asException());
      } else if (!cause.isOk()) {
        throw cause.asRuntimeException();
      }
      member++;
    }
  }

  private static boolean isConfirmation(WatchResponse response) {
    return response.getCreated() && !response.getCanceled();
  }

  /// Opens the first stream.
  ///
  /// @param maxBuffered the number of responses that may wait here; the member keeps the others
  public void start(Failover failover, int maxBuffered) {
    this.failover = failover;
    this.maxBuffered = maxBuffered;
    continueOn(failover.nextStream());
  }

  private void resume(Status cause) {
    close();
    Objects.requireNonNull(failover).onEnd(cause, revision());
    continueOn(failover.nextStream());
  }

  private void continueOn(ClientCall<WatchRequest, WatchResponse> call) {
    BlockingQueue<Item> arrived = new LinkedBlockingQueue<>();
    items = arrived;
    received = 0;
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(WatchResponse message) {
            arrived.add(new Item.Response(message));
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            arrived.add(new Item.Closed(status));
          }
        },
        new Metadata());
    call.request(maxBuffered);
    var create = wanted.toBuilder().setStartRevision(next);
    call.sendMessage(WatchRequest.newBuilder().setCreateRequest(create).build());
    // Only now: the progress of a stream without a watch would claim that no event is missing.
    synchronized (this) {
      stream = call;
    }
  }

  /// Delivers the events up to a revision that the cluster has reached, and possibly those of later
  /// ones, but no part of a revision.
  ///
  /// @param timeout the time without progress after which the stream is left
  public void advanceTo(long revision, Duration timeout, Consumer<Event> consumer) {
    Duration stalled = Duration.ZERO;
    while (revision() < revision || isInsideRevision()) {
      long before = revision();
      var response = poll(PROGRESS_INTERVAL, consumer);
      if (response != null) {
        stalled = revision() > before || response.getFragment() ? Duration.ZERO : stalled;
        continue;
      }
      stalled = stalled.plus(PROGRESS_INTERVAL);
      if (stalled.compareTo(timeout) < 0) {
        askForProgress();
      } else {
        resume(Status.DEADLINE_EXCEEDED.withDescription("no changes after revision " + before));
        // The first response of a long backlog may need more time.
        timeout = timeout.multipliedBy(2);
        stalled = Duration.ZERO;
      }
    }
  }

  /// Delivers the events of the next response. Unlike [#run], it trusts progress notifications, and
  /// reports a cancellation to the [Failover]: as [EtcdError#COMPACTED], or else as `CANCELLED`.
  ///
  /// @return null if nothing has arrived in time
  public @Nullable WatchResponse poll(Duration timeout, Consumer<Event> consumer) {
    WatchResponse response;
    try {
      response = receive(timeout);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new CancellationException("interrupted");
    }
    if (response == null) {
      return null;
    }
    if (response.getCanceled()) {
      var status = response.getCompactRevision() > 0 ? Status.OUT_OF_RANGE : Status.CANCELLED;
      resume(status.withDescription(cancelReason(response)));
    } else if (isProgress(response)) {
      skipTo(response.getHeader().getRevision());
    }
    response.getEventsList().forEach(consumer);
    return response;
  }

  /// The next response, without the events that an earlier stream has delivered; null if nothing
  /// has arrived in time.
  @Nullable WatchResponse receive(Duration timeout) throws InterruptedException {
    return switch (items.poll(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
      case null -> null;
      case Item.Response(var response) -> accept(response);
      case Item.Closed(var status) -> {
        resume(status);
        yield RESUMED;
      }
    };
  }

  private WatchResponse accept(WatchResponse response) {
    if (stream != null) {
      stream.request(1);
    }
    started.countDown();
    if (next == 0 && isConfirmation(response)) {
      next = response.getHeader().getRevision() + 1;
    }
    var fresh = new ArrayList<Event>();
    for (Event event : response.getEventsList()) {
      long revision = event.getKv().getModRevision();
      skipTo(revision - 1);
      if (revision != next || ++received > delivered) {
        delivered = Math.max(delivered, received);
        fresh.add(event);
      }
    }
    if (response.getEventsCount() > 0 && !response.getFragment()) {
      skipTo(response.getEventsList().getLast().getKv().getModRevision());
    }
    return fresh.size() == response.getEventsCount()
        ? response
        : response.toBuilder().clearEvents().addAllEvents(fresh).build();
  }

  /// Notes that no event up to a revision is missing. [#run] does not conclude that from a progress
  /// notification, because old releases of etcd send it too early.
  private void skipTo(long revision) {
    if (revision >= next) {
      next = revision + 1;
      delivered = 0;
      received = 0;
    }
  }

  /// All events up to this revision have been delivered.
  public long revision() {
    return next - 1;
  }

  /// Whether some fragments of the revision after [#revision] have been delivered.
  boolean isInsideRevision() {
    return delivered > 0;
  }

  /// Whether no response is buffered.
  public boolean isEmpty() {
    return items.isEmpty();
  }

  /// Waits until a member has created or canceled the watch. Does not return if [#run] fails.
  public void awaitStart() throws InterruptedException {
    started.await();
  }

  /// Asks the member up to which revision the watch has all events. It responds without events. The
  /// request is lost if its stream is.
  public synchronized void askForProgress() {
    if (stream != null) {
      stream.sendMessage(PROGRESS);
    }
  }

  /// Whether a response only says that the watch has all events up to the revision of its header.
  private static boolean isProgress(WatchResponse response) {
    return response.getEventsCount() == 0
        && !(response.getCreated() || response.getCanceled() || response.getFragment());
  }

  public static String cancelReason(WatchResponse response) {
    return response.getCompactRevision() > 0
        ? EtcdError.COMPACTED.text()
        : response.getCancelReason();
  }

  /// Cancels the current stream.
  @Override
  public synchronized void close() {
    if (stream != null) {
      stream.cancel("the watch is not needed any more", null);
      stream = null;
    }
  }
}
