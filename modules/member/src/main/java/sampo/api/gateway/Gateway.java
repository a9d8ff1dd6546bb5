package sampo.api.gateway;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.net.SocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import sampo.api.Rpc;
import sampo.api.Rpcs;
import sampo.api.grpc.call.PassedCompletion;
import sampo.api.http.Endpoint;
import sampo.api.http.Request;
import sampo.api.http.Response;
import sampo.api.http.Routes;
import sampo.api.http.Senders;
import sampo.api.http.StreamEndpoint;
import sampo.fairness.Flow;
import sampo.memory.ClientMemory;
import sampo.service.request.Permissions;

/// The JSON gateway: serves all paths below `/v3/`.
public final class Gateway implements Endpoint, StreamEndpoint, Senders {

  /// `/v3beta/` is the prefix of etcd 3.3.
  private static final List<String> PREFIXES = List.of("/v3/", "/v3beta/");

  /// A request up to this size is read on the event loop of its connection, in less than a
  /// millisecond.
  static final int INLINE_BYTES = 16 << 10;

  private static final Map<String, Rpc<?, ?>> BY_PATH = byPath();

  private final Channel services;
  private final Executor readers;
  private final int maxMessageBytes;
  private final ClientMemory memory;
  private final Permissions permissions;

  /// @param services the channel to the gRPC services of the member; its callbacks run on threads
  ///   that may block
  /// @param readers reads large requests. It must not be an event loop, whose other clients would
  ///   wait.
  /// @param maxMessageBytes size limit of a message of a stream, in JSON
  /// @param memory the memory of clients
  /// @param permissions tells the user in whose share a large request waits
  public Gateway(
      Channel services,
      Executor readers,
      int maxMessageBytes,
      ClientMemory memory,
      Permissions permissions) {
    this.permissions = permissions;
    this.memory = memory;
    this.services = services;
    this.readers = readers;
    this.maxMessageBytes = maxMessageBytes;
  }

  private static Map<String, Rpc<?, ?>> byPath() {
    var all = new HashMap<String, Rpc<?, ?>>();
    for (var rpc : Rpcs.all()) {
      rpc.paths().forEach(path -> PREFIXES.forEach(prefix -> all.put(prefix + path, rpc)));
    }
    return all;
  }

  /// Adds the paths of the gateway to other routes.
  public Routes below(Routes routes) {
    for (var prefix : PREFIXES) {
      routes = routes.below(prefix, this);
    }
    return routes;
  }

  @Override
  public CompletionStage<Response> answer(Request request) {
    var rpc = BY_PATH.get(request.path());
    if (rpc == null) {
      return refuse(Status.NOT_FOUND.withDescription("Not Found"));
    }
    if (!request.method().equals(HttpMethod.POST) || rpc instanceof Rpc.Streaming) {
      return refuse(Status.UNIMPLEMENTED.withDescription("Method Not Allowed"));
    }
    return call(rpc, request);
  }

  @Override
  public Flow flow(
      HttpRequest head, @Nullable String certificateUser, @Nullable SocketAddress client) {
    return CallHeaders.caller(head.headers(), certificateUser).from(client).flow(permissions);
  }

  @Override
  public boolean mayWaitWithoutLimit(HttpRequest head) {
    try {
      var rpc = BY_PATH.get(new QueryStringDecoder(head.uri()).path());
      return rpc instanceof Rpc.Unary && rpc.isEndless();
    } catch (IllegalArgumentException undecodable) {
      return false;
    }
  }

  @Override
  public boolean serves(String path) {
    var rpc = BY_PATH.get(path);
    return rpc instanceof Rpc.Streaming;
  }

  @Override
  public Inbound open(Request head, Outbound answer) {
    var rpc = BY_PATH.get(head.path());
    if (rpc == null) {
      throw new IllegalArgumentException("no stream at " + head.path());
    }
    return open(rpc, head, answer);
  }

  private <Q extends Message, R extends Message> Inbound open(
      Rpc<Q, R> rpc, Request head, Outbound answer) {
    var call = channel(CallHeaders.of(head)).newCall(rpc.method(), CallOptions.DEFAULT);
    var stream = new GatewayStream<>(rpc, call, answer, readers, maxMessageBytes, memory.calls());
    stream.start();
    return stream;
  }

  private <Q extends Message, R extends Message> CompletionStage<Response> call(
      Rpc<Q, R> rpc, Request request) {
    var response = new UnaryResponse<R>();
    if (request.body().length <= INLINE_BYTES) {
      begin(rpc, request, response);
    } else {
      beginLater(rpc, request, response);
    }
    return response.future();
  }

  private <Q extends Message, R extends Message> void beginLater(
      Rpc<Q, R> rpc, Request request, UnaryResponse<R> response) {
    try {
      CompletableFuture.runAsync(() -> begin(rpc, request, response), readers)
          .exceptionally(broken -> {
            response.onError(broken);
            return null;
          });
    } catch (RejectedExecutionException stopping) {
      response.onError(Status.UNAVAILABLE.withDescription("the member stops").asException());
    }
  }

  private <Q extends Message, R extends Message> void begin(
      Rpc<Q, R> rpc, Request request, UnaryResponse<R> response) {
    if (response.future().isCancelled()) {
      return;
    }
    try {
      Q message = Json.read(request.body(), rpc.emptyRequest());
      var headers = CallHeaders.of(request);
      PassedCompletion.put(headers, response);
      var call = channel(headers).newCall(rpc.method(), CallOptions.DEFAULT);
      response.cancelWith(call);
      ClientCalls.asyncUnaryCall(call, message, response);
    } catch (InvalidProtocolBufferException malformed) {
      response.onError(
          Status.INVALID_ARGUMENT.withDescription(malformed.getMessage()).asException());
    }
  }

  private Channel channel(Metadata headers) {
    return ClientInterceptors.intercept(
        services, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private static CompletionStage<Response> refuse(Status status) {
    return CompletableFuture.completedFuture(failure(status));
  }

  /// The response to a call that has failed before it sent anything.
  static Response failure(Status status) {
    return Response.json(
        HttpCodes.of(status.getCode()), Unpooled.wrappedBuffer(Json.failure(status)));
  }
}
