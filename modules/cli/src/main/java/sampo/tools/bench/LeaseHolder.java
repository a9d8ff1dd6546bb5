package sampo.tools.bench;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseGrantResponse;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.etcd.etcdserverpb.LeaseKeepAliveRequest;
import sampo.etcd.etcdserverpb.LeaseKeepAliveResponse;

/// A client with one lease and one renewal in flight. It sends the next renewal when the response
/// has arrived. If its stream ends, it grants a new lease.
///
/// All methods run on the event loop of its connection.
final class LeaseHolder {

  private static final Status LOST = Status.NOT_FOUND.withDescription("the lease has ended");

  private final KeepAlives work;
  private final Channel channel;
  private final Pacer pacer;

  LeaseHolder(KeepAlives work, Channel channel, Pacer pacer) {
    this.work = work;
    this.channel = channel;
    this.pacer = pacer;
  }

  /// Grants the lease, and then renews it until the run is over.
  void begin() {
    ClientCall<LeaseGrantRequest, LeaseGrantResponse> call =
        channel.newCall(LeaseGrpc.getLeaseGrantMethod(), CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          private long lease;

          @Override
          public void onMessage(LeaseGrantResponse granted) {
            lease = granted.getID();
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            if (status.isOk()) {
              new Renewals(lease).next();
            } else {
              failed(status);
            }
          }
        },
        new Metadata());
    call.request(2);
    call.sendMessage(LeaseGrantRequest.newBuilder().setTTL(work.ttlSeconds()).build());
    call.halfClose();
  }

  private void failed(Status status) {
    if (pacer.countFailure(status)) {
      pacer.retry(this::begin);
    } else {
      pacer.end();
    }
  }

  /// The keep-alive stream of one lease.
  private final class Renewals extends ClientCall.Listener<LeaseKeepAliveResponse> {
    private final LeaseKeepAliveRequest renewal;
    private final ClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call;

    private Renewals(long lease) {
      renewal = LeaseKeepAliveRequest.newBuilder().setID(lease).build();
      call = channel.newCall(LeaseGrpc.getLeaseKeepAliveMethod(), CallOptions.DEFAULT);
      call.start(this, new Metadata());
      call.request(1);
    }

    private void next() {
      if (!pacer.next(() -> call.sendMessage(renewal))) {
        call.halfClose();
      }
    }

    @Override
    public void onMessage(LeaseKeepAliveResponse renewed) {
      pacer.count(renewed.getTTL() > 0 ? Status.OK : LOST);
      call.request(1);
      next();
    }

    /// After the end of the run this is the answer to `halfClose`, otherwise a failure.
    @Override
    public void onClose(Status status, Metadata trailers) {
      failed(status);
    }
  }
}
