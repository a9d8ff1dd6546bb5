package sampo.remoting;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// The request by which a client finds out whether a silent port is a client port. At a peer port
/// it is no fault, and the member ends the connection without a warning.
public final class PortProbe {

  private static final String REQUEST =
      "GET /version HTTP/1.1\r\nHost: sampo\r\nConnection: close\r\n\r\n";

  private PortProbe() {}

  public static byte[] bytes() {
    return REQUEST.getBytes(StandardCharsets.US_ASCII);
  }

  /// Whether the remaining bytes are exactly the request.
  public static boolean isIn(ByteBuffer bytes) {
    return bytes.remaining() == REQUEST.length() && bytes.equals(ByteBuffer.wrap(bytes()));
  }
}
