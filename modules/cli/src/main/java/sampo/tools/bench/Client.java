package sampo.tools.bench;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;

/// A client with one request in flight. It sends the next request when the response has arrived.
///
/// The client is the listener of its own calls, which follow one another on the event loop of its
/// connection.
final class Client extends ClientCall.Listener<byte[]> {

  private final Workload workload;
  private final Channel channel;
  private final Pacer pacer;

  Client(Workload workload, Channel channel, Pacer pacer) {
    this.workload = workload;
    this.channel = channel;
    this.pacer = pacer;
  }

  /// Sends the next request when it is due, or ends this client.
  void next() {
    if (!pacer.next(this::send)) {
      pacer.end();
    }
  }

  private void send() {
    ClientCall<byte[], byte[]> call = channel.newCall(workload.method(), CallOptions.DEFAULT);
    call.start(this, new Metadata());
    call.request(2);
    call.sendMessage(workload.requests().get());
    call.halfClose();
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    pacer.count(status);
    if (status.isOk()) {
      next();
    } else {
      pacer.retry(this::next);
    }
  }
}
