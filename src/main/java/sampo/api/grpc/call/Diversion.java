package sampo.api.grpc.call;

import com.google.protobuf.Message;
import io.grpc.ServerCallHandler;
import io.netty.channel.Channel;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import sampo.api.Rpc;
import sampo.net.WhenWithdrawn;
import sampo.raft.impairment.DivertedCalls;
import sampo.service.request.MemberContext;

/// Sends the gRPC clients of a withdrawn member to their other endpoints.
///
/// Clients skip only endpoints without a connection. But a member that closed its port would also
/// shut out operators, and the clients that have no other endpoint. So it decides for each call:
///
/// 1. It serves what needs no other member ([Rpc#isServedWhenWithdrawn]).
/// 2. It rejects any other call in a way that makes the client retry it, and sends GOAWAY.
/// 3. The client connects again, and that connection is delayed. A client with other endpoints has
///    its response by then.
/// 4. A call that comes back has nowhere else to go. It is served as if there were no withdrawal,
///    and so is the rest of its connection.
///
/// Watches and renewals of leases end when the withdrawal begins, and their clients resume them.
/// Thread-safe.
public final class Diversion {

  private final MemberContext member;
  private final DivertedCalls calls;
  private final Set<DivertedCall<?>> streams = ConcurrentHashMap.newKeySet();

  public Diversion(MemberContext member) {
    this.member = member;
    this.calls = new DivertedCalls(member.time()::nanoTime);
    member
        .withdrawal()
        .onChange(
            isWithdrawn -> {
              if (isWithdrawn) {
                streams.forEach(DivertedCall::endStream);
              }
            });
  }

  /// Notes a new gRPC connection, before its HTTP/2 handler is added.
  public void connected(Channel channel) {
    DivertedConnection.open(channel, calls, member.time(), member.withdrawal().isWithdrawn());
  }

  /// Puts the decision before the handler of a method. A stream that lasts until its client ends it
  /// is followed from its start, because a withdrawal may begin later.
  <Q extends Message, R> ServerCallHandler<ReceivedRequest<Q>, R> before(
      Rpc<Q, ?> rpc, ServerCallHandler<ReceivedRequest<Q>, R> next) {
    boolean isStream = DivertedCall.isEndlessStream(rpc);
    return (call, headers) -> {
      var http2 = isStream || member.withdrawal().isWithdrawn() ? GrpcConnection.of(call) : null;
      var connection = http2 == null ? null : DivertedConnection.of(http2.context().channel());
      if (http2 == null || connection == null || WhenWithdrawn.SERVE.isIn(headers)) {
        return next.startCall(call, headers);
      }
      var place = new DivertedCall.Place(member, connection, http2.context(), streams);
      return new DivertedCall<>(rpc, place, call, headers, next);
    };
  }
}
