package sampo.api.grpc.call;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.netty.InternalGracefulServerCloseCommand;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.util.AttributeKey;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import sampo.api.Rpc;
import sampo.etcd.etcdserverpb.AuthenticateRequest;
import sampo.net.WhenWithdrawn;
import sampo.raft.impairment.DivertedCalls;
import sampo.raft.impairment.DivertedCalls.Retries;
import sampo.service.request.MemberContext;

/// A connection during one withdrawal. Used on its event loop only.
///
/// The single retry of grpc-java may hit this member again if other calls run beside it. So that
/// library also gets GOAWAY, but only after its calls have stayed away: a client with one endpoint,
/// or behind a load balancer, might not get another connection.
///
/// A retry of grpc-java has the same headers and bytes as a new, equal request. When such a request
/// follows a rejection, the member cannot tell which of two clients has sent it:
///
/// - A client with one endpoint is retrying. A second rejection would fail its call, and GOAWAY
///   would take its only connection.
/// - A client with several endpoints was served elsewhere, and sends its next request. Accepting
///   that request makes it wait.
///
/// The member accepts the request, as etcd does, unless the client sends the header
/// `sampo-when-withdrawn: LEAVE`.
final class DivertedConnection {

  /// The only error after which etcd's Go client retries a write.
  static final Status GO_RETRIES =
      Status.UNAVAILABLE.withDescription("there is no connection available");

  /// The time that a client gets to send a retry, beside that of the network. A later one is still
  /// served, but may wait for the end of the withdrawal.
  private static final Duration JAVA_COMES_BACK = Duration.ofMillis(150);

  private static final Duration GO_COMES_BACK = Duration.ofSeconds(1);

  private static final AttributeKey<Boolean> READS_LOCALLY = AttributeKey.valueOf("reads-locally");

  private final GrpcConnection connection;
  private final MemberContext member;
  private final HeldConnections held;
  private final DivertedCalls calls = new DivertedCalls();

  /// The calls that have stayed away, less those that have come back.
  private int balance;

  private boolean isClosing;

  DivertedConnection(GrpcConnection connection, MemberContext member, HeldConnections held) {
    this.connection = connection;
    this.member = member;
    this.held = held;
  }

  /// Notes a serializable read, at any time. Its connection is of use without a quorum, and stays.
  static void noteLocalRead(GrpcConnection connection) {
    connection.context().channel().attr(READS_LOCALLY).set(true);
  }

  boolean hasOtherEndpoints() {
    return isClosing || balance > 0;
  }

  /// Sends a call away, unless it may be out of retries ([DivertedCalls#sendsAway]).
  boolean sendsAway(DivertibleCall call, Message request, Retries retries) {
    boolean isJava = ClientLibrary.of(call.headers()) == ClientLibrary.JAVA;
    // The Go client logs in with equal requests, once for each stream that this member has ended.
    if (WhenWithdrawn.LEAVE.isIn(call.headers())
        || (!isJava && request instanceof AuthenticateRequest && hasOtherEndpoints())) {
      if (isJava) {
        goAway();
      }
      reject(call, retries);
      return true;
    }
    var timeout = CallChecks.timeout(call.headers());
    if (!calls.sendsAway(request.hashCode(), retries, timeout, member.time().nanoTime())) {
      return false;
    }
    reject(call, retries);
    Duration wait = isJava ? JAVA_COMES_BACK : GO_COMES_BACK;
    if (call.rpc() instanceof Rpc.Unary && timeout.orElse(Long.MAX_VALUE) > wait.toNanos() / 2) {
      var staysAway = calls.staysAway(request.hashCode());
      afterClientHad(wait, () -> count(staysAway.getAsBoolean(), isJava));
    }
    return true;
  }

  /// gRPC itself retries after REFUSED_STREAM, which says that the call had no effect
  /// (https://www.rfc-editor.org/rfc/rfc9113#section-8.7).
  private void reject(DivertibleCall call, Retries retries) {
    switch (retries) {
      case MANY -> call.reject(GO_RETRIES);
      case ONCE -> {
        int streamId = Objects.requireNonNull(call.stream()).id();
        connection.context().executor().execute(() -> reset(streamId));
      }
    }
  }

  /// Silence is evidence only between two round trips: the first shows that the client has the
  /// rejection, and the second that no retry is on its way. So a slow link decides nothing.
  private void afterClientHad(Duration wait, Runnable task) {
    var loop = connection.context().executor();
    Runnable second = () -> Pings.of(connection).afterRoundTrip(task);
    Runnable pause = () -> member.time().schedule(wait, loop, second);
    loop.execute(() -> Pings.of(connection).afterRoundTrip(pause));
  }

  private void count(boolean hasStayedAway, boolean isJava) {
    balance += hasStayedAway ? 1 : -1;
    if (isJava && balance > 0 && !connection.context().channel().hasAttr(READS_LOCALLY)) {
      goAway();
    }
  }

  /// The client begins no more calls here. Only `Long.MAX_VALUE` lets those that run go on.
  private void goAway() {
    var channel = connection.context().channel();
    if (!isClosing && channel.isActive() && member.withdrawal().isWithdrawn()) {
      isClosing = true;
      held.expect(channel);
      var _ =
          channel.writeAndFlush(
              InternalGracefulServerCloseCommand.create(
                  "withdrawn", Long.MAX_VALUE, TimeUnit.NANOSECONDS));
    }
  }

  /// gRPC's server has no such operation, and is told that the client has cancelled the call.
  private void reset(int streamId) {
    var handler = connection.handler();
    var http2 = connection.context();
    if (handler.connection().stream(streamId) == null) {
      return;
    }
    try {
      handler.decoder().frameListener().onRstStreamRead(http2, streamId, Http2Error.CANCEL.code());
      var _ =
          handler.resetStream(
              http2, streamId, Http2Error.REFUSED_STREAM.code(), http2.newPromise());
      http2.flush();
    } catch (Http2Exception tooManyResets) {
      handler.onError(http2, false, tooManyResets);
    }
  }
}
