package sampo.api.grpc.call;

import com.google.protobuf.Message;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.netty.channel.ChannelHandlerContext;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import sampo.api.Rpc;
import sampo.etcd.EtcdError;
import sampo.net.WhenWithdrawn;
import sampo.raft.impairment.DivertedCalls;
import sampo.service.request.MemberContext;

/// A call that [Diversion] may send away. The decision is made at its first request, which no
/// service sees if the call is diverted. It runs on the event loop of its connection.
final class DivertedCall<Q extends Message>
    extends ForwardingServerCallListener<ReceivedRequest<Q>> {

  /// The only error after which etcd's Go client retries a write, up to 100 times. gRPC itself
  /// retries only once, which may hit another withdrawn member.
  private static final Status GO_RETRIES =
      Status.UNAVAILABLE.withDescription("there is no connection available");

  private static final Metadata.Key<String> TIMEOUT =
      Metadata.Key.of("grpc-timeout", Metadata.ASCII_STRING_MARSHALLER);

  /// The surroundings of a call.
  ///
  /// @param http2 the context of gRPC's handler of the connection
  /// @param streams the streams that end at a withdrawal
  record Place(
      MemberContext member,
      DivertedConnection connection,
      ChannelHandlerContext http2,
      Set<DivertedCall<?>> streams) {}

  private enum Stage {
    UNDECIDED,
    SERVED,
    DIVERTED
  }

  private final Rpc<Q, ?> rpc;
  private final Place place;
  private final ServerCall<?, ?> call;
  private final Metadata headers;
  private final int streamId;
  private final long beganNanos;
  private final ServerCall.Listener<ReceivedRequest<Q>> service;

  /// Whether the service would reject the stream before its first request, for lack of a leader.
  private final boolean lacksLeader;

  private Stage stage = Stage.UNDECIDED;

  <R> DivertedCall(
      Rpc<Q, ?> rpc,
      Place place,
      ServerCall<ReceivedRequest<Q>, R> call,
      Metadata headers,
      ServerCallHandler<ReceivedRequest<Q>, R> next) {
    this.rpc = rpc;
    this.place = place;
    this.call = call;
    this.headers = headers;
    this.beganNanos = place.member.time().nanoTime();
    var handler = (GrpcHttp2ConnectionHandler) place.http2.handler();
    this.streamId = handler.connection().remote().lastStreamCreated();
    this.lacksLeader =
        isStream()
            && place.member.withdrawal().isWithdrawn()
            && CallChecks.requiresLeader(headers)
            && !place.member.hasLeader();
    this.service = lacksLeader ? new ServerCall.Listener<>() {} : next.startCall(call, headers);
    if (lacksLeader) {
      call.request(1);
    }
  }

  @Override
  protected ServerCall.Listener<ReceivedRequest<Q>> delegate() {
    return service;
  }

  static boolean isEndlessStream(Rpc<?, ?> rpc) {
    return rpc.isEndless() && rpc instanceof Rpc.Streaming;
  }

  private boolean isStream() {
    return isEndlessStream(rpc);
  }

  @Override
  public void onMessage(ReceivedRequest<Q> message) {
    if (stage == Stage.UNDECIDED) {
      // Registered first, so that a withdrawal that begins now either ends or diverts the stream.
      if (isStream()) {
        place.streams.add(this);
      }
      boolean isDiverted = place.member.withdrawal().isWithdrawn() && divert(message);
      stage = isDiverted ? Stage.DIVERTED : Stage.SERVED;
      if (lacksLeader && !isDiverted) {
        call.close(GrpcStatus.of(EtcdError.NO_LEADER), new Metadata());
      }
    }
    if (stage == Stage.SERVED) {
      service.onMessage(message);
    }
  }

  /// @return false if the call is to be served
  private boolean divert(ReceivedRequest<Q> request) {
    // The service reports a malformed request.
    var message = request.decode().message();
    if (message == null || rpc.isServedWhenWithdrawn(message)) {
      return false;
    }
    boolean isImpaired = place.member.withdrawal().isImpaired();
    var identity = identity(request);
    boolean isGo = CallChecks.namesVersion(headers);
    // Sampo's own clients choose among their members, and take this error as the sign to do so.
    if (WhenWithdrawn.REJECT.isIn(headers)
        || (!isGo && identity.deadline().isPresent() && CallChecks.requiresLeader(headers))) {
      return isImpaired && reject(GrpcStatus.of(EtcdError.NO_LEADER));
    }
    if (hasNoOtherEndpoint(identity, isImpaired)) {
      return false;
    }
    place.connection.sendAway(identity);
    if (!isGo || isStream() || !reject(GO_RETRIES)) {
      place.http2.executor().execute(() -> DivertedConnection.refuse(place.http2, streamId));
    }
    return true;
  }

  /// Only a deadline tells a retry from the next of many equal requests. Without one, a call is
  /// served where a wrong guess is rare or harmless: as a stream, or at a member that works again.
  private boolean hasNoOtherEndpoint(DivertedCalls.Call identity, boolean isImpaired) {
    if (place.connection.staysWith(identity)) {
      return true;
    }
    if (!place.connection.isRetry(identity)) {
      return false;
    }
    if (identity.deadline().isPresent()) {
      place.connection.keepFor(identity);
      return true;
    }
    return isStream() || !isImpaired;
  }

  private DivertedCalls.Call identity(ReceivedRequest<?> request) {
    return new DivertedCalls.Call(
        place.connection.host(),
        call.getMethodDescriptor().getFullMethodName().hashCode()
            ^ Arrays.hashCode(request.encoded()),
        deadline());
  }

  /// The deadline by the member's clock; that of gRPC's context follows the system's. gRPC has
  /// already rejected a malformed header.
  private OptionalLong deadline() {
    String timeout = headers.get(TIMEOUT);
    if (timeout == null) {
      return OptionalLong.empty();
    }
    int digits = timeout.length() - 1;
    var unit =
        switch (timeout.charAt(digits)) {
          case 'H' -> TimeUnit.HOURS;
          case 'M' -> TimeUnit.MINUTES;
          case 'S' -> TimeUnit.SECONDS;
          case 'm' -> TimeUnit.MILLISECONDS;
          case 'u' -> TimeUnit.MICROSECONDS;
          default -> TimeUnit.NANOSECONDS;
        };
    return OptionalLong.of(beganNanos + unit.toNanos(Long.parseLong(timeout, 0, digits, 10)));
  }

  /// @return false if no service has taken the call
  private boolean reject(Status status) {
    if (service instanceof ArrivingCall served) {
      served.reject(status);
      return true;
    }
    return false;
  }

  /// Ends a stream as at a shutdown, after which clients resume it. May be called on any thread.
  void endStream() {
    place.http2.executor().execute(this::endIfServed);
  }

  private void endIfServed() {
    if (stage == Stage.SERVED) {
      var _ = reject(GrpcStatus.of(EtcdError.STOPPED));
    }
  }

  @Override
  public void onHalfClose() {
    if (stage == Stage.UNDECIDED && lacksLeader) {
      call.close(GrpcStatus.of(EtcdError.NO_LEADER), new Metadata());
    } else if (stage != Stage.DIVERTED) {
      service.onHalfClose();
    }
  }

  @Override
  public void onCancel() {
    place.streams.remove(this);
    service.onCancel();
  }

  @Override
  public void onComplete() {
    place.streams.remove(this);
    service.onComplete();
  }
}
