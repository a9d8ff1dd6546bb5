package sampo.api.grpc.call;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.grpc.ServerCall;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;
import sampo.api.Interceptor;
import sampo.insight.Trace;
import sampo.service.request.Caller;
import sampo.service.request.MemberContext;

/// Passes the calls of gRPC and of the JSON gateway through the [Interceptor].
final class CallTraces {

  private CallTraces() {}

  /// Begins to observe a call; null if the member observes none.
  ///
  /// @param request its first message
  /// @param bytes the size of the request
  /// @param began when the call began, as [System#nanoTime]
  /// @param waits whether the call may wait for other clients, so that its time says nothing
  static @Nullable Trace begin(
      MemberContext member,
      ServerCall<?, ?> call,
      Message request,
      Caller caller,
      int bytes,
      long began,
      boolean waits) {
    var interceptor = new Interceptor(member.insight(), member.permissions());
    if (!interceptor.observes(!waits)) {
      return null;
    }
    var kind = String.valueOf(call.getMethodDescriptor().getBareMethodName());
    return interceptor.begin(kind, request, caller, bytes, began, !waits);
  }

  /// Ends a trace.
  ///
  /// @param response null if there is none
  /// @param bytes the size of the response
  static void end(Trace trace, Status status, @Nullable MessageLite response, int bytes) {
    trace.ended(response, result(status), bytes);
  }

  /// The text of etcd's error, or the name of the status.
  static String result(Status status) {
    var text = status.getDescription();
    return status.isOk() || text == null ? status.getCode().name() : text;
  }
}
