package sampo.client.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ConnectivityState;
import io.grpc.Context;
import io.grpc.Grpc;
import io.grpc.LoadBalancerRegistry;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// The connections of a client to one endpoint. Thread-safe.
///
/// A member or a proxy limits the streams of a connection, often to about 100, and gRPC lets
/// further calls wait. A watch keeps its stream for good, and a session ends if its renewals wait.
/// So:
///
/// - The first connection has all requests, and a few watches. It is the only one of a small
///   client.
/// - While it has several requests, renewals and checks of the member take a second one.
/// - Further watches have their own connections, each until it is full ([WatchChannel]).
final class MemberChannels implements AutoCloseable {

  /// The watches of the first connection, and the requests from which it is busy.
  private static final int FEW = 4;

  /// The time without a sign of life after which gRPC checks a connection that has calls. etcd
  /// closes connections that are checked more often than every 5 s.
  private static final Duration PING_AFTER = Duration.ofSeconds(10);

  /// The time for the answer to that. Then the client connects again, which is faster than to wait
  /// for the next repetition of TCP after a long failure of the network.
  private static final Duration PING_TIMEOUT = Duration.ofSeconds(5);

  /// A call would otherwise end with the gRPC context of the thread that starts it, which a server
  /// cancels after its response, and would have its deadline and its values.
  private static final ClientInterceptor DETACHED =
      new ClientInterceptor() {
        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(
            MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
          var callers = Context.ROOT.attach();
          try {
            return next.newCall(method, options);
          } finally {
            Context.ROOT.detach(callers);
          }
        }
      };

  private final String target;
  private final ChannelCredentials credentials;
  private final Executor executor;
  private final ManagedChannel first;
  private final AtomicInteger requests = new AtomicInteger();

  /// These change only under the lock of this object.
  private final List<ManagedChannel> all = new CopyOnWriteArrayList<>();

  private final List<WatchChannel> forWatches = new CopyOnWriteArrayList<>();
  private @Nullable ManagedChannel urgent;

  MemberChannels(String target, ChannelCredentials credentials, Executor executor) {
    if (LoadBalancerRegistry.getDefaultRegistry().getProvider("pick_first") == null) {
      throw new IllegalStateException(
          "gRPC does not find its load balancer. A shaded jar must merge the files in"
              + " META-INF/services: add Maven's ServicesResourceTransformer, or Gradle's"
              + " mergeServiceFiles()");
    }
    this.target = target;
    this.credentials = credentials;
    this.executor = executor;
    this.first = open();
    forWatches.add(new WatchChannel(first, FEW));
  }

  /// A channel connects at its first call. After [#close], calls fail as those of the first do.
  private synchronized ManagedChannel open() {
    if (!all.isEmpty() && first.isShutdown()) {
      return first;
    }
    var channel =
        Grpc.newChannelBuilder(target, credentials)
            .disableRetry()
            .disableServiceConfigLookUp()
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .keepAliveTime(PING_AFTER.toSeconds(), TimeUnit.SECONDS)
            .keepAliveTimeout(PING_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
            .executor(executor)
            .intercept(DETACHED)
            .build();
    all.add(channel);
    return channel;
  }

  /// Runs a step whenever the first connection ends after it was established, until [#close].
  void atLostConnection(Runnable step) {
    var state = first.getState(false);
    if (state != ConnectivityState.SHUTDOWN) {
      first.notifyWhenStateChanged(
          state,
          () -> {
            if (state == ConnectivityState.READY) {
              step.run();
            }
            atLostConnection(step);
          });
    }
  }

  /// @param isUrgent whether the request must not wait for others
  /// @param answer completes at the end of the request
  Channel forRequest(boolean isUrgent, CompletionStage<?> answer) {
    if (isUrgent) {
      return requests.get() < FEW ? first : urgent();
    }
    requests.incrementAndGet();
    answer.whenComplete((done, failure) -> requests.decrementAndGet());
    return first;
  }

  private synchronized Channel urgent() {
    if (urgent == null) {
      urgent = open();
    }
    return urgent;
  }

  /// Reserves a stream for a watch.
  synchronized WatchChannel.Stream forWatch() {
    for (var channel : forWatches) {
      if (channel.hasRoom()) {
        return channel.reserve();
      }
    }
    var further = new WatchChannel(open(), Integer.MAX_VALUE);
    forWatches.add(further);
    return further.reserve();
  }

  /// Lets the channels that have failed to connect try again now.
  void resetConnectBackoff() {
    for (var channel : all) {
      if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
        channel.resetConnectBackoff();
      }
    }
  }

  @Override
  public synchronized void close() {
    all.forEach(ManagedChannel::shutdownNow);
  }
}
