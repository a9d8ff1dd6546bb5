package sampo.api;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import sampo.insight.Insight;
import sampo.insight.Trace;
import sampo.service.request.Caller;
import sampo.service.request.Permissions;
import sampo.threads.Failures;

/// The one place between the transports and the services. It counts the requests of clients as load
/// and writes them to the audit log. Thread-safe.
///
/// A transport never calls a service itself: it passes the method to [#call]. Only the calls of
/// gRPC, which end when the client has the response, use [#begin] and end their trace themselves.
/// `architecture.InterceptorRulesTest` fails for any other path to a service or to the store.
public record Interceptor(Insight insight, Permissions permissions) {

  /// A unary method of a service.
  @FunctionalInterface
  public interface Method<Q, R> {
    CompletableFuture<R> call(Q request, Caller caller);
  }

  /// Calls a method of a service. The result completes on the thread of the caller, and also
  /// carries what the method throws.
  ///
  /// @param kind the name of the method in etcd's API, such as `Put`
  /// @param isLoad whether the request counts as load; it is audited either way
  @SuppressWarnings("CatchingUnchecked") // every outcome is audited
  public <Q extends Message, R extends MessageLite> CompletableFuture<R> call(
      String kind, Q request, Caller caller, boolean isLoad, Method<Q, R> method) {
    var trace =
        observes(isLoad)
            ? begin(kind, request, caller, request.getSerializedSize(), System.nanoTime(), isLoad)
            : null;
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

  /// Whether a request needs a trace.
  public boolean observes(boolean isLoad) {
    return isLoad ? insight.isOn() : insight.audit().isOn();
  }

  /// Starts the trace of a request, which the transport must end.
  ///
  /// @param bytes the size of the request
  /// @param began when it arrived, as [System#nanoTime]
  public Trace begin(
      String kind, Message request, Caller caller, int bytes, long began, boolean isLoad) {
    var client = Trace.Client.of(caller.address(), permissions.userOf(caller));
    return insight.begin(kind, request, client, bytes, began, !isLoad);
  }
}
