package sampo.tools.bench;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import sampo.tools.client.Channels;

/// The connections of a load, distributed over its endpoints in turn, with a [Tally] for each.
/// Listeners run on the event loop of their connection.
final class Connections {

  private static final int FLOW_CONTROL_WINDOW_BYTES = 8 << 20;

  private final EventLoopGroup loops;
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final Pauses pauses = new Pauses();
  private final List<Tally> tallies = new ArrayList<>();

  Connections(Load load) {
    boolean epoll = Epoll.isAvailable();
    IoHandlerFactory io = epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
    loops = new MultiThreadIoEventLoopGroup(load.threads(), io);
    for (int i = 0; i < load.connections(); i++) {
      String endpoint = load.endpoints().get(i % load.endpoints().size());
      channels.add(
          channel(
              load.dial().apply(endpoint),
              epoll ? EpollSocketChannel.class : NioSocketChannel.class));
      tallies.add(new Tally(pauses));
    }
  }

  private ManagedChannel channel(NettyChannelBuilder dialed, Class<? extends Channel> type) {
    return Channels.open(
        dialed
            .directExecutor()
            .eventLoopGroup(loops)
            .channelType(type)
            .flowControlWindow(FLOW_CONTROL_WINDOW_BYTES));
  }

  io.grpc.Channel channel(int connection) {
    return channels.get(connection);
  }

  Tally tally(int connection) {
    return tallies.get(connection);
  }

  ScheduledExecutorService loops() {
    return loops;
  }

  /// Returns the latencies of all connections, in microseconds.
  Histogram latencyMicros() {
    Histogram latencyMicros = new Histogram(Tally.LONGEST_MICROS, Tally.SIGNIFICANT_DIGITS);
    tallies.forEach(tally -> tally.addLatenciesTo(latencyMicros));
    return latencyMicros;
  }

  /// Returns the longest time without a successful response, in microseconds.
  double longestPauseMicros() {
    return pauses.longestMicros();
  }

  /// Returns the number of failures by status and description.
  Map<String, Long> failures() {
    Map<String, Long> failures = new TreeMap<>();
    tallies.forEach(tally -> tally.addFailuresTo(failures));
    return failures;
  }

  /// Ends all calls and waits for the event loops to stop.
  void close() throws InterruptedException {
    channels.forEach(ManagedChannel::shutdownNow);
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).await();
  }
}
