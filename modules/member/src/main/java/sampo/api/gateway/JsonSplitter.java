package sampo.api.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.json.JsonObjectDecoder;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// Finds the JSON objects in a stream of bytes that arrives in parts of any size. Objects are
/// separated one piece at a time, because a part of some megabytes may contain a million of them.
final class JsonSplitter implements AutoCloseable {

  private static final int PIECE_BYTES = 4 << 10;

  private static final class ObjectDecoder extends JsonObjectDecoder {

    ObjectDecoder(int maxObjectBytes) {
      super(maxObjectBytes);
    }

    int left() {
      return actualReadableBytes();
    }
  }

  private final ObjectDecoder splitter;
  private final EmbeddedChannel channel;
  private final ArrayDeque<ByteBuf> parts = new ArrayDeque<>();

  /// @param maxObjectBytes size limit of an object
  JsonSplitter(int maxObjectBytes) {
    splitter = new ObjectDecoder(maxObjectBytes);
    channel = new EmbeddedChannel(splitter);
  }

  /// Adds the next part of the stream.
  void add(byte[] part) {
    parts.add(Unpooled.wrappedBuffer(part));
  }

  /// Removes and returns the next object; null if it is not complete.
  ///
  /// @throws io.netty.handler.codec.DecoderException if the bytes are not JSON objects, or an
  ///   object is too large
  byte @Nullable [] next() {
    ByteBuf next = channel.readInbound();
    while (next == null && !parts.isEmpty()) {
      splitPiece(parts.element());
      next = channel.readInbound();
    }
    if (next == null) {
      return null;
    }
    byte[] object = ByteBufUtil.getBytes(next);
    next.release();
    return object;
  }

  private void splitPiece(ByteBuf part) {
    // The decoder releases the bytes that it is given.
    var piece = part.readBytes(Math.min(part.readableBytes(), PIECE_BYTES));
    if (!part.isReadable()) {
      parts.remove();
    }
    channel.writeInbound(piece);
  }

  /// Whether all bytes have been searched, and all objects returned.
  boolean isDone() {
    return parts.isEmpty() && channel.inboundMessages().isEmpty();
  }

  /// The bytes that have arrived and are not returned yet.
  long size() {
    long bytes = splitter.left();
    for (var part : parts) {
      bytes += part.readableBytes();
    }
    return bytes;
  }

  /// Whether an object is incomplete.
  boolean hasIncompleteObject() {
    return splitter.left() > 0;
  }

  @Override
  public void close() {
    parts.clear();
    channel.finishAndReleaseAll();
  }
}
