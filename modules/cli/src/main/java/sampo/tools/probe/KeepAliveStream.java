package sampo.tools.probe;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.etcd.etcdserverpb.LeaseKeepAliveRequest;
import sampo.etcd.etcdserverpb.LeaseKeepAliveResponse;

/// A keep-alive stream to one member, with one renewal at a time.
final class KeepAliveStream
    implements ClientResponseObserver<LeaseKeepAliveRequest, LeaseKeepAliveResponse> {

  /// A correct member sends one response for each request. A larger queue is not needed.
  private static final int MAX_RESPONSES = 4;

  private final BlockingQueue<Optional<LeaseKeepAliveResponse>> responses =
      new ArrayBlockingQueue<>(MAX_RESPONSES);
  private @Nullable ClientCallStreamObserver<LeaseKeepAliveRequest> requests;
  private volatile @Nullable Status end;

  private KeepAliveStream() {}

  static KeepAliveStream open(Channel channel) {
    KeepAliveStream stream = new KeepAliveStream();
    var _ = LeaseGrpc.newStub(channel).leaseKeepAlive(stream);
    return stream;
  }

  @Override
  public void beforeStart(ClientCallStreamObserver<LeaseKeepAliveRequest> requestStream) {
    requests = requestStream;
  }

  /// Sends a renewal and waits for the response. If there is none, the stream cannot be used any
  /// more.
  Optional<LeaseKeepAliveResponse> renew(long id, Duration timeout) throws InterruptedException {
    if (requests != null) {
      requests.onNext(LeaseKeepAliveRequest.newBuilder().setID(id).build());
    }
    Optional<LeaseKeepAliveResponse> response =
        responses.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
    return response == null ? Optional.empty() : response;
  }

  /// Returns the status with which the stream was closed; empty while it is open.
  Optional<Status> end() {
    return Optional.ofNullable(end);
  }

  void close() {
    if (requests != null) {
      requests.cancel("the client goes away", null);
    }
  }

  @Override
  public void onNext(LeaseKeepAliveResponse response) {
    responses.add(Optional.of(response));
  }

  @Override
  public void onError(Throwable failure) {
    end = Status.fromThrowable(failure);
    var _ = responses.offer(Optional.empty());
  }

  @Override
  public void onCompleted() {
    end = Status.OK;
    var _ = responses.offer(Optional.empty());
  }
}
