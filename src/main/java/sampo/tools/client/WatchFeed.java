package sampo.tools.client;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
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
/// [#run] follows the watch through the members of a [Connection]. A caller that chooses the
/// members itself uses [#resumeOn] and [#poll]. One thread reads; others may ask for the progress.
public final class WatchFeed implements AutoCloseable {
  private static final Duration BACKOFF = Duration.ofMillis(200);
  private static final Duration FOREVER = Duration.ofNanos(Long.MAX_VALUE);

  private static final WatchRequest PROGRESS =
      WatchRequest.newBuilder()
          .setProgressRequest(WatchProgressRequest.getDefaultInstance())
          .build();

  /// Receives the responses, except those that only confirm the creation of the watch.
  public interface Receiver {
    /// @return whether the watch is to go on
    boolean receive(WatchResponse response) throws InterruptedException;
  }

  /// An item of a stream: a response, or at last the status with which it closes.
  private sealed interface Item {
    record Response(WatchResponse response) implements Item {}

    record Closed(Status status) implements Item {}
  }

  private final WatchCreateRequest wanted;
  private final CountDownLatch started = new CountDownLatch(1);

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
    while (true) {
      for (String endpoint : cluster.endpoints()) {
        if (!cluster.isSilent(endpoint) && isDoneAt(cluster, endpoint, receiver)) {
          return;
        }
      }
      if (started.getCount() > 0) {
        throw cluster.noMemberResponds();
      }
      Thread.sleep(BACKOFF);
    }
  }

  /// Watches at one member. Returns false if its stream is lost.
  private boolean isDoneAt(Connection cluster, String endpoint, Receiver receiver)
      throws InterruptedException {
    try {
      resumeOn(cluster.newStream(endpoint, WatchGrpc.getWatchMethod(), cluster.movable()), 1);
      while (true) {
        var response = poll(FOREVER);
        if (response != null
            && !isConfirmation(response)
            && (!receiver.receive(response) || response.getCanceled())) {
          return true;
        }
      }
    } catch (StatusException closed) {
      if (RetryPolicy.FAILOVER.isRetryable(closed.getStatus())) {
        cluster.note(endpoint, closed);
      } else if (!closed.getStatus().isOk()) {
        throw closed.getStatus().asRuntimeException();
      }
      return false;
    } finally {
      close();
    }
  }

  private static boolean isConfirmation(WatchResponse response) {
    return response.getCreated() && !response.getCanceled();
  }

  /// Leaves the current stream, and continues the watch on a new one.
  ///
  /// @param maxBuffered the number of responses that may wait here; the member keeps the others
  public void resumeOn(ClientCall<WatchRequest, WatchResponse> call, int maxBuffered) {
    close();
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

  /// The next response, without the events that an earlier stream has delivered.
  ///
  /// @return null if nothing has arrived in time
  /// @throws StatusException if the stream has ended, also with `OK`
  public @Nullable WatchResponse poll(Duration timeout)
      throws InterruptedException, StatusException {
    return switch (items.poll(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
      case null -> null;
      case Item.Closed(var status) -> throw status.asException();
      case Item.Response(var response) -> accept(response);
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

  /// Notes that no event up to a revision is missing. The feed does not conclude that from a
  /// progress notification, because old releases of etcd send it too early.
  public void skipTo(long revision) {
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
  public boolean isInsideRevision() {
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
  public static boolean isProgress(WatchResponse response) {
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
