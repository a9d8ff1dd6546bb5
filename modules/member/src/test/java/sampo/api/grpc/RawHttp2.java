package sampo.api.grpc;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// An HTTP/2 connection without a library, which sends any frames and reads all answers.
public final class RawHttp2 implements AutoCloseable {

  /// The end of a connection, as the server explains it.
  ///
  /// @param error the error code of HTTP/2; -1 if the connection was closed without one
  public record End(int error, String reason) {}

  public static final int ENHANCE_YOUR_CALM = 11;

  public static final int DATA = 0;
  public static final int HEADERS = 1;
  static final int PRIORITY = 2;
  static final int RST_STREAM = 3;
  public static final int SETTINGS = 4;
  static final int PING = 6;
  static final int GO_AWAY = 7;
  static final int WINDOW_UPDATE = 8;
  static final int CONTINUATION = 9;

  static final int END_STREAM = 1;
  static final int END_HEADERS = 4;

  private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
  private static final int BUFFER = 1 << 16;

  private final Socket socket;
  private final OutputStream out;
  private final CompletableFuture<End> end = new CompletableFuture<>();

  /// Connects to a port of this machine without TLS.
  public RawHttp2(int port) throws IOException {
    socket = new Socket(InetAddress.getLoopbackAddress(), port);
    out = new BufferedOutputStream(socket.getOutputStream(), BUFFER);
    out.write(PREFACE.getBytes(StandardCharsets.US_ASCII));
    send(SETTINGS, 0, 0);
    Thread.ofVirtual().start(this::readAll);
  }

  /// Sends a frame, which may stay in a buffer until [#flush].
  void send(int type, int flags, int stream, byte... payload) throws IOException {
    out.write(
        ByteBuffer.allocate(9)
            .putInt(payload.length << 8 | type)
            .put((byte) flags)
            .putInt(stream)
            .array());
    out.write(payload);
  }

  void flush() throws IOException {
    out.flush();
  }

  /// The encoded headers of a gRPC call.
  ///
  /// @param method such as `etcdserverpb.KV/Put`
  static byte[] call(String method) throws Exception {
    var headers =
        new DefaultHttp2Headers()
            .method("POST")
            .scheme("http")
            .path("/" + method)
            .authority("x")
            .add("te", "trailers")
            .add("content-type", "application/grpc");
    var block = Unpooled.buffer();
    new DefaultHttp2HeadersEncoder().encodeHeaders(1, headers, block);
    var bytes = new byte[block.readableBytes()];
    block.readBytes(bytes);
    return bytes;
  }

  /// Reads up to the next frame of a type, and returns its payload.
  static byte[] skipTo(int frame, DataInputStream in) throws IOException {
    while (true) {
      int length = in.readUnsignedShort() << 8 | in.readUnsignedByte();
      int type = in.readUnsignedByte();
      in.skipNBytes(5);
      byte[] payload = in.readNBytes(length);
      if (type == frame) {
        return payload;
      }
    }
  }

  /// Whether the server has ended the connection.
  public boolean hasEnded() {
    return end.isDone();
  }

  /// Waits until the server ends the connection.
  public End awaitEnd() {
    return end.orTimeout(30, TimeUnit.SECONDS).join();
  }

  private void readAll() {
    try (var in = new DataInputStream(socket.getInputStream())) {
      while (true) {
        int length = in.readUnsignedShort() << 8 | in.readUnsignedByte();
        int type = in.readUnsignedByte();
        in.skipNBytes(5);
        byte[] payload = in.readNBytes(length);
        if (type == GO_AWAY) {
          var reason = new String(payload, 8, length - 8, StandardCharsets.UTF_8);
          end.complete(new End(ByteBuffer.wrap(payload).getInt(4), reason));
        }
      }
    } catch (IOException closed) {
      end.complete(new End(-1, String.valueOf(closed.getMessage())));
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
