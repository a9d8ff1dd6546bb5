package sampo.client.transport;

import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;

/// Notes whether a call has left this process. A write that has not is safe to send again.
final class SentCall extends ClientStreamTracer.Factory {

  private volatile boolean isSent;

  @Override
  public ClientStreamTracer newClientStreamTracer(
      ClientStreamTracer.StreamInfo info, Metadata headers) {
    return new ClientStreamTracer() {
      @Override
      public void outboundHeaders() {
        isSent = true;
      }
    };
  }

  boolean isSent() {
    return isSent;
  }
}
