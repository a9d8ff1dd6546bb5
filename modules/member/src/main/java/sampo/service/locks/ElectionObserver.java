package sampo.service.locks;

import com.google.protobuf.ByteString;
import java.util.List;
import org.jspecify.annotations.Nullable;
import sampo.etcd.KeyRange;
import sampo.etcd.LockRecipe;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;
import sampo.etcd.v3electionpb.LeaderRequest;
import sampo.etcd.v3electionpb.LeaderResponse;
import sampo.service.request.Caller;
import sampo.service.request.RequestListener;
import sampo.service.request.ResponseStream;

/// One call of Observe, which sends the current leader and its values to a client:
///
/// 1. Read the first key of the queue.
/// 2. If there is one, it belongs to the leader: send it, and watch this key. If there is none,
///    watch the whole queue for new keys.
/// 3. Send each new value of the leader.
/// 4. When the key of the leader is deleted, a first candidate arrives, or the watch ends, continue
///    with step 1.
///
/// If a client reads too slowly, it receives only the latest value.
final class ElectionObserver implements RequestListener<LeaderRequest>, LocalWatch.Listener {

  private final LockQueue.Context context;
  private final ResponseStream<LeaderResponse> client;
  private final Caller caller;
  private ByteString name = ByteString.EMPTY;
  private ResponseHeader header = ResponseHeader.getDefaultInstance();
  private @Nullable LocalWatch watch;
  private @Nullable LeaderResponse unsent;

  /// Whether the queue is empty, so that the next candidate becomes the leader.
  private boolean isQueueEmpty;

  private boolean reading;
  private boolean over;

  ElectionObserver(
      LockQueue.Context context, ResponseStream<LeaderResponse> client, Caller caller) {
    this.context = context;
    this.client = client;
    this.caller = caller;
  }

  @Override
  public void next(LeaderRequest request) {
    name = request.getName();
    readFirst();
  }

  /// Only one request is expected, and it has already arrived.
  @Override
  public void halfClosed() {}

  @Override
  public void ready() {
    if (unsent != null && client.isReady()) {
      var response = unsent;
      unsent = null;
      client.send(response);
    }
  }

  @Override
  public void gone() {
    over = true;
    stopWatching();
  }

  private void readFirst() {
    if (reading) {
      return;
    }
    reading = true;
    var _ =
        context
            .kv()
            .range(LockRecipe.first(name), caller)
            .whenCompleteAsync(this::handle, caller.thread());
  }

  private void handle(@Nullable RangeResponse first, @Nullable Throwable failure) {
    reading = false;
    stopWatching();
    if (over) {
      return;
    }
    if (first == null) {
      over = true;
      client.fail(LockQueue.asUnknown(failure == null ? new IllegalStateException() : failure));
      return;
    }
    header = first.getHeader();
    var create = WatchCreateRequest.newBuilder().setStartRevision(header.getRevision() + 1);
    if (first.getKvsCount() == 0) {
      var prefix = LockRecipe.prefixOf(name);
      create
          .setKey(prefix)
          .setRangeEnd(KeyRange.endOfPrefix(prefix))
          .addFilters(WatchCreateRequest.FilterType.NODELETE);
    } else {
      send(first.getKvs(0), header.getRevision());
      create.setKey(first.getKvs(0).getKey());
    }
    isQueueEmpty = first.getKvsCount() == 0;
    watch = new LocalWatch(context.watches(), this, caller);
    watch.start(create.build());
  }

  @Override
  public void changed(List<Event> events) {
    if (reading) {
      return;
    }
    for (Event event : events) {
      if (isQueueEmpty || event.getType() == Event.EventType.DELETE) {
        readFirst();
        return;
      }
      send(event.getKv(), event.getKv().getModRevision());
    }
  }

  @Override
  public void ended() {
    readFirst();
  }

  private void send(KeyValue leader, long revision) {
    unsent =
        LeaderResponse.newBuilder()
            .setHeader(header.toBuilder().setRevision(revision))
            .setKv(leader)
            .build();
    ready();
  }

  private void stopWatching() {
    if (watch != null) {
      watch.close();
      watch = null;
    }
  }
}
