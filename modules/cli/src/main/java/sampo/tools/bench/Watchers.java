package sampo.tools.bench;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchRequest;
import sampo.etcd.etcdserverpb.WatchResponse;

/// Some watchers of one key on one stream.
final class Watchers extends ClientCall.Listener<TimedWatchResponse> {

  private static final int WINDOW_MESSAGES = 1_000;

  private final WatchRequest request;
  private final int count;
  private final FanOutWatchers allWatchers;
  private final Tally tally;
  private @Nullable ClientCall<WatchRequest, TimedWatchResponse> call;
  private int created;
  private int received;

  Watchers(ByteString key, int count, FanOutWatchers allWatchers, Tally tally) {
    this.request =
        WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(key))
            .build();
    this.count = count;
    this.allWatchers = allWatchers;
    this.tally = tally;
  }

  /// Opens the stream. Each watcher is created after the response to the previous one.
  void start(Channel channel) {
    ClientCall<WatchRequest, TimedWatchResponse> opened =
        channel.newCall(TimedWatchResponse.METHOD, CallOptions.DEFAULT);
    call = opened;
    opened.start(this, new Metadata());
    opened.request(WINDOW_MESSAGES);
    opened.sendMessage(request);
  }

  void cancel() {
    if (call != null) {
      call.cancel("the run is over", null);
    }
  }

  @Override
  public void onMessage(TimedWatchResponse timed) {
    long now = System.nanoTime();
    requestMore();
    if (timed.response().getCreated()) {
      created(timed.response());
      return;
    }
    if (timed.response().getCanceled()) {
      refused(timed.response());
      return;
    }
    if (allWatchers.isCounting()) {
      for (long sent : timed.sentNanos()) {
        tally.add(now - sent, Status.OK);
      }
    }
    allWatchers.addReceived(timed.sentNanos().length);
  }

  /// Requests half a window of responses at a time, because each call has a cost.
  private void requestMore() {
    if (++received == WINDOW_MESSAGES / 2 && call != null) {
      call.request(received);
      received = 0;
    }
  }

  private void refused(WatchResponse response) {
    tally.add(0, Status.FAILED_PRECONDITION.withDescription(response.getCancelReason()));
    allWatchers.giveUp();
  }

  private void created(WatchResponse response) {
    if (response.getCanceled()) {
      refused(response);
      return;
    }
    allWatchers.addCreated();
    created++;
    if (created < count && call != null) {
      call.sendMessage(request);
    }
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    if (status.getCode() != Status.Code.CANCELLED) {
      tally.add(0, status);
      allWatchers.giveUp();
    }
  }
}
