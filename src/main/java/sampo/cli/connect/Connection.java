package sampo.cli.connect;

import io.grpc.CallOptions;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import io.netty.channel.ChannelOption;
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
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import sampo.cli.process.NoMemberResponds;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.etcd.etcdserverpb.StatusRequest;
import sampo.net.RetryPolicy;
import sampo.state.auth.StaleTokens;

/// The connections of a command to the members, which it tries in the given order.
///
/// A read is sent to the next member if one is unavailable. A write is sent to the next member only
/// if no connection could be opened (see [Unreachable]), because otherwise it might be applied
/// twice.
public final class Connection implements AutoCloseable {

  private static final long PAUSE_MILLIS = 500;

  private final Duration commandTimeout;
  private final Duration dialTimeout;
  private final List<String> endpoints;
  private final Dial dial;
  private final Map<String, ManagedChannel> opened = new ConcurrentHashMap<>();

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
  }

  public List<String> endpoints() {
    return endpoints;
  }

  /// Sends a read to one member after another until one answers.
  ///
  /// @throws StatusRuntimeException if the request has failed
  /// @throws NoMemberResponds if no member could be reached
  public <Q, A> A read(MethodDescriptor<Q, A> method, Q request) {
    return call(method, request, Connection::isUnavailable);
  }

  /// Sends a write to the first member that can be reached.
  ///
  /// @throws StatusRuntimeException if the request has failed
  /// @throws NoMemberResponds if no member could be reached
  public <Q, A> A write(MethodDescriptor<Q, A> method, Q request) {
    return call(method, request, Connection::neverReached);
  }

  /// Sends a request to one member.
  ///
  /// @throws StatusRuntimeException if the request has failed
  public <Q, A> A at(String endpoint, MethodDescriptor<Q, A> method, Q request) {
    CallOptions options =
        CallOptions.DEFAULT
            .withDeadlineAfter(commandTimeout.toNanos(), TimeUnit.NANOSECONDS)
            .withMaxInboundMessageSize(ResponseLimit.bytes());
    return ClientCalls.blockingUnaryCall(channel(endpoint), method, options, request);
  }

  /// Sends a request that may wait for long, such as one for a lock. If its member fails, it is
  /// sent to another one until one answers, so it must be one that can be repeated.
  ///
  /// @throws StatusRuntimeException if the request has failed
  public <Q, A> A await(MethodDescriptor<Q, A> method, Q request) throws InterruptedException {
    while (true) {
      try {
        return stream(method, request).next();
      } catch (NoMemberResponds | StatusRuntimeException failed) {
        if (!isRetryable(RetryPolicy.FAILOVER, failed)) {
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
        boolean unused = responses.hasNext();
        return responses;
      } catch (StatusRuntimeException e) {
        if (!neverReached(e)) {
          throw e;
        }
        note(endpoint, e);
      }
    }
    throw noMemberAnswers();
  }

  /// Waits until the connection to a member is open or has failed, and returns true if neither
  /// happens in time. Streams need this, because they have no deadline.
  public boolean isSilent(String endpoint) {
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

  /// Opens a stream of requests and responses at one member. It has no timeout, but fails if the
  /// member is silent for a minute.
  public <Q, A> BlockingClientCall<Q, A> talk(
      String endpoint, MethodDescriptor<Q, A> method, ClientInterceptor... interceptors) {
    var channel = ClientInterceptors.intercept(channel(endpoint), interceptors);
    return ClientCalls.blockingBidiStreamingCall(channel, method, CallOptions.DEFAULT);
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
      throw rejected == null ? noMemberAnswers() : rejected;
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
  public void note(String endpoint, Throwable failure) {
    unreached.put(endpoint, failure);
  }

  public NoMemberResponds noMemberAnswers() {
    var causes = new TreeMap<String, String>();
    unreached.forEach((endpoint, failure) -> causes.put(endpoint, cause(failure)));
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
      MethodDescriptor<Q, A> method, Q request, Predicate<StatusRuntimeException> mayMoveOn) {
    StatusRuntimeException last = null;
    for (String endpoint : endpoints) {
      try {
        return at(endpoint, method, request);
      } catch (StatusRuntimeException e) {
        if (!mayMoveOn.test(e)) {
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
    throw noMemberAnswers();
  }

  private static boolean isUnavailable(StatusRuntimeException failure) {
    return neverReached(failure) || RetryPolicy.FAILOVER.isRetryable(failure.getStatus());
  }

  static boolean neverReached(StatusRuntimeException failure) {
    return Unreachable.in(failure) != null;
  }

  /// Why a member could not be reached, such as `Connection refused`, and what to do.
  public static String cause(Throwable failure) {
    var unreachable = Unreachable.in(failure);
    if (unreachable != null) {
      return unreachable.diagnosis();
    }
    return failure instanceof StatusException rejected
        ? ExitCodes.text(rejected.getStatus())
        : Unreachable.rootMessage(failure);
  }

  /// The connection to a member, which all requests share. If it has failed, it is opened again.
  private ManagedChannel channel(String endpoint) {
    ManagedChannel channel = opened.computeIfAbsent(endpoint, this::open);
    channel.resetConnectBackoff();
    return channel;
  }

  private ManagedChannel open(String endpoint) {
    var builder = dial.apply(endpoint);
    if (!Dial.isSocket(endpoint)) {
      builder.eventLoopGroup(thread).channelType(NioSocketChannel.class);
    }
    return builder
        .maxInboundMessageSize(Integer.MAX_VALUE)
        .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) dialTimeout.toMillis())
        .keepAliveTime(30, TimeUnit.SECONDS)
        .keepAliveTimeout(30, TimeUnit.SECONDS)
        .disableRetry()
        .directExecutor()
        .build();
  }

  @Override
  public void close() {
    opened.values().forEach(ManagedChannel::shutdownNow);
    boolean _ =
        thread
            .shutdownGracefully(0, 0, TimeUnit.MILLISECONDS)
            .awaitUninterruptibly(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
  }
}
