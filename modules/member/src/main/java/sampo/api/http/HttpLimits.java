package sampo.api.http;

import com.typesafe.config.Config;
import java.time.Duration;

/// The limits of an HTTP/1.1 connection.
///
/// @param maxLineBytes size limit of the request line
/// @param maxHeaderBytes size limit of all headers of a request together
/// @param maxBodyBytes size limit of the body
/// @param requestTimeout how long the head of a request may take, and its body may make no progress
/// @param idleTimeout how long a connection may be idle between two requests
public record HttpLimits(
    int maxLineBytes,
    int maxHeaderBytes,
    int maxBodyBytes,
    Duration requestTimeout,
    Duration idleTimeout) {

  /// The bytes that HTTP/2 adds to the size of each header (RFC 9113, section 6.5.2).
  public static final int FIELD_BYTES = 32;

  /// The number of headers for which HTTP/2 has room beyond the limits of HTTP/1.1.
  private static final int FIELDS = 256;

  /// @param config the configuration of the whole application, of which this reads `sampo.http`
  /// @param maxMessageBytes size limit of a gRPC request message
  public static HttpLimits of(Config config, int maxMessageBytes) {
    Config http = config.getConfig("sampo.http");
    return new HttpLimits(
        Math.toIntExact(http.getBytes("max-line-bytes")),
        Math.toIntExact(http.getBytes("max-header-bytes")),
        jsonBytes(maxMessageBytes),
        http.getDuration("request-timeout"),
        http.getDuration("idle-timeout"));
  }

  /// The limits for health probes, scrapes of metrics and the JSON gateway.
  ///
  /// @param maxMessageBytes size limit of a gRPC request message
  public static HttpLimits of(int maxMessageBytes) {
    return new HttpLimits(
        8 << 10,
        32 << 10,
        jsonBytes(maxMessageBytes),
        Duration.ofSeconds(10),
        Duration.ofMinutes(5));
  }

  /// The size limit of the headers of HTTP/2, which include the request line and gRPC's metadata.
  public int maxHeaderListBytes() {
    long bytes = (long) maxLineBytes + maxHeaderBytes + FIELDS * FIELD_BYTES;
    return (int) Math.min(bytes, Integer.MAX_VALUE);
  }

  /// The size limit of a JSON body for a gRPC message of this size. Base64 needs four bytes for
  /// three.
  public static int jsonBytes(int messageBytes) {
    return Math.multiplyExact(2, messageBytes);
  }
}
