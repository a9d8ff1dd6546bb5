package sampo.tools.probe;

import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.MetadataUtils;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchGrpc;
import sampo.etcd.etcdserverpb.WatchRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.tools.client.Login;

/// A watch stream in the name of one user. The caller creates one watcher after another and waits
/// for each response.
final class UserWatchStream
    implements ClientResponseObserver<WatchRequest, WatchResponse>, AutoCloseable {

  private final BlockingQueue<Optional<WatchResponse>> responses = new LinkedBlockingQueue<>();
  private final Consumer<WatchResponse> others;
  private @Nullable ClientCallStreamObserver<WatchRequest> requests;

  private UserWatchStream(Consumer<WatchResponse> others) {
    this.others = others;
  }

  /// Authenticates and opens a stream.
  ///
  /// @param user the name of the user, which is also the password
  /// @param others receives the responses that create no watcher, on the thread of the connection
  /// @throws StatusRuntimeException if the login fails
  static UserWatchStream open(Channel channel, String user, Consumer<WatchResponse> others) {
    var headers = new Metadata();
    headers.put(Login.TOKEN, Objects.requireNonNull(new Login(user, user).token(channel)));
    UserWatchStream stream = new UserWatchStream(others);
    var _ =
        WatchGrpc.newStub(channel)
            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
            .watch(stream);
    return stream;
  }

  @Override
  public void beforeStart(ClientCallStreamObserver<WatchRequest> requestStream) {
    requests = requestStream;
  }

  /// @return empty if the stream cannot be used any more
  Optional<WatchResponse> create(WatchCreateRequest request, Duration timeout)
      throws InterruptedException {
    if (requests != null) {
      requests.onNext(WatchRequest.newBuilder().setCreateRequest(request).build());
    }
    Optional<WatchResponse> response = responses.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
    return response == null ? Optional.empty() : response;
  }

  @Override
  public void onNext(WatchResponse response) {
    if (response.getCreated()) {
      responses.add(Optional.of(response));
    } else {
      others.accept(response);
    }
  }

  @Override
  public void onError(Throwable failure) {
    responses.add(Optional.empty());
  }

  @Override
  public void onCompleted() {
    responses.add(Optional.empty());
  }

  @Override
  public void close() {
    if (requests != null) {
      requests.cancel("the client goes away", null);
    }
  }
}
