package sampo.api;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import sampo.monitoring.insight.Insight;
import sampo.monitoring.insight.Trace;
import sampo.service.request.Caller;
import sampo.service.request.Permissions;
import sampo.util.threads.Failures;

/// The one place between the transports and the services. It counts the requests of clients as load
/// and writes them to the audit log. Thread-safe.
///
/// A transport never calls a service itself: it passes the method to [#call], as
/// [MemberServices#call] does. Only the calls of gRPC, which end when the client has the response,
/// use [#begin] and end their trace themselves. `architecture.InterceptorRulesTest` fails for any
/// other path to a service or to the store.
public record Interceptor(Insight insight, Permissions permissions) {

  /// A unary method of a service.
  @FunctionalInterface
  public interface Method<Q, R> {
    CompletableFuture<R> call(Q request, Caller caller);
  }

  /// Calls a method of a service. The result completes on the thread of the caller, and also
  /// carries what the method throws.
  ///
  /// @param as the method of the API as which the request counts and is audited
  /// @param isLoad whether the request counts as load; it is audited either way
  public <Q extends Message, R extends Message> CompletableFuture<R> call(
      MethodDescriptor<Q, R> as, Q request, Caller caller, boolean isLoad, Method<Q, R> method) {
    int bytes = request.getSerializedSize();
    var trace = begin(Rpcs.of(as), request, caller, bytes, System.nanoTime(), isLoad);
    return serve(trace, request, caller, method);
  }

  /// As the other `call`, for a request outside of the API that has no content to observe.
  public <R extends Message> CompletableFuture<R> call(Caller caller, Method<Empty, R> method) {
    return serve(null, Empty.getDefaultInstance(), caller, method);
  }

  @SuppressWarnings("CatchingUnchecked") // every outcome is audited
  private static <Q, R extends Message> CompletableFuture<R> serve(
      @Nullable Trace trace, Q request, Caller caller, Method<Q, R> method) {
    CompletableFuture<R> served;
    try {
      served = method.call(request, caller);
    } catch (RuntimeException rejected) {
      served = CompletableFuture.failedFuture(rejected);
    }
    caller.completion().awaits(served);
    if (trace != null) {
      trace.awaits(served);
    }
    // A write completes on the thread that applies entries, which must not be held up.
    return served.whenCompleteAsync(
        (response, failure) -> end(trace, response, failure), caller.thread());
  }

  private static void end(
      @Nullable Trace trace, @Nullable MessageLite response, @Nullable Throwable failure) {
    if (trace != null) {
      trace.answered();
      var result =
          failure == null ? Trace.OK : String.valueOf(Failures.cause(failure).getMessage());
      trace.ended(response, result, response == null ? 0 : response.getSerializedSize());
    }
  }

  /// Starts the trace of a request, which the transport must end; null if nothing observes it.
  ///
  /// @param bytes the size of the request
  /// @param began when it arrived, as [System#nanoTime]
  public <Q extends Message> @Nullable Trace begin(
      Rpc<Q, ?> rpc, Q request, Caller caller, int bytes, long began, boolean isLoad) {
    boolean isAudited = insight.audit().isOn();
    if (!(isLoad ? insight.isOn() : isAudited)) {
      return null;
    }
    var client = Trace.Client.of(caller.address(), permissions.userOf(caller));
    var audited = isAudited ? rpc.auditedPart(request) : null;
    return insight.begin(rpc.name(), request, audited, client, bytes, began, !isLoad);
  }
}
