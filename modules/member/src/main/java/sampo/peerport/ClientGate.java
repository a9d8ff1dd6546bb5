package sampo.peerport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;

/// Ends a connection that begins with the handshake of an application for which [RemotingClients]
/// has no place, before remoting takes memory for it. It leaves the pipeline of any other
/// connection.
final class ClientGate extends ByteToMessageDecoder {

  private static final int FRAME_START = FrameCheck.PREAMBLE_BYTES + Integer.BYTES;

  /// A handshake has two addresses.
  private static final int MAX_HANDSHAKE_BYTES = 2048;

  private final RemotingClients clients;
  private final InboundCheck connection;

  ClientGate(RemotingClients clients, InboundCheck connection) {
    this.clients = clients;
    this.connection = connection;
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    if (!clients.isFull()) {
      context.pipeline().remove(this);
    } else if (in.readableBytes() >= FRAME_START) {
      int length = in.getIntLE(in.readerIndex() + FrameCheck.PREAMBLE_BYTES);
      if (length < 0 || length > MAX_HANDSHAKE_BYTES) {
        context.pipeline().remove(this);
      } else if (in.readableBytes() >= FRAME_START + length) {
        decide(context, in, length);
      }
    }
  }

  private void decide(ChannelHandlerContext context, ByteBuf in, int length) {
    var sender = FrameCheck.senderOfHandshake(in.nioBuffer(in.readerIndex() + FRAME_START, length));
    if (sender.filter(clients::isNew).isPresent()) {
      in.skipBytes(in.readableBytes());
      connection.refuse(clients.rejection());
    } else {
      context.pipeline().remove(this);
    }
  }
}
