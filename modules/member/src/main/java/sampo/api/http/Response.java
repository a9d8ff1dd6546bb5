package sampo.api.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import sampo.service.request.Pump;

/// An HTTP response.
///
/// @param body a buffer in the heap, which needs no release
/// @param headers headers besides content type and length
/// @param chunked the body instead, if it is too large to be in memory; otherwise null
@SuppressWarnings("UndefinedEquals") // Netty names headers by constants that are no strings.
public record Response(
    HttpResponseStatus status,
    String contentType,
    ByteBuf body,
    Map<CharSequence, String> headers,
    @Nullable Chunked chunked) {

  /// A body that is read while it is sent.
  ///
  /// @param source makes buffers in the heap; the connection closes it
  /// @param reader runs the source
  public record Chunked(Pump.Source<ByteBuf> source, Executor reader) {}

  public Response(
      HttpResponseStatus status,
      String contentType,
      ByteBuf body,
      Map<CharSequence, String> headers) {
    this(status, contentType, body, headers, null);
  }

  /// Forbids browsers to guess another content type.
  private static final String NO_SNIFFING = "x-content-type-options";

  /// gzip in an `Accept-Encoding` header, unless its weight is 0 (RFC 9110, section 12.5.3).
  private static final Pattern GZIP =
      Pattern.compile(
          "(^|,)\\s*(gzip|x-gzip|\\*)\\s*(?!;\\s*q=0(\\.0*)?\\s*(,|$))(;|,|$)",
          Pattern.CASE_INSENSITIVE);

  private static final String TEXT = "text/plain; charset=utf-8";

  static Response ok(String contentType, byte[] body) {
    return new Response(HttpResponseStatus.OK, contentType, Unpooled.wrappedBuffer(body), Map.of());
  }

  /// This response, compressed if the client takes gzip.
  public Response compressedFor(Request request) {
    var accepted = request.headers().getAll(HttpHeaderNames.ACCEPT_ENCODING);
    if (accepted.stream().noneMatch(header -> GZIP.matcher(header).find())) {
      return this;
    }
    var compressed = Unpooled.buffer(body.readableBytes() / 8);
    try (var gzip = new GZIPOutputStream(new ByteBufOutputStream(compressed), 1 << 13)) {
      body.readBytes(gzip, body.readableBytes());
    } catch (IOException inMemory) {
      throw new UncheckedIOException(inMemory);
    }
    var more = new HashMap<>(headers);
    more.put(HttpHeaderNames.CONTENT_ENCODING, "gzip");
    more.put(HttpHeaderNames.VARY, "Accept-Encoding");
    return new Response(status, contentType, compressed, Map.copyOf(more));
  }

  static Response text(String body) {
    return ok(TEXT, body.getBytes(StandardCharsets.UTF_8));
  }

  /// Text that browsers must not interpret as another content type.
  static Response plain(HttpResponseStatus status, String body) {
    return new Response(
        status,
        TEXT,
        Unpooled.copiedBuffer(body, StandardCharsets.UTF_8),
        Map.of(NO_SNIFFING, "nosniff"));
  }

  static Response json(String body) {
    return json(HttpResponseStatus.OK, Unpooled.copiedBuffer(body, StandardCharsets.UTF_8));
  }

  /// A response in JSON, encoded in UTF-8.
  public static Response json(HttpResponseStatus status, ByteBuf body) {
    return new Response(status, "application/json", body, Map.of());
  }

  public static Response json(Chunked body) {
    return new Response(
        HttpResponseStatus.OK, "application/json", Unpooled.EMPTY_BUFFER, Map.of(), body);
  }

  /// An error, as a line of text.
  public static Response failure(HttpResponseStatus status, String reason) {
    return plain(status, reason + "\n");
  }

  static Response methodNotAllowed(String allowed) {
    var failure = failure(HttpResponseStatus.METHOD_NOT_ALLOWED, "Method Not Allowed");
    return new Response(
        failure.status, failure.contentType, failure.body, Map.of(HttpHeaderNames.ALLOW, allowed));
  }

  public static Response notFound() {
    return failure(HttpResponseStatus.NOT_FOUND, "404 page not found");
  }
}
