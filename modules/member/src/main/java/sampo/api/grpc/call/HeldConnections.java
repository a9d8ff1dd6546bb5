package sampo.api.grpc.call;

import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import sampo.raft.impairment.WithdrawalStatus;
import sampo.util.time.Time;

/// The connections by which grpc-java at once replaces those that got GOAWAY: one for each. The
/// member holds its first frames back while it is withdrawn, because a client skips only an
/// endpoint whose connection is not ready. Thread-safe.
final class HeldConnections {

  private static final Duration RECONNECTS_WITHIN = Duration.ofSeconds(1);
  private static final Duration INTERVAL = Duration.ofMillis(100);

  /// The client must then show again that it has other endpoints. jetcd would ping after 30 s.
  private static final Duration LONGEST = Duration.ofSeconds(30);

  private record Expected(String host, long nanos) {}

  private final Time time;
  private final WithdrawalStatus withdrawal;
  private final Queue<Expected> expected = new ConcurrentLinkedQueue<>();

  HeldConnections(Time time, WithdrawalStatus withdrawal) {
    this.time = time;
    this.withdrawal = withdrawal;
  }

  /// Notes a connection that gets GOAWAY.
  void expect(Channel closing) {
    var one = new Expected(host(closing), time.nanoTime());
    expected.add(one);
    var _ = time.schedule(RECONNECTS_WITHIN, Runnable::run, () -> expected.remove(one));
  }

  /// Notes a new connection, before the server has sent a frame.
  void connected(GrpcHttp2ConnectionHandler handler, Channel channel) {
    if (expected.stream().anyMatch(one -> one.host.equals(host(channel)))) {
      channel.pipeline().addFirst(new HeldOutput(handler));
    }
  }

  /// The address of the client without its port; empty for a Unix socket.
  private static String host(Channel channel) {
    return channel.remoteAddress() instanceof InetSocketAddress address
        ? address.getHostString()
        : "";
  }

  private final class HeldOutput extends ChannelDuplexHandler {

    private final GrpcHttp2ConnectionHandler handler;
    private final long began = time.nanoTime();
    private boolean isExpected;

    HeldOutput(GrpcHttp2ConnectionHandler handler) {
      this.handler = handler;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      check(context);
    }

    /// grpc-java allows the server no streams in its first frame, unlike Go, Rust and curl.
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
      context.fireChannelReadComplete();
      if (!isExpected && handler.decoder().prefaceReceived()) {
        String host = host(context.channel());
        isExpected =
            handler.connection().local().maxActiveStreams() == 0
                && List.copyOf(expected).stream()
                    .anyMatch(one -> one.host.equals(host) && expected.remove(one));
        if (!isExpected) {
          release(context);
        }
      }
    }

    private void check(ChannelHandlerContext context) {
      long limit = (isExpected ? LONGEST : RECONNECTS_WITHIN).toNanos();
      if (withdrawal.isWithdrawn() && time.nanoTime() - began < limit && !context.isRemoved()) {
        var _ = time.schedule(INTERVAL, context.executor(), () -> check(context));
      } else {
        release(context);
      }
    }

    private void release(ChannelHandlerContext context) {
      if (!context.isRemoved()) {
        context.flush();
        context.pipeline().remove(this);
      }
    }

    @Override
    public void flush(ChannelHandlerContext context) {}
  }
}
