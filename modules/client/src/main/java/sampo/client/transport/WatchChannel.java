package sampo.client.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A connection with watches, and the number of them that it can carry. Thread-safe.
///
/// gRPC does not tell the limit of streams. But if a stream has not begun on an established
/// connection after a while, those that have begun fill it. On a stalled machine that may be wrong,
/// which costs one more connection.
final class WatchChannel {

  private static final Duration BEGINS_WITHIN = Duration.ofMillis(200);

  private final ManagedChannel channel;

  /// The lock of this object guards these two.
  private final Set<Stream> streams = new HashSet<>();

  private int limit;

  WatchChannel(ManagedChannel channel, int limit) {
    this.channel = channel;
    this.limit = limit;
  }

  synchronized boolean hasRoom() {
    return streams.size() < limit;
  }

  synchronized Stream reserve() {
    var stream = new Stream();
    streams.add(stream);
    return stream;
  }

  private synchronized void free(Stream stream) {
    streams.remove(stream);
  }

  private synchronized boolean waits(Stream stream) {
    return streams.contains(stream) && !stream.hasBegun();
  }

  /// Lowers the limit for a stream that still waits.
  ///
  /// @return false if no other stream has begun, so that they cannot be the reason
  private synchronized boolean noteFull() {
    if (streams.size() <= limit) {
      int begun = (int) streams.stream().filter(Stream::hasBegun).count();
      if (begun == 0) {
        return false;
      }
      limit = begun;
    }
    return true;
  }

  /// The room for one call, which is free again when that has ended.
  final class Stream extends Channel {

    private volatile @Nullable ClientCall<?, ?> call;
    private volatile boolean hasResponse;

    private boolean hasBegun() {
      var own = call;
      return hasResponse || (own != null && own.isReady());
    }

    /// Runs a step if the connection turns out to have no room for the call.
    void ifRefused(GrpcWatch.Member timers, Runnable step) {
      timers.after(
          BEGINS_WITHIN,
          () -> {
            if (!waits(this)) {
              return;
            }
            if (channel.getState(false) == ConnectivityState.READY && noteFull()) {
              step.run();
            } else {
              ifRefused(timers, step);
            }
          });
    }

    @Override
    public String authority() {
      return channel.authority();
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
      return new SimpleForwardingClientCall<>(channel.newCall(method, options)) {
        @Override
        public void start(Listener<R> listener, Metadata headers) {
          super.start(new Responses<>(listener), headers);
          call = delegate();
        }
      };
    }

    private final class Responses<R> extends SimpleForwardingClientCallListener<R> {
      Responses(ClientCall.Listener<R> listener) {
        super(listener);
      }

      @Override
      public void onHeaders(Metadata headers) {
        hasResponse = true;
        super.onHeaders(headers);
      }

      @Override
      public void onClose(Status status, Metadata trailers) {
        free(Stream.this);
        super.onClose(status, trailers);
      }
    }
  }
}
