package sampo.client;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Grpc;
import io.grpc.HandlerRegistry;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import sampo.etcd.EtcdError;

/// Stands between a client and any etcd, so that a test chooses the order of single messages.
final class GrpcProxy implements AutoCloseable {

  /// A request or a response that waits in the proxy.
  final class Held {
    private final String method;
    private final boolean isRequest;
    private final CompletableFuture<Call> arrived = new CompletableFuture<>();
    private final CompletableFuture<Void> passed = new CompletableFuture<>();

    private Held(String method, boolean isRequest) {
      this.method = method;
      this.isRequest = isRequest;
      traps.add(this);
    }

    Held awaitArrival() {
      RecipeRules.get(arrived);
      return this;
    }

    void pass() {
      passed.complete(null);
    }

    /// Tells the client that the connection is lost. A request can still pass later.
    void loseConnection() {
      var call = RecipeRules.get(arrived);
      steps.execute(() -> call.end(Status.UNAVAILABLE, new Metadata()));
    }
  }

  private static final MethodDescriptor.Marshaller<byte[]> BYTES =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] message) {
          return new ByteArrayInputStream(message);
        }

        @Override
        public byte[] parse(InputStream message) {
          try {
            return message.readAllBytes();
          } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
          }
        }
      };

  /// The only thread that uses the calls.
  private final ExecutorService steps = Executors.newSingleThreadExecutor();

  private final Queue<Held> traps = new ConcurrentLinkedQueue<>();
  private final Set<Call> calls = ConcurrentHashMap.newKeySet();
  private final ManagedChannel member;
  private final Server server;
  private final Map<String, EtcdError> rejections = new ConcurrentHashMap<>();
  private final AtomicInteger hanging = new AtomicInteger();
  private final AtomicInteger checks = new AtomicInteger();
  private volatile boolean isHung;
  private volatile boolean isCut;

  /// @param endpoint as `host:port`
  GrpcProxy(String endpoint) {
    this(endpoint, Integer.MAX_VALUE);
  }

  /// @param streams the limit of each connection
  GrpcProxy(String endpoint, int streams) {
    member =
        Grpc.newChannelBuilder(endpoint, InsecureChannelCredentials.create())
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .executor(steps)
            .build();
    var registry =
        new HandlerRegistry() {
          @Override
          public ServerMethodDefinition<?, ?> lookupMethod(String name, String authority) {
            var method =
                MethodDescriptor.newBuilder(BYTES, BYTES)
                    .setType(MethodDescriptor.MethodType.UNKNOWN)
                    .setFullMethodName(name);
            return ServerMethodDefinition.create(method.build(), Call::new);
          }
        };
    try {
      server =
          NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
              .permitKeepAliveTime(5, TimeUnit.SECONDS) // as etcd does
              .maxConcurrentCallsPerConnection(streams)
              .fallbackHandlerRegistry(registry)
              .executor(steps)
              .build()
              .start();
    } catch (IOException noPort) {
      throw new UncheckedIOException(noPort);
    }
  }

  private final class Call extends ServerCall.Listener<byte[]> {
    private final ServerCall<byte[], byte[]> client;
    private final ClientCall<byte[], byte[]> forward;
    private final String method;
    private CompletableFuture<Void> requests = CompletableFuture.completedFuture(null);
    private CompletableFuture<Void> responses = CompletableFuture.completedFuture(null);

    Call(ServerCall<byte[], byte[]> client, Metadata headers) {
      this.client = client;
      this.method = client.getMethodDescriptor().getBareMethodName();
      var own = Context.ROOT.attach();
      this.forward = member.newCall(client.getMethodDescriptor(), CallOptions.DEFAULT);
      Context.ROOT.detach(own);
      calls.add(this);
      checks.addAndGet(method.equals("Status") ? 1 : 0);
      var rejection = rejections.remove(method);
      if (isCut || isHung || rejection != null) {
        requests = new CompletableFuture<>();
        if (isHung) {
          hanging.incrementAndGet();
        } else {
          end(rejection == null ? Status.UNAVAILABLE : statusOf(rejection), new Metadata());
        }
        return;
      }
      client.sendHeaders(new Metadata());
      client.request(Integer.MAX_VALUE);
      forward.start(new Responses(), headers);
      forward.request(Integer.MAX_VALUE);
    }

    private final class Responses extends ClientCall.Listener<byte[]> {
      @Override
      public void onMessage(byte[] response) {
        responses = after(responses, false, () -> respond(response));
      }

      @Override
      public void onClose(Status status, Metadata trailers) {
        responses = responses.thenRunAsync(() -> end(status, trailers), steps);
      }
    }

    private CompletableFuture<Void> after(
        CompletableFuture<Void> earlier, boolean isRequest, Runnable send) {
      for (var trap : traps) {
        if (trap.method.equals(method) && trap.isRequest == isRequest && traps.remove(trap)) {
          trap.arrived.complete(this);
          return earlier.runAfterBothAsync(trap.passed, send, steps);
        }
      }
      return earlier.thenRunAsync(send, steps);
    }

    private void respond(byte[] response) {
      if (calls.contains(this)) {
        client.sendMessage(response);
      }
    }

    void end(Status status, Metadata trailers) {
      if (calls.remove(this)) {
        client.close(status, trailers);
      }
    }

    @Override
    public void onMessage(byte[] request) {
      requests = after(requests, true, () -> forward.sendMessage(request));
    }

    @Override
    public void onHalfClose() {
      requests = requests.thenRunAsync(forward::halfClose, steps);
    }

    @Override
    public void onComplete() {
      onCancel();
    }

    /// Any other request takes effect although its caller has gone.
    @Override
    public void onCancel() {
      calls.remove(this);
      if (method.equals("Watch")) {
        forward.cancel("the client has gone", null);
      }
    }
  }

  String endpoint() {
    return "127.0.0.1:" + server.getPort();
  }

  /// Holds the next request of a method, such as `Txn`.
  Held holdRequest(String method) {
    return new Held(method, true);
  }

  /// Holds the next response of a method.
  Held holdResponse(String method) {
    return new Held(method, false);
  }

  /// Ends all calls, and each new one until [#heal].
  void cut() {
    isCut = true;
    CompletableFuture.runAsync(
            () -> calls.forEach(call -> call.end(Status.UNAVAILABLE, new Metadata())), steps)
        .join();
  }

  /// Leaves each new call without a response.
  void hang() {
    isHung = true;
  }

  /// The number of calls since [#hang].
  int hanging() {
    return hanging.get();
  }

  /// The number of calls for the status so far.
  int checks() {
    return checks.get();
  }

  void rejectNext(String method, EtcdError error) {
    rejections.put(method, error);
  }

  private static Status statusOf(EtcdError error) {
    return Status.Code.valueOf(error.code().name()).toStatus().withDescription(error.text());
  }

  void heal() {
    isCut = false;
  }

  /// The number of open watches.
  long watches() {
    return calls.stream().filter(call -> call.method.equals("Watch")).count();
  }

  @Override
  public void close() {
    server.shutdownNow();
    member.shutdownNow();
    RecipeRules.await(() -> server.isTerminated() && member.isTerminated());
    steps.shutdown();
  }
}
