package sampo.api.http;

import io.netty.channel.ChannelPipeline;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.util.function.Consumer;
import sampo.api.ConnectionTime;
import sampo.memory.ClientMemory;
import sampo.memory.ClientWaits;
import sampo.memory.Uploads;
import sampo.util.time.Time;

/// The HTTP/1.1 connections of a port, and its HTTP/2 streams that are not gRPC: sets up new ones,
/// and closes all on shutdown.
public final class HttpConnections implements Consumer<ChannelPipeline>, AutoCloseable {

  /// The endpoints of an HTTP port and the rules of access to them.
  ///
  /// @param endpoint serves requests with a complete body
  /// @param streams serves requests whose body is a stream
  public record Site(
      Endpoint endpoint, StreamEndpoint streams, AccessRules access, Senders senders) {

    /// A site without users.
    public Site(Endpoint endpoint, StreamEndpoint streams, AccessRules access) {
      this(endpoint, streams, access, Senders.ANONYMOUS);
    }
  }

  private static final int CHUNK_BYTES = 8 << 10;

  private final Site site;
  private final HttpLimits limits;
  private final ClientMemory memory;
  private final Time time;
  private final ChannelGroup open =
      new DefaultChannelGroup("http", GlobalEventExecutor.INSTANCE, true);

  /// @param memory the memory of clients
  public HttpConnections(Site site, HttpLimits limits, ClientMemory memory, Time time) {
    this.memory = memory;
    this.site = site;
    this.limits = limits;
    this.time = time;
  }

  Time time() {
    return time;
  }

  /// Adds the handlers for HTTP/1.1 to the pipeline of a new connection.
  @Override
  public void accept(ChannelPipeline pipeline) {
    var decoder =
        new HttpDecoderConfig()
            .setMaxInitialLineLength(limits.maxLineBytes())
            .setMaxHeaderSize(limits.maxHeaderBytes())
            .setMaxChunkSize(CHUNK_BYTES)
            // A line may end with LF alone (RFC 9112, section 2.2), as Go's server accepts.
            .setStrictLineParsing(false);
    pipeline.addLast(new GrpcWriteFilter());
    pipeline.addLast(new HttpServerCodec(decoder));
    var channel = pipeline.channel();
    ConnectionTime.set(channel, time);
    // The connection has no window: it stops reading.
    var uploads = new Uploads(channel.eventLoop(), time, memory.requests(), _ -> {});
    serve(pipeline, uploads, new ClientWaits(channel, memory, time));
  }

  /// Serves the requests of a new HTTP/2 connection that are not those of gRPC.
  ///
  /// @param grpc the handler of the connection
  /// @param uploads the admission of its requests
  /// @param waits its waits for the client
  public void serveBesideGrpc(Http2ConnectionHandler grpc, Uploads uploads, ClientWaits waits) {
    Http2Requests.install(grpc, memory, pipeline -> serve(pipeline, uploads, waits));
  }

  /// Adds the handlers that follow the codec, to a connection or to a stream of HTTP/2.
  private void serve(ChannelPipeline pipeline, Uploads uploads, ClientWaits waits) {
    var timeouts = new HttpTimeouts(limits.requestTimeout(), limits.idleTimeout(), time);
    var large = new LargeBodies(uploads, site, timeouts, limits);
    pipeline.addLast(timeouts, new HttpMemory(memory, site, large, waits), large);
    pipeline.addLast(new RequestAggregator(site.streams(), limits.maxBodyBytes()));
    var connection = new HttpConnection(site, limits.maxBodyBytes());
    pipeline.addLast(connection, new GracefulClose(connection));
    open.add(pipeline.channel());
  }

  /// Closes all connections, and every one that is opened later. A response that is in progress is
  /// sent first.
  public void shutdown() {
    var _ = open.close();
  }

  /// Whether all connections are closed.
  public boolean areClosed() {
    return open.isEmpty();
  }

  /// Closes all connections immediately, and every one that is opened later.
  @Override
  public void close() {
    shutdown();
    for (var channel : open) {
      // The pipeline of a connection that has just been closed is empty.
      var first = channel.pipeline().firstContext();
      if (first != null) {
        first.close();
      }
    }
    open.newCloseFuture().awaitUninterruptibly();
  }
}
