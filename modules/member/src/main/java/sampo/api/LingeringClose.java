package sampo.api;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import java.time.Duration;

/// Closes a connection after its last response, as nginx' `lingering_close` does: it first closes
/// only the sending side and reads on for half a second. If the server closed with unread bytes,
/// TCP would reset the connection and the client might lose the response.
public final class LingeringClose implements ChannelFutureListener {

  /// The time for which the server reads on.
  public static final Duration LINGER = Duration.ofMillis(500);

  @Override
  public void operationComplete(ChannelFuture sent) {
    var channel = sent.channel();
    if (!sent.isSuccess()) {
      channel.close();
      return;
    }
    closeOutput(channel);
    channel.config().setAutoRead(true);
    var _ = ConnectionTime.of(channel).schedule(LINGER, channel.eventLoop(), channel::close);
  }

  /// Closes the sending side of a connection, or the whole connection if it has no sides.
  public static void closeOutput(Channel channel) {
    var ssl = channel.pipeline().get(SslHandler.class);
    if (!(channel instanceof DuplexChannel duplex)) {
      channel.close();
    } else if (ssl == null) {
      duplex.shutdownOutput();
    } else {
      ssl.closeOutbound();
    }
  }
}
