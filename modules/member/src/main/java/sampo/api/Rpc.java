package sampo.api;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import sampo.monitoring.audit.AuditedRequest;
import sampo.service.request.Caller;
import sampo.service.request.RequestListener;
import sampo.service.request.ResponseStream;

/// A row of [Rpcs]: all that the transports, the metrics and the audit log know about a method of
/// the API. Only that class changes a row, before it publishes it.
///
/// @param <Q> the request
/// @param <R> the response
public abstract sealed class Rpc<Q extends Message, R extends Message> {

  /// How the calls of a method end.
  public enum Kind {
    /// With the last response, which comes within a timeout.
    FINITE,
    /// As [#FINITE], and a large response is sent in chunks. The service gets the caller's
    /// [sampo.service.request.Caller.Chunks], and its response is sent unchanged.
    CHUNKED,
    /// The call may last without limit, as a lock or a watch does. It holds none of the memory that
    /// others wait for, and a shutdown ends it instead of awaiting it.
    ENDLESS
  }

  /// A method with one request and one response.
  public static final class Unary<Q extends Message, R extends Message> extends Rpc<Q, R> {
    private final Function<MemberServices, Interceptor.Method<Q, R>> service;

    Unary(
        MethodDescriptor<Q, R> method,
        Kind kind,
        Function<MemberServices, Interceptor.Method<Q, R>> service) {
      super(method, kind);
      this.service = service;
    }

    /// The method that serves the requests at a member.
    public Interceptor.Method<Q, R> in(MemberServices services) {
      return service.apply(services);
    }
  }

  /// A method with a stream of responses, and one request or a stream of them.
  public static final class Streaming<Q extends Message, R extends Message> extends Rpc<Q, R> {
    private final Function<MemberServices, Opener<Q, R>> service;

    Streaming(
        MethodDescriptor<Q, R> method, Kind kind, Function<MemberServices, Opener<Q, R>> service) {
      super(method, kind);
      this.service = service;
    }

    /// The method that opens the streams at a member.
    public Opener<Q, R> in(MemberServices services) {
      return service.apply(services);
    }
  }

  /// A streaming method of a service.
  @FunctionalInterface
  public interface Opener<Q, R> {

    /// Opens a stream, and returns the listener for its requests and its end.
    RequestListener<Q> open(ResponseStream<R> client, Caller caller);
  }

  private final MethodDescriptor<Q, R> method;
  private final String name;
  private final Q emptyRequest;
  private final Kind kind;
  private List<String> paths = List.of();
  private Predicate<Q> byLearners = _ -> false;
  private Predicate<Q> whenWithdrawn = _ -> false;
  private boolean isRenewal;
  private boolean isEssential;
  private Function<Q, @Nullable AuditedRequest> audit = _ -> null;

  private Rpc(MethodDescriptor<Q, R> method, Kind kind) {
    this.method = method;
    this.name = requireNonNull(method.getBareMethodName());
    var requests = (PrototypeMarshaller<Q>) method.getRequestMarshaller();
    this.emptyRequest = requireNonNull(requests.getMessagePrototype());
    this.kind = kind;
  }

  /// Sets the paths of the JSON gateway, below `/v3/`.
  Rpc<Q, R> at(String... below) {
    paths = List.of(below);
    return this;
  }

  /// Sets the requests that a learner serves. A stream is decided before its first request, by an
  /// empty one.
  Rpc<Q, R> servedByLearners(Predicate<Q> requests) {
    byLearners = requests;
    return this;
  }

  /// Sets the requests that need no other member, and that a withdrawn member therefore serves.
  Rpc<Q, R> servedWhenWithdrawn(Predicate<Q> requests) {
    whenWithdrawn = requests;
    return this;
  }

  /// Marks the renewal of leases, which only asks the leader, and needs no disk and no entries.
  Rpc<Q, R> asRenewal() {
    isRenewal = true;
    return this;
  }

  /// Marks a method that is served at the limits of memory and connections: clients need it to keep
  /// their leases, or operators to find the cause.
  Rpc<Q, R> essential() {
    isEssential = true;
    return this;
  }

  /// Sets what the audit log records of a request; null for nothing.
  Rpc<Q, R> audited(Function<Q, @Nullable AuditedRequest> part) {
    audit = part;
    return this;
  }

  /// The method as its proto file declares it.
  public MethodDescriptor<Q, R> method() {
    return method;
  }

  /// The name in metrics, statistics and the audit log, such as `Put`.
  public String name() {
    return name;
  }

  /// A request without fields, from which others are parsed or built.
  public Q emptyRequest() {
    return emptyRequest;
  }

  /// The parser of the requests.
  @SuppressWarnings("unchecked") // the parser of a message returns messages of its type
  public Parser<Q> parser() {
    return (Parser<Q>) emptyRequest.getParserForType();
  }

  public Kind kind() {
    return kind;
  }

  public boolean isEndless() {
    return kind == Kind.ENDLESS;
  }

  /// Whether a client may send more than one request in a call.
  public boolean takesStream() {
    return !method.getType().clientSendsOneMessage();
  }

  /// The paths of the JSON gateway, below `/v3/`.
  public List<String> paths() {
    return paths;
  }

  public boolean isServedByLearners(Q request) {
    return byLearners.test(request);
  }

  public boolean isServedWhenWithdrawn(Q request) {
    return whenWithdrawn.test(request);
  }

  public boolean isEssential() {
    return isEssential;
  }

  public boolean isRenewal() {
    return isRenewal;
  }

  /// The part of a request for the audit log; null if it is not recorded.
  public @Nullable AuditedRequest auditedPart(Q request) {
    return audit.apply(request);
  }
}
