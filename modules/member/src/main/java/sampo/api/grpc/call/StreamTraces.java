package sampo.api.grpc.call;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.Deque;
import sampo.etcd.etcdserverpb.WatchRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.monitoring.insight.Trace;
import sampo.service.request.Caller;

/// Observes a stream. A stream that ends after its last response is one request. Of a stream of
/// watchers, the creation of each watcher is one. Renewals of leases are not observed.
final class StreamTraces<Q extends Message> {

  private final ServedMethod<Q> method;
  private final Caller caller;

  /// The requests that wait for their response, or for the end of the stream.
  private final Deque<Trace> open = new ArrayDeque<>();

  private long sentBytes;

  StreamTraces(ServedMethod<Q> method, Caller caller) {
    this.method = method;
    this.caller = caller;
  }

  /// The client has sent a request.
  void received(Q request, int bytes) {
    boolean isWhole = !method.rpc().takesStream();
    if (isWhole || (request instanceof WatchRequest watch && watch.hasCreateRequest())) {
      var trace = method.trace(request, caller, bytes, method.member().time().nanoTime(), isWhole);
      if (trace != null) {
        open.add(trace);
      }
    }
  }

  /// A response was sent. Watchers are created in the order of their requests.
  void sent(MessageLite response) {
    sentBytes += response.getSerializedSize();
    if (open.isEmpty()) {
      return;
    }
    if (!(response instanceof WatchResponse watch)) {
      open.element().sent(response);
    } else if (watch.getCreated()) {
      open.remove().ended(watch, watch.getCanceled() ? watch.getCancelReason() : Trace.OK, 0);
    }
  }

  /// The stream has ended.
  void ended(Status status) {
    for (var trace = open.poll(); trace != null; trace = open.poll()) {
      trace.ended(null, GrpcStatus.text(status), (int) Math.min(sentBytes, Integer.MAX_VALUE));
    }
  }
}
