package actors.runtime;

import io.netty.channel.ChannelOption;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.time.Duration;

/// The kind of sockets that an [EventLoopDispatcher] serves.
public enum Sockets {
  /// Netty's native sockets, on Linux.
  EPOLL,
  /// The sockets of the JDK. They leave a silent connection to the operating system.
  NIO;

  /// The best kind on this machine.
  static Sockets available() {
    return Epoll.isAvailable() ? EPOLL : NIO;
  }

  IoHandlerFactory handler() {
    return switch (this) {
      case EPOLL -> EpollIoHandler.newFactory();
      case NIO -> NioIoHandler.newFactory();
    };
  }

  public ServerSocketChannel server() {
    return switch (this) {
      case EPOLL -> new EpollServerSocketChannel();
      case NIO -> new NioServerSocketChannel();
    };
  }

  /// A socket that fails if the other machine acknowledges nothing for a time, whether it has data
  /// to send or is idle. A slow link is no reason, because it still acknowledges packets. Only the
  /// kernel can tell a dead connection from a slow one with a long queue, and it needs nothing from
  /// the peer's release.
  public SocketChannel client(Duration silenceTimeout) {
    return switch (this) {
      case EPOLL -> failingAfter(silenceTimeout);
      case NIO -> new NioSocketChannel();
    };
  }

  private static SocketChannel failingAfter(Duration silence) {
    var channel = new EpollSocketChannel();
    int probeSeconds = Math.clamp(silence.toSeconds() / 3, 1, 3600);
    int millis = Math.clamp(silence.toMillis(), 0, Integer.MAX_VALUE);
    channel.config().setOption(EpollChannelOption.TCP_USER_TIMEOUT, millis);
    channel.config().setOption(ChannelOption.SO_KEEPALIVE, millis > 0);
    channel.config().setOption(EpollChannelOption.TCP_KEEPIDLE, probeSeconds);
    channel.config().setOption(EpollChannelOption.TCP_KEEPINTVL, probeSeconds);
    return channel;
  }
}
