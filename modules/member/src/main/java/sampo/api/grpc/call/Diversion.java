package sampo.api.grpc.call;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.netty.channel.Channel;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import sampo.api.Rpc;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.net.WhenWithdrawn;
import sampo.raft.impairment.DivertedCalls.Retries;
import sampo.raft.impairment.Impairment;
import sampo.service.request.MemberContext;

/// Sends the gRPC calls of a withdrawn member to the other endpoints of their clients.
///
/// 1. It serves what it can serve, and all calls of a library that it does not know
///    ([ClientLibrary]).
/// 2. It rejects any other call before it has an effect, in the way after which its library retries
///    it at the next endpoint.
/// 3. It serves a call that keeps coming back, before its retries are used up
///    ([sampo.raft.impairment.DivertedCalls]).
/// 4. It ends the endless calls that wait in vain, if their library opens them again.
///
/// Its knowledge of a connection ends with the withdrawal. Thread-safe.
///
/// A withdrawn member closes no connection that its client may need: behind a load balancer that
/// has no ready backend, the client could not open another one. The Go client retries often enough
/// to reach another endpoint without GOAWAY, if its `MaxUnaryRetries` stays at 100. grpc-java
/// retries only once, so a write of jetcd fails if its retry meets another withdrawn member.
///
/// A stream of watches stays open and silent if its client could not resume one of them. With a
/// password, the watches of a Go client move only after one of its requests has moved.
public final class Diversion {

  /// gRPC keeps a request for its retry only up to 256 kB in Go, and 1 MB in Java.
  private static final int MAX_RETRIED_BYTES = 250_000;

  private final MemberContext member;
  private final HeldConnections held;
  private final Map<GrpcConnection, DivertedConnection> connections = new ConcurrentHashMap<>();

  /// The endless calls, each with the number of withdrawals that had begun before it.
  private final Map<DivertibleCall, Long> endless = new ConcurrentHashMap<>();

  public Diversion(MemberContext member) {
    this.member = member;
    this.held = new HeldConnections(member.time(), member.withdrawal());
    member
        .withdrawal()
        .onChange(_ -> {
          connections.clear();
          checkEndlessCalls(member.withdrawal().count());
        });
  }

  /// Notes a new connection, before its HTTP/2 handler is added.
  public void connected(GrpcHttp2ConnectionHandler handler, Channel channel) {
    held.connected(handler, channel);
  }

  /// Whether a new stream must not fail with "no leader" before its first request: its library
  /// would give up, even if the stream only replaces one that this member has ended.
  boolean awaitsRequest(Metadata headers) {
    return member.withdrawal().isWithdrawn()
        && switch (ClientLibrary.of(headers)) {
          case GO, JAVA -> true;
          case SAMPO, OTHER -> false;
        };
  }

  /// Decides at the first request of a call, on its event loop.
  ///
  /// @return false if the call is to be served; an endless one must then [#forget] itself
  <Q extends Message> boolean sendsAway(DivertibleCall call, Rpc<Q, ?> rpc, Q request) {
    var connection = call.connection();
    if (connection == null) {
      return false;
    }
    if (request instanceof RangeRequest range && range.getSerializable()) {
      DivertedConnection.noteLocalRead(connection);
    }
    if (rpc.isEndless() && !rpc.isServedWhenWithdrawn(request)) {
      endless.put(call, member.withdrawal().count());
    }
    Impairment cause = member.withdrawal().cause();
    if (cause == null
        || rpc.isServedWhenWithdrawn(request)
        || (cause.renewsLeases() && rpc.isRenewal())) {
      return false;
    }
    return switch (ClientLibrary.of(call.headers())) {
      case OTHER -> false;
      case SAMPO -> {
        call.reject(GrpcStatus.of(EtcdError.NO_LEADER));
        yield true;
      }
      case JAVA -> refuse(call, request, diverted(connection));
      // The Go client does not retry a call with one request and a stream of responses.
      case GO ->
          (rpc instanceof Rpc.Streaming && !rpc.takesStream())
              ? refuse(call, request, diverted(connection))
              : diverted(connection).sendsAway(call, request, Retries.MANY);
    };
  }

  /// Drops an endless call that has ended.
  void forget(DivertibleCall call) {
    endless.remove(call);
  }

  private DivertedConnection diverted(GrpcConnection connection) {
    return connections.computeIfAbsent(
        connection, _ -> new DivertedConnection(connection, member, held));
  }

  private static boolean refuse(DivertibleCall call, Message request, DivertedConnection at) {
    return request.getSerializedSize() <= MAX_RETRIED_BYTES
        && at.sendsAway(call, request, Retries.ONCE);
  }

  /// Runs once in each election timeout of a withdrawal.
  private void checkEndlessCalls(long withdrawal) {
    if (!member.withdrawal().lasts(withdrawal)) {
      return;
    }
    Runnable again = () -> checkEndlessCalls(withdrawal);
    var _ = member.time().schedule(member.limits().electionTimeout(), Runnable::run, again);
    connections.keySet().removeIf(connection -> !connection.context().channel().isActive());
    endless.forEach((call, before) -> {
      var connection = call.connection();
      // Younger calls were sent away in vain. Renewals end whenever they fail.
      if (connection != null && (before < withdrawal || call.rpc().isRenewal())) {
        connection.context().executor().execute(() -> endIfItGains(call, connection));
      }
    });
  }

  /// The Go client logs in before each stream, which this member cannot serve. It then gives a
  /// watch up, and sends no renewals that might have succeeded.
  private boolean dependsOnLogin(DivertibleCall call) {
    Impairment cause = member.withdrawal().cause();
    return call.rpc().takesStream()
        && Callers.hasToken(call.headers())
        && (!call.rpc().isRenewal() || cause == null || cause.renewsLeases());
  }

  private void endIfItGains(DivertibleCall call, GrpcConnection connection) {
    var library = ClientLibrary.of(call.headers());
    boolean hasOthers =
        WhenWithdrawn.LEAVE.isIn(call.headers()) || diverted(connection).hasOtherEndpoints();
    boolean reopens =
        switch (library) {
          case SAMPO -> true;
          case GO -> hasOthers || !dependsOnLogin(call);
          // jetcd tells its application of each end, which one that requires a leader expects.
          case JAVA ->
              hasOthers || (call.rpc().takesStream() && CallChecks.requiresLeader(call.headers()));
          case OTHER -> false;
        };
    if (reopens && call.gainsFromReopening()) {
      call.reject(
          library == ClientLibrary.GO
              ? DivertedConnection.GO_RETRIES
              : GrpcStatus.of(EtcdError.STOPPED));
    }
  }
}
