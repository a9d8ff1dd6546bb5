package sampo.cli.kv;

import io.grpc.StatusRuntimeException;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.etcd.etcdserverpb.LeaseRevokeRequest;
import sampo.tools.client.Connection;
import sampo.tools.client.NoMemberResponds;

/// A lease that lives as long as this command: its keys, such as a lock, are deleted when the
/// command ends, or when it has been cut off for the time of the lease.
final class HeldLease implements AutoCloseable {

  /// The TTL of a session of etcd's client.
  static final int DEFAULT_SECONDS = 60;

  private final Connection cluster;
  private final long id;
  private final Thread renewal;

  HeldLease(Connection cluster, long seconds) {
    this.cluster = cluster;
    var request = LeaseGrantRequest.newBuilder().setTTL(seconds).build();
    id = cluster.write(LeaseGrpc.getLeaseGrantMethod(), request).getID();
    renewal = Thread.ofVirtual().name("renewal").start(this::renew);
  }

  private void renew() {
    try {
      new Renewal(cluster, id).run(_ -> {});
    } catch (InterruptedException | NoMemberResponds | StatusRuntimeException ended) {
      // The owner notices that the thread has ended.
    }
  }

  long id() {
    return id;
  }

  /// Waits until the lease has ended.
  void awaitEnd() throws InterruptedException {
    renewal.join();
  }

  /// Revokes the lease.
  @Override
  public void close() {
    renewal.interrupt();
    boolean wasInterrupted = Thread.interrupted();
    try {
      // A second revocation does no harm, so it may go to the next member like a read.
      var _ =
          cluster.read(
              LeaseGrpc.getLeaseRevokeMethod(), LeaseRevokeRequest.newBuilder().setID(id).build());
    } catch (NoMemberResponds | StatusRuntimeException unreachable) {
      // Then it ends by itself.
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
