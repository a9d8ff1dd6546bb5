package sampo.service;

import java.util.concurrent.CompletableFuture;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.service.request.Caller;
import sampo.service.request.Headers;
import sampo.service.request.MemberContext;
import sampo.state.watch.Hub;
import sampo.state.watch.ResponseSink;
import sampo.state.watch.WatchStream;

/// One request for the next events of a watcher, for transports without streams:
///
/// 1. The request opens a [WatchStream] with one watcher.
/// 2. It completes with the first response that has events, or with an error that cancels the
///    watcher.
/// 3. If there is neither within the time that the client waits, it completes without events, and
///    with the revision up to which there are none.
///
/// Then the stream is closed, so the member holds nothing for a client that does not ask again. A
/// member without a leader refuses the request, because it may miss events for a long time.
///
/// Everything runs on the thread of the caller.
final class EventPoll implements ResponseSink {

  private final MemberContext member;
  private final Headers headers;
  private final WatchStream stream;
  private final CompletableFuture<WatchResponse> answer = new CompletableFuture<>();
  private boolean started;

  EventPoll(MemberContext member, Headers headers, Hub hub, Caller caller) {
    this.member = member;
    this.headers = headers;
    var rights = new ReadRights(member.permissions(), caller);
    this.stream =
        new WatchStream(
            hub, this, headers::at, rights, caller.thread(), "", caller.flow(member.permissions()));
    // The stream must not be closed while it sends.
    var _ = answer.whenComplete((_, _) -> caller.thread().execute(stream::close));
  }

  CompletableFuture<WatchResponse> answer() {
    return answer;
  }

  void start(WatchCreateRequest request) {
    if (isOpen()) {
      started = true;
      stream.request(WatchRequest.newBuilder().setCreateRequest(request).build());
    }
  }

  /// Completes the request without events, because the client has waited long enough.
  void end() {
    if (!started) {
      fail(EtcdError.TIMEOUT.exception());
    } else if (isOpen()) {
      stream.run();
      answer.complete(
          WatchResponse.newBuilder().setHeader(headers.at(stream.completeUpTo())).build());
    }
  }

  /// Whether the request still waits for events. Fails it if this member reaches no leader.
  private boolean isOpen() {
    if (!member.reachesLeader()) {
      fail(EtcdError.NO_LEADER.exception());
    }
    return !answer.isDone();
  }

  @Override
  public boolean isReady() {
    return !answer.isDone();
  }

  @Override
  public void send(WatchResponse response) {
    if (response.getCompactRevision() != 0 || response.getEventsCount() > 0) {
      answer.complete(response);
    } else if (response.getCanceled()) {
      fail(reason(response.getCancelReason()));
    }
  }

  private static RuntimeException reason(String text) {
    return EtcdError.ofText(EtcdError.textOfCancelReason(text))
        .<RuntimeException>map(EtcdError::exception)
        .orElseGet(() -> new IllegalArgumentException(text));
  }

  @Override
  public void fail(RuntimeException why) {
    answer.completeExceptionally(why);
  }
}
