package sampo.cli.transfer;

import java.io.PrintWriter;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.AlarmRequest;
import sampo.etcd.etcdserverpb.AlarmType;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.monitoring.insight.Diagnosis;
import sampo.tools.client.Connection;

/// Ends all changes of keys and leases in a cluster of etcd or Sampo, by a CORRUPT alarm. The alarm
/// is an entry of the log, so it binds every member and outlasts restarts. NOSPACE would still let
/// keys be deleted and leases expire.
final class WriteFence {

  private WriteFence() {}

  /// Returns when the member at an endpoint has applied the last change of its cluster.
  static void raise(Connection cluster, String endpoint, PrintWriter err) {
    // A request that fails may have taken effect too.
    err.println(
        "fencing the cluster of %s: it rejects changes of keys and leases until sampo alarm disarm"
            .formatted(endpoint));
    err.flush();
    var alarm =
        AlarmRequest.newBuilder()
            .setAction(AlarmRequest.AlarmAction.ACTIVATE)
            .setAlarm(AlarmType.CORRUPT)
            .setMemberID(Diagnosis.FENCE_MEMBER);
    var _ = cluster.at(endpoint, MaintenanceGrpc.getAlarmMethod(), alarm.build());
    var linearizable = RangeRequest.newBuilder().setKey(KeyRange.ZERO_BYTE).setCountOnly(true);
    var _ = cluster.at(endpoint, KVGrpc.getRangeMethod(), linearizable.build());
  }
}
