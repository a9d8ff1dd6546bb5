package sampo.service.locks;

import java.util.List;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.etcd.mvccpb.Event;
import sampo.service.Watches;
import sampo.service.request.Caller;
import sampo.service.request.RequestListener;
import sampo.service.request.ResponseStream;

/// A watch within the member, for a service that handles a request. It has the permissions of the
/// caller of that request, and runs on its thread.
final class LocalWatch implements ResponseStream<WatchResponse> {

  /// Receives events. May close the watch from within these methods.
  interface Listener {

    /// Called with events in the order of their revisions.
    void changed(List<Event> events);

    /// Called when the watch has ended because of a compaction or a failure. The listener must read
    /// the keys again to find later changes.
    void ended();
  }

  private final Listener listener;
  private final RequestListener<WatchRequest> requests;
  private boolean over;

  LocalWatch(Watches watches, Listener listener, Caller caller) {
    this.listener = listener;
    this.requests = watches.open(this, caller);
  }

  /// Begins to watch. The listener may be called before this method returns, and may replace the
  /// watch then. So the owner stores the watch first.
  void start(WatchCreateRequest request) {
    requests.next(WatchRequest.newBuilder().setCreateRequest(request).build());
  }

  @Override
  public boolean isReady() {
    return true;
  }

  @Override
  public void send(WatchResponse response) {
    if (over) {
      return;
    }
    if (response.getCanceled()) {
      over();
    } else if (response.getEventsCount() > 0) {
      listener.changed(response.getEventsList());
    }
  }

  /// Only one request is sent, and it has already been sent.
  @Override
  public void pull() {}

  @Override
  public void end() {
    over();
  }

  @Override
  public void fail(Throwable why) {
    over();
  }

  private void over() {
    if (!over) {
      over = true;
      listener.ended();
    }
  }

  /// Stops the watch. The listener is not called any more.
  void close() {
    over = true;
    requests.gone();
  }
}
