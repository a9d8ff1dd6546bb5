package sampo.tools.client;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.etcd.etcdserverpb.StatusRequest;
import sampo.net.GrpcErrors;
import sampo.net.RetryPolicy;
import sampo.net.WhenWithdrawn;
import sampo.state.auth.StaleTokens;

/// The connections of a command or a tool to the members, which it tries in the given order.
///
/// A read is sent to the next member if one is unavailable. A write is sent to the next member only
/// if no connection could be opened (see [Unreachable]) or the member has withdrawn, because
/// otherwise it might be applied twice.
public final class Connection implements AutoCloseable {

  private static final long PAUSE_MILLIS = 500;

  /// The size of the largest response. gRPC holds a response in memory until it is complete, and
  /// rejects a larger one as soon as it has read its length. A decoded response needs more memory
  /// than its bytes, and a third of the heap is for new objects.
  public static final int MAX_RESPONSE_BYTES =
      (int) Math.min(Integer.MAX_VALUE, Runtime.getRuntime().maxMemory() / 3);

  private static final CallOptions LIMITED =
      CallOptions.DEFAULT.withMaxInboundMessageSize(MAX_RESPONSE_BYTES);

  private final Duration commandTimeout;
  private final Duration dialTimeout;
  private final List<String> endpoints;
  private final Dial dial;
  private final Channels channels;

