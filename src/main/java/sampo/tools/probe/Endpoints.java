package sampo.tools.probe;

import com.google.protobuf.Message;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.net.RetryPolicy;

/// The members of a cluster, with one connection to each. Their number never changes.
public final class Endpoints implements AutoCloseable {

  private static final Duration DIAL_TIMEOUT = Duration.ofSeconds(2);

  private final Function<String, NettyChannelBuilder> dial;
  private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();
  private volatile List<String> names;

  /// @param dial starts to build the connection to an endpoint
  public Endpoints(List<String> names, Function<String, NettyChannelBuilder> dial) {
    this.dial = dial;
    this.names = names.stream().distinct().toList();
    this.names.forEach(name -> channels.put(name, open(dial.apply(name))));
  }

  /// Puts a new member into the place of one that was removed. Clients that still use the
  /// connection to the old one may go on to do so.
  void replace(String old, String by) {
    channels.put(by, open(dial.apply(by)));
    names = names.stream().map(name -> name.equals(old) ? by : name).toList();
  }

  private static ManagedChannel open(NettyChannelBuilder dialed) {
    return dialed
        .disableRetry()
        .maxInboundMessageSize(Integer.MAX_VALUE)
        .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) DIAL_TIMEOUT.toMillis())
        .build();
  }

  /// Returns the endpoints without duplicates.
  public List<String> names() {
    return names;
  }

  /// Returns the connection to a member.
  ManagedChannel channel(String name) {
    ManagedChannel channel = channels.get(name);
    if (channel == null) {
      throw new IllegalArgumentException("no endpoint: " + name);
    }
    return channel;
  }

  /// Makes the next call to an unreachable member connect at once, without the backoff of gRPC.
  void redial(String name) {
    channel(name).resetConnectBackoff();
  }

  /// Sends a request to one member.
  ///
  /// @throws StatusRuntimeException if the call fails
  public Message call(String name, Message request, Duration deadline) {
    ManagedChannel channel = channel(name);
    KVGrpc.KVBlockingStub kv =
        KVGrpc.newBlockingStub(channel).withDeadlineAfter(deadline.toNanos(), TimeUnit.NANOSECONDS);
    try {
      return switch (request) {
        case RangeRequest range -> kv.range(range);
        case PutRequest put -> kv.put(put);
        case DeleteRangeRequest delete -> kv.deleteRange(delete);
        case TxnRequest txn -> kv.txn(txn);
        case CompactionRequest compaction -> kv.compact(compaction);
        default -> throw new IllegalArgumentException("no key-value request: " + request);
      };
    } catch (StatusRuntimeException failure) {
      if (RetryPolicy.FAILOVER.isRetryable(failure.getStatus())) {
        channel.resetConnectBackoff();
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
    channels.values().forEach(ManagedChannel::shutdownNow);
  }
}
