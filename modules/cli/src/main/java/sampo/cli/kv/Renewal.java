package sampo.cli.kv;

import io.grpc.StatusRuntimeException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.etcd.etcdserverpb.LeaseKeepAliveRequest;
import sampo.etcd.etcdserverpb.LeaseKeepAliveResponse;
import sampo.net.RetryPolicy;
import sampo.tools.client.Connection;
import sampo.tools.client.NoMemberResponds;

/// Keeps a lease alive: renews it after each third of its time. If no member answers, it tries
/// again until the lease must have ended.
record Renewal(Connection cluster, long lease) {

  /// Renews the lease. The response has the time 0 if the lease has ended.
  LeaseKeepAliveResponse once() {
    return cluster.read(
        LeaseGrpc.getLeaseKeepAliveMethod(),
        LeaseKeepAliveRequest.newBuilder().setID(lease).build());
  }

  /// Renews the lease until it has ended.
  void run(Consumer<LeaseKeepAliveResponse> renewed) throws InterruptedException {
    long end = Long.MAX_VALUE;
    while (true) {
      long sent = System.nanoTime();
      try {
        var response = once();
        if (response.getTTL() <= 0) {
          return;
        }
        renewed.accept(response);
        end = sent + TimeUnit.SECONDS.toNanos(response.getTTL());
        TimeUnit.MILLISECONDS.sleep(response.getTTL() * 1000 / 3);
      } catch (NoMemberResponds | StatusRuntimeException failed) {
        if (end == Long.MAX_VALUE || !Connection.isRetryable(RetryPolicy.RENEWAL, failed)) {
          throw failed;
        }
        if (System.nanoTime() - end > 0) {
          return;
        }
        Connection.pause();
      }
    }
  }
}
