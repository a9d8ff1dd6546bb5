package sampo.tools.client;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.netty.channel.ChannelOption;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// One channel to each member, which is opened at its first use. A call goes to the member that the
/// caller names, and is not retried, so its outcome is that member's own. Thread-safe.
public final class Channels implements AutoCloseable {
  private final Function<String, NettyChannelBuilder> dial;
  private final Duration dialTimeout;
  private final Map<String, ManagedChannel> opened = new ConcurrentHashMap<>();

  /// @param dial starts to build the channel to an endpoint, as [Dial] does
  /// @param dialTimeout time for opening a connection
  public Channels(Function<String, NettyChannelBuilder> dial, Duration dialTimeout) {
    this.dial = dial;
    this.dialTimeout = dialTimeout;
  }

  /// Builds a channel without gRPC's own retries, and without its limit of the size of responses.
  public static ManagedChannel open(NettyChannelBuilder dialed) {
    return dialed.disableRetry().maxInboundMessageSize(Integer.MAX_VALUE).build();
  }

  public ManagedChannel to(String endpoint) {
    return opened.computeIfAbsent(
        endpoint,
        _ ->
            open(
                dial.apply(endpoint)
                    .withOption(
                        ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) dialTimeout.toMillis())));
  }

  /// Makes a channel whose connection has failed connect at once, without the backoff of gRPC.
  public void redial(String endpoint) {
    to(endpoint).resetConnectBackoff();
  }

  /// Sends one request, and waits for its response.
  ///
  /// @throws io.grpc.StatusRuntimeException if the request has failed
  public <Q, A> A call(
      String endpoint,
      MethodDescriptor<Q, A> method,
      Q request,
      CallOptions options,
      Duration timeout) {
    var timed = options.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS);
    return ClientCalls.blockingUnaryCall(to(endpoint), method, timed, request);
  }

  @Override
  public void close() {
    opened.values().forEach(ManagedChannel::shutdownNow);
  }
}
