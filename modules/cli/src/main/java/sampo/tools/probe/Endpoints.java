package sampo.tools.probe;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.net.RetryPolicy;
import sampo.tools.client.Channels;

/// The members of a cluster, whose number never changes. The workload chooses a member for each
/// request and records its outcome, so only [#callAny] fails over.
public final class Endpoints implements AutoCloseable {

  private static final Duration DIAL_TIMEOUT = Duration.ofSeconds(2);

  private final Channels channels;
  private volatile List<String> names;

  /// @param dial starts to build the connection to an endpoint
  public Endpoints(List<String> names, Function<String, NettyChannelBuilder> dial) {
    this.channels = new Channels(dial, DIAL_TIMEOUT);
    this.names = names.stream().distinct().toList();
    this.names.forEach(channels::to);
  }

  /// Puts a new member into the place of one that was removed. Clients that still use the
  /// connection to the old one may go on to do so.
  void replace(String old, String by) {
    names = names.stream().map(name -> name.equals(old) ? by : name).toList();
  }

  /// Returns the endpoints without duplicates.
  public List<String> names() {
    return names;
  }

  /// Returns the connection to a member.
  ManagedChannel channel(String name) {
    return channels.to(name);
  }

  /// Makes the next call to an unreachable member connect at once, without the backoff of gRPC.
  void redial(String name) {
    channels.redial(name);
  }

  /// Sends a request to one member.
  ///
  /// @throws StatusRuntimeException if the call fails
  public Message call(String name, Message request, Duration deadline) {
    return switch (request) {
      case RangeRequest range -> call(name, KVGrpc.getRangeMethod(), range, deadline);
      case PutRequest put -> call(name, KVGrpc.getPutMethod(), put, deadline);
      case DeleteRangeRequest delete -> call(name, KVGrpc.getDeleteRangeMethod(), delete, deadline);
      case TxnRequest txn -> call(name, KVGrpc.getTxnMethod(), txn, deadline);
      case CompactionRequest compact -> call(name, KVGrpc.getCompactMethod(), compact, deadline);
      default -> throw new IllegalArgumentException("no key-value request: " + request);
    };
  }

  private <Q, A> A call(String name, MethodDescriptor<Q, A> method, Q request, Duration deadline) {
    try {
      return channels.call(name, method, request, CallOptions.DEFAULT, deadline);
    } catch (StatusRuntimeException failure) {
      if (RetryPolicy.FAILOVER.isRetryable(failure.getStatus())) {
        redial(name);
      }
      throw failure;
    }
  }

  /// Sends a request to one member after another, until one of them answers.
  ///
  /// @param rounds the number of attempts at each member
  /// @throws StatusRuntimeException the last failure, or the first one that another attempt cannot
  ///   change
  public Message callAny(Message request, Duration deadline, int rounds) {
    for (int i = 0; ; i++) {
      try {
        return call(names.get(i % names.size()), request, deadline);
      } catch (StatusRuntimeException failure) {
        if (i + 1 >= rounds * names.size() || !isTransient(failure)) {
          throw failure;
        }
      }
    }
  }

  private static boolean isTransient(StatusRuntimeException failure) {
    return switch (failure.getStatus().getCode()) {
      case UNAVAILABLE, DEADLINE_EXCEEDED, UNKNOWN, CANCELLED -> true;
      default -> false;
    };
  }

  /// Returns whether the request certainly reached no member.
  static boolean neverReached(Status status) {
    for (Throwable t = status.getCause(); t != null; t = t.getCause()) {
      if (t instanceof ConnectException) {
        return true;
      }
    }
    return false;
  }

  @Override
  public void close() {
    channels.close();
  }
}