  /// The thread of the connections. It ends with them: at its exit, the JVM waits for 300 ms for a
  /// thread that waits for the network.
  private final EventLoopGroup thread =
      new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());

  /// Why members could not be reached.
  private final Map<String, Throwable> unreached = new ConcurrentSkipListMap<>();

  /// @param endpoints as `host:port` or `https://host:port`
  /// @param dialTimeout time for opening a connection to one member
  /// @param commandTimeout time for a response
  public Connection(
      List<String> endpoints, Dial dial, Duration dialTimeout, Duration commandTimeout) {
    this.endpoints = endpoints;
    this.dial = dial;
    this.dialTimeout = dialTimeout;
    this.commandTimeout = commandTimeout;
    this.channels = new Channels(this::builder, dialTimeout);
  }

  public List<String> endpoints() {
    return endpoints;
  }

  /// Sends a read to one member after another until one answers.
  ///
  /// @throws StatusRuntimeException if the request has failed
  /// @throws NoMemberResponds if no member could be reached
  public <Q, A> A read(MethodDescriptor<Q, A> method, Q request) {
    return call(method, request, LIMITED, Connection::isUnavailable);
  }

  /// As [#read(MethodDescriptor, Object)], with a lower limit of the size of the response.
  public <Q, A> A read(MethodDescriptor<Q, A> method, Q request, int maxBytes) {
    var options = LIMITED.withMaxInboundMessageSize(Math.min(maxBytes, MAX_RESPONSE_BYTES));
    return call(method, request, options, Connection::isUnavailable);
  }

  /// Sends a write to the first member that can be reached.
  ///
  /// @throws StatusRuntimeException if the request has failed
  /// @throws NoMemberResponds if no member could be reached
  public <Q, A> A write(MethodDescriptor<Q, A> method, Q request) {
    return call(method, request, LIMITED, Connection::hadNoEffect);
  }

  /// Sends a request to one member.
  ///
  /// @throws StatusRuntimeException if the request has failed
  public <Q, A> A at(String endpoint, MethodDescriptor<Q, A> method, Q request) {
    return at(endpoint, method, request, LIMITED);
  }

  /// As [#at(String, MethodDescriptor, Object)], with other options.
  public <Q, A> A at(
      String endpoint, MethodDescriptor<Q, A> method, Q request, CallOptions options) {
    channels.redial(endpoint);
    return channels.call(endpoint, method, request, options, commandTimeout);
  }

  /// Sends a request that may wait for long, such as one for a lock. If its member fails, it is
  /// sent to another one until one answers, so it must be one that can be repeated.
  ///
  /// @throws StatusRuntimeException if the request has failed
  public <Q, A> A await(MethodDescriptor<Q, A> method, Q request) throws InterruptedException {
    return retry(
        () -> stream(method, request).next(), failed -> isRetryable(RetryPolicy.FAILOVER, failed));
  }

  /// Sends a request again and again, with a backoff, until it succeeds or must not be retried.
  public static <A> A retry(Supplier<A> request, Predicate<RuntimeException> isRetried)
      throws InterruptedException {
    while (true) {
      try {
        return request.get();
      } catch (NoMemberResponds | StatusRuntimeException failed) {
        if (!isRetried.test(failed)) {
          throw failed;
        }
        pause();
      }
    }
  }

  /// Whether a request is retried: by the policy, or because no member was reached.
  public static boolean isRetryable(RetryPolicy policy, RuntimeException failed) {
    return failed instanceof NoMemberResponds
        || (failed instanceof StatusRuntimeException refused
            && policy.isRetryable(refused.getStatus()));
  }

  /// Waits before a request is sent again.
  public static void pause() throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
  }

  public Duration commandTimeout() {
    return commandTimeout;
  }

  /// Opens a stream of responses at the first member that can be reached. It has no timeout, but
  /// fails if the member is silent for a minute.
  ///
  /// @throws StatusRuntimeException if the request has failed; also from the iterator
  /// @throws NoMemberResponds if no member could be reached
  public <Q, A> Iterator<A> stream(MethodDescriptor<Q, A> method, Q request) {
    return stream(endpoints, method, request);
  }

  /// As [#stream(MethodDescriptor, Object)], at the first of these members.
  public <Q, A> Iterator<A> stream(List<String> members, MethodDescriptor<Q, A> method, Q request) {
    for (String endpoint : members) {
      if (isSilent(endpoint)) {
        continue;
      }
      Iterator<A> responses =
          ClientCalls.blockingServerStreamingCall(
              channel(endpoint), method, CallOptions.DEFAULT, request);
      try {
        var _ = responses.hasNext();
        return responses;
      } catch (StatusRuntimeException e) {
        if (!neverReached(e)) {
          throw e;
        }
        note(endpoint, e);
      }
    }
    throw noMemberResponds();
  }

  /// Waits until the connection to a member is open or has failed, and returns true if neither
  /// happens in time. Streams need this, because they have no deadline.
  boolean isSilent(String endpoint) {
    var channel = channel(endpoint);
    long deadline = System.nanoTime() + dialTimeout.plus(commandTimeout).toNanos();
    for (var state = channel.getState(true);
        state == ConnectivityState.IDLE || state == ConnectivityState.CONNECTING;
        state = channel.getState(true)) {
      var changed = new CountDownLatch(1);
      channel.notifyWhenStateChanged(state, changed::countDown);
      try {
        if (!changed.await(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
          note(endpoint, new Unreachable(endpoint, dial.flags(), Status.DEADLINE_EXCEEDED));
          return true;
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt(); // cancels the call that follows
        return false;
      }
    }
    return false;
  }

  /// Fails unless a member can be reached. For commands that use connections of their own, and
  /// would otherwise report each failed request.
  ///
  /// @throws NoMemberResponds if no member could be reached
  public void requireMember() {
    try {
      var _ = write(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
    } catch (StatusRuntimeException rejected) {
      // A member has responded. The command reports what its own requests get.
    }
  }

  /// Creates a stream of requests and responses at one member. It has no timeout, but fails if the
  /// member is silent for a minute or has no leader, because then nothing would come.
  public <Q, A> ClientCall<Q, A> newStream(
      String endpoint, MethodDescriptor<Q, A> method, CallOptions options) {
    return channel(endpoint).newCall(method, requiringLeader(options));
  }

  /// The options of a stream that any of the members can serve.
  CallOptions movable() {
    return endpoints.size() > 1 ? mayMoveOn(CallOptions.DEFAULT) : CallOptions.DEFAULT;
  }

  /// The options of a call for which another endpoint is left.
  private static CallOptions mayMoveOn(CallOptions options) {
    return options.withOption(TransportErrors.WHEN_WITHDRAWN, WhenWithdrawn.REJECT);
  }

  /// The options of a call that a member without a leader rejects at once.
  public static CallOptions requiringLeader(CallOptions options) {
    return options.withOption(TransportErrors.REQUIRES_LEADER, true);
  }

  /// Logs the user in at the first member that has a leader, or else at the first one that allows a
  /// stale login.
  ///
  /// @return the endpoint of that member; all endpoints if there is no user
  /// @throws StatusRuntimeException if the login has failed
  /// @throws NoMemberResponds if no member could be reached
  public List<String> logIn() {
    if (dial.login() == null) {
      return endpoints;
    }
    StatusRuntimeException rejected = null;
    for (String endpoint : endpoints) {
      try {
        if (!isSilent(endpoint) && !StaleTokens.isStale(token(endpoint))) {
          return List.of(endpoint);
        }
      } catch (StatusRuntimeException e) {
        if (!neverReached(e) && !RetryPolicy.CLIENT_CALL.isRetryable(e.getStatus())) {
          throw e;
        }
        note(endpoint, e);
        rejected = neverReached(e) ? rejected : e;
      }
    }
    var stale = endpoints.stream().filter(this::isStale).limit(1).toList();
    if (stale.isEmpty()) {
      throw rejected == null ? noMemberResponds() : rejected;
    }
    return stale;
  }

  /// The user's token from one member; null without a user, and while authentication is off.
  ///
  /// @throws StatusRuntimeException if the login has failed
  public @Nullable String token(String endpoint) {
    var login = dial.login();
    return login == null ? null : login.at(endpoint).token(channel(endpoint));
  }

  /// As [#token], but not the token that the member has rejected.
  public @Nullable String tokenInsteadOf(String endpoint, @Nullable String rejected) {
    var login = dial.login();
    if (login != null) {
      login.at(endpoint).invalidate(rejected);
    }
    return token(endpoint);
  }

  /// Whether the user's login at a member is stale.
  public boolean isStale(String endpoint) {
    var login = dial.login();
    return login != null && login.at(endpoint).isStale();
  }

  /// Keeps why a member could not be reached, for the error if none can.
  void note(String endpoint, Throwable failure) {
    unreached.put(endpoint, failure);
  }

  NoMemberResponds noMemberResponds() {
    var causes = new TreeMap<String, String>();
    unreached.forEach((endpoint, failure) -> causes.put(endpoint, Reasons.ofConnection(failure)));
    var why = Set.copyOf(causes.values());
    var reasons =
        why.size() == 1
            ? why.iterator().next()
            : causes.entrySet().stream()
                .map(each -> each.getKey() + " " + each.getValue())
                .collect(Collectors.joining("; "));
    return new NoMemberResponds(
        "no member answers at "
            + String.join(", ", endpoints)
            + (reasons.isEmpty() ? "" : ": " + reasons));
  }

  private <Q, A> A call(
      MethodDescriptor<Q, A> method,
      Q request,
      CallOptions options,
      Predicate<StatusRuntimeException> movesOn) {
    StatusRuntimeException last = null;
    for (String endpoint : endpoints) {
      try {
        boolean isLast = endpoint.equals(endpoints.getLast());
        return at(endpoint, method, request, isLast ? options : mayMoveOn(options));
      } catch (StatusRuntimeException e) {
        if (!movesOn.test(e)) {
          throw e;
        }
        if (neverReached(e)) {
          note(endpoint, e);
        }
        last = last == null || !neverReached(e) ? e : last;
      }
    }
    if (last != null && !neverReached(last)) {
      throw last;
    }
    throw noMemberResponds();
  }

  private static boolean isUnavailable(StatusRuntimeException failure) {
    return neverReached(failure) || RetryPolicy.FAILOVER.isRetryable(failure.getStatus());
  }

  private static boolean hadNoEffect(StatusRuntimeException failure) {
    return neverReached(failure) || GrpcErrors.is(EtcdError.NO_LEADER, failure.getStatus());
  }

  /// Whether a call has failed before it had a connection.
  public static boolean neverReached(StatusRuntimeException failure) {
    return Unreachable.in(failure) != null;
  }

  /// The connection to a member, which all requests share. If it has failed, it is opened again.
  private ManagedChannel channel(String endpoint) {
    channels.redial(endpoint);
    return channels.to(endpoint);
  }

  private NettyChannelBuilder builder(String endpoint) {
    var builder = dial.apply(endpoint);
    if (!Dial.isSocket(endpoint)) {
      builder.eventLoopGroup(thread).channelType(NioSocketChannel.class);
    }
    return builder
        .keepAliveTime(30, TimeUnit.SECONDS)
        .keepAliveTimeout(30, TimeUnit.SECONDS)
        .directExecutor();
  }

  @Override
  public void close() {
    channels.close();
    boolean _ =
        thread
            .shutdownGracefully(0, 0, TimeUnit.MILLISECONDS)
            .awaitUninterruptibly(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
  }
}
