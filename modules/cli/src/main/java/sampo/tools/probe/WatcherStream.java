package sampo.tools.probe;

import io.grpc.Channel;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import sampo.etcd.etcdserverpb.WatchCancelRequest;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchGrpc;
import sampo.etcd.etcdserverpb.WatchProgressRequest;
import sampo.etcd.etcdserverpb.WatchRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.tools.verify.watches.StreamTranscript;

/// A watch stream to one member. The first watcher is followed, so that it can be resumed
/// elsewhere. A second watcher can be replaced by another.
final class WatcherStream implements ClientResponseObserver<WatchRequest, WatchResponse> {

  private static final long ALL = -1;
  private static final long UNKNOWN = -2;

  private final String who;
  private final ReceivedEvents receivedEvents;
  private final LongSupplier clock;
  private final List<StreamTranscript.Line> lines = new ArrayList<>();
  private @Nullable ClientCallStreamObserver<WatchRequest> requests;
  private long followed = UNKNOWN;
  private long second = UNKNOWN;

  /// The request to create once the second watcher is canceled; null if none is waiting.
  private @Nullable WatchCreateRequest waiting;

  private long next;
  private long lastReceived;
  private boolean closed;
  private boolean compacted;

  private WatcherStream(String who, long next, ReceivedEvents receivedEvents, LongSupplier clock) {
    this.who = who;
    this.next = next;
    this.receivedEvents = receivedEvents;
    this.clock = clock;
    this.lastReceived = clock.getAsLong();
  }

  /// Opens a stream and creates the watcher to follow.
  static WatcherStream open(
      String who,
      Channel channel,
      WatchCreateRequest followed,
      ReceivedEvents receivedEvents,
      LongSupplier clock) {
    WatcherStream stream =
        new WatcherStream(who, followed.getStartRevision(), receivedEvents, clock);
    var _ = WatchGrpc.newStub(channel).watch(stream);
    stream.create(followed);
    return stream;
  }

  @Override
  public void beforeStart(ClientCallStreamObserver<WatchRequest> requestStream) {
    requests = requestStream;
  }

  synchronized void create(WatchCreateRequest request) {
    send(WatchRequest.newBuilder().setCreateRequest(request).build());
  }

  /// Cancels the second watcher, if there is one, and creates another one after the response.
  ///
  /// @param sameId whether the new watcher reuses the id
  synchronized void replaceSecond(WatchCreateRequest replacement, boolean sameId) {
    if (second != UNKNOWN && waiting == null) {
      waiting = sameId ? replacement.toBuilder().setWatchId(second).build() : replacement;
      var cancel = WatchCancelRequest.newBuilder().setWatchId(second);
      send(WatchRequest.newBuilder().setCancelRequest(cancel).build());
    }
  }

  synchronized void requestProgress() {
    send(
        WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build());
  }

  private void send(WatchRequest request) {
    if (!closed && requests != null) {
      lines.add(new StreamTranscript.Sent(request));
      requests.onNext(request);
    }
  }

  @Override
  public synchronized void onNext(WatchResponse response) {
    if (closed) {
      return;
    }
    lastReceived = clock.getAsLong();
    lines.add(new StreamTranscript.Received(lastReceived, receivedEvents.share(response)));
    long id = response.getWatchId();
    long revision = response.getHeader().getRevision();
    if (response.getCreated() && response.getCanceled()) {
      closed |= followed == UNKNOWN;
    } else if (response.getCreated()) {
      created(id, revision);
    } else if (id == second && response.getCanceled()) {
      replaceCanceled();
    } else if (id == followed && response.getCanceled()) {
      closed = true;
      compacted = response.getCompactRevision() != 0;
      next = Math.max(next, response.getCompactRevision());
    } else if (id == followed && response.getEventsCount() > 0) {
      int last = response.getEventsCount() - 1;
      next = response.getEvents(last).getKv().getModRevision() + 1;
    } else if (response.getEventsCount() == 0 && (id == followed || id == ALL)) {
      next = Math.max(next, revision + 1);
    }
  }

  private void created(long id, long revision) {
    if (followed == UNKNOWN) {
      followed = id;
      next = next == 0 ? revision + 1 : next;
    } else if (id != followed) {
      second = id;
    }
  }

  /// Creates the waiting watcher, if there is one. A watcher that a compaction canceled keeps its
  /// id until the client cancels it, too.
  private void replaceCanceled() {
    WatchCreateRequest replacement = waiting;
    if (replacement != null) {
      second = UNKNOWN;
      waiting = null;
      create(replacement);
    }
  }

  @Override
  public synchronized void onError(Throwable failure) {
    closed = true;
  }

  @Override
  public synchronized void onCompleted() {
    closed = true;
  }

  /// Returns whether the followed watcher was created.
  synchronized boolean isCreated() {
    return followed != UNKNOWN;
  }

  /// Returns whether the stream is closed, or the followed watcher is canceled.
  synchronized boolean isClosed() {
    return closed;
  }

  /// Returns whether a compaction canceled the followed watcher.
  synchronized boolean isCompacted() {
    return compacted;
  }

  /// Returns the revision at which the followed watcher would resume; 0 if it was never created.
  synchronized long next() {
    return next;
  }

  /// Returns when the last response arrived.
  synchronized long lastReceived() {
    return lastReceived;
  }

  /// Returns what has been sent and received so far.
  synchronized StreamTranscript transcript() {
    return new StreamTranscript(who, List.copyOf(lines));
  }

  /// Closes the stream and returns its transcript.
  synchronized StreamTranscript close() {
    closed = true;
    if (requests != null) {
      requests.cancel("the client goes away", null);
    }
    return transcript();
  }
}
