package sampo.tools.copy;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import sampo.tools.client.Dial;

/// The messages between an import and one cluster. A test can act between any two of them.
final class Traffic implements ClientInterceptor {

  /// Runs before a request is sent.
  volatile Consumer<Object> onRequest = _ -> {};

  /// Receives each response, and the status of each call.
  volatile Consumer<Object> onResponse = _ -> {};

  /// Chooses responses that are lost, with the rest of their call.
  volatile Predicate<Object> loses = _ -> false;

  Duration timeout = Duration.ofSeconds(30);

  ClusterEndpoints to(String... members) {
    return new ClusterEndpoints(
        List.of(members), new Dial(null, null, "--", List.of(this)), timeout);
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      @Override
      public void sendMessage(Q request) {
        onRequest.accept(request);
        super.sendMessage(request);
      }

      @Override
      public void start(Listener<R> listener, Metadata headers) {
        super.start(new Responses<>(listener, this), headers);
      }
    };
  }

  private final class Responses<R> extends SimpleForwardingClientCallListener<R> {
    private final ClientCall<?, R> call;
    private boolean isLost;

    Responses(ClientCall.Listener<R> listener, ClientCall<?, R> call) {
      super(listener);
      this.call = call;
    }

    @Override
    public void onMessage(R response) {
      onResponse.accept(response);
      if (!isLost && loses.test(response)) {
        isLost = true;
        call.cancel("lost", null);
      }
      if (!isLost) {
        super.onMessage(response);
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      onResponse.accept(status);
      super.onClose(isLost ? Status.UNAVAILABLE : status, trailers);
    }
  }
}
