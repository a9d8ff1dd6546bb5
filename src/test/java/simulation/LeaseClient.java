package simulation;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseKeepAliveRequest;
import sampo.etcd.etcdserverpb.LeaseRevokeRequest;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.service.request.Caller;
import sampo.util.threads.Failures;

/// A client that uses leases through the services of one member. It reports the responses and the
/// errors that say something about a lease, and ignores timeouts and other errors.
final class LeaseClient extends SimulatedClient {

  /// A request with its outcome.
  ///
  /// @param sent when the request was sent, in nanoseconds of virtual time
  /// @param received when the response arrived
  /// @param response null if there was an error
  /// @param error null if there was a response
  record Exchange(
      long sent,
      long received,
      Message request,
      @Nullable Message response,
      @Nullable EtcdError error) {

    @Override
    public String toString() {
      return request.getClass().getSimpleName()
          + " {"
          + TextFormat.printer().emittingSingleLine(true).printToString(request)
          + "} -> "
          + (response == null
              ? String.valueOf(error)
              : TextFormat.printer().emittingSingleLine(true).printToString(response));
    }
  }

  private static final Caller CALLER = Caller.inside(Runnable::run);
  private static final Set<EtcdError> LEASE_ERRORS =
      Set.of(EtcdError.LEASE_NOT_FOUND, EtcdError.LEASE_EXISTS, EtcdError.KEY_NOT_FOUND);

  private final Knowledge known;
  private final Consumer<Exchange> listener;
  private int maxWait = 1;

  LeaseClient(
      SimulatedCluster cluster,
      SimulatedMember member,
      Knowledge known,
      Consumer<Exchange> listener) {
    super(cluster, member);
    this.known = known;
    this.listener = listener;
  }

  /// From now on the client waits longer for each response. Clients that give up early and send the
  /// next request can overload a slow disk for ever, which is no fault of the members.
  void bePatient() {
    maxWait = 20;
  }

  @Override
  void send() {
    var request = Workload.LEASES.request(known, cluster.chance().clients());
    var call = new Call(request, cluster.eventQueue().now());
    long timeout = cluster.weather().clients().timeout().duration().toNanos();
    cluster.eventQueue().after(maxWait * timeout, call::end);
    member.whenAwake(call::send);
  }

  private final class Call {
    private final Message request;
    private final long sent;
    private boolean over;

    Call(Message request, long sent) {
      this.request = request;
      this.sent = sent;
    }

    void send() {
      var kv = member.kv();
      var leases = member.leases();
      if (over || kv == null || leases == null) {
        end();
        return;
      }
      CompletableFuture<? extends Message> answer =
          switch (request) {
            case PutRequest put -> kv.put(put);
            case LeaseGrantRequest grant -> leases.grant(grant, CALLER);
            case LeaseRevokeRequest revoke -> leases.revoke(revoke, CALLER);
            case LeaseKeepAliveRequest renewal -> leases.keepAliveOnce(renewal, CALLER);
            case LeaseTimeToLiveRequest question -> leases.timeToLive(question, CALLER);
            default -> throw new IllegalArgumentException("no such request: " + request);
          };
      var _ = answer.whenComplete(this::complete);
    }

    private void complete(@Nullable Message response, @Nullable Throwable error) {
      if (over) {
        return;
      }
      var cause = error == null ? null : Failures.cause(error);
      var refusal = cause instanceof EtcdException refused ? refused.error() : null;
      if (cause != null && refusal == null) {
        cluster.fail(cause);
      } else if (refusal == null || LEASE_ERRORS.contains(refusal)) {
        countResponse();
        report(new Exchange(sent, cluster.eventQueue().now(), request, response, refusal));
      }
      end();
    }

    /// Passes a violation on to the cluster, because the future that calls this method would
    /// swallow it.
    private void report(Exchange exchange) {
      try {
        listener.accept(exchange);
      } catch (AssertionError violation) {
        cluster.fail(violation);
      }
    }

    private void end() {
      if (!over) {
        over = true;
        pause();
      }
    }
  }
}
