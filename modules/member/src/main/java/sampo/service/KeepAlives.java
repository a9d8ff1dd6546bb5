package sampo.service;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import sampo.etcd.etcdserverpb.LeaseKeepAliveRequest;
import sampo.etcd.etcdserverpb.LeaseKeepAliveResponse;
import sampo.service.request.RequestListener;
import sampo.service.request.ResponseStream;
import sampo.util.threads.Failures;

/// One stream of LeaseKeepAlive. Several renewals may be in flight, but the responses are sent in
/// the order of the requests.
///
/// Flow control: the next request is read only while the connection accepts responses and fewer
/// than `maxWaiting` renewals are in flight.
final class KeepAlives implements RequestListener<LeaseKeepAliveRequest> {

  private final ResponseStream<LeaseKeepAliveResponse> client;
  private final Executor thread;
  private final Function<LeaseKeepAliveRequest, CompletableFuture<LeaseKeepAliveResponse>> renew;
  private final int maxWaiting;
  private final Deque<CompletableFuture<LeaseKeepAliveResponse>> waiting = new ArrayDeque<>();

  /// Whether the next request has been pulled but has not arrived yet.
  private boolean pulling = true;

  /// The oldest renewal in flight at the last [#gainsFromReopening].
  private @Nullable Object oldest;

  private boolean halfClosed;
  private boolean ended;

  /// @param thread the thread of the connection
  KeepAlives(
      ResponseStream<LeaseKeepAliveResponse> client,
      Executor thread,
      Function<LeaseKeepAliveRequest, CompletableFuture<LeaseKeepAliveResponse>> renew,
      int maxWaiting) {
    this.client = client;
    this.thread = thread;
    this.renew = renew;
    this.maxWaiting = maxWaiting;
  }

  @Override
  public void next(LeaseKeepAliveRequest request) {
    pulling = false;
    var answer = renew.apply(request);
    waiting.add(answer);
    var _ = answer.whenComplete((_, _) -> thread.execute(this::proceed));
    proceed();
  }

  @Override
  public void halfClosed() {
    halfClosed = true;
    proceed();
  }

  @Override
  public void ready() {
    proceed();
  }

  @Override
  public void gone() {
    ended = true;
    waiting.forEach(answer -> answer.cancel(false));
    waiting.clear();
  }

  /// Renewals that succeed go on: a new stream may need a login, which this member cannot serve.
  @Override
  public boolean gainsFromReopening() {
    Object before = oldest;
    oldest = waiting.peek();
    return before != null && before.equals(oldest);
  }

  private void proceed() {
    while (!ended && !waiting.isEmpty() && waiting.peek().isDone()) {
      send(waiting.remove());
    }
    if (ended) {
      return;
    }
    if (halfClosed) {
      endIfAllAnswered();
    } else if (!pulling && waiting.size() < maxWaiting && client.isReady()) {
      pulling = true;
      client.pull();
    }
  }

  private void endIfAllAnswered() {
    if (waiting.isEmpty()) {
      ended = true;
      client.end();
    }
  }

  private void send(CompletableFuture<LeaseKeepAliveResponse> answer) {
    if (answer.isCompletedExceptionally()) {
      client.fail(Failures.cause(answer.exceptionNow()));
      gone();
    } else {
      client.send(answer.resultNow());
    }
  }
}
