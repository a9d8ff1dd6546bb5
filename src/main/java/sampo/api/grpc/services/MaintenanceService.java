package sampo.api.grpc.services;

import io.grpc.ServerServiceDefinition;
import sampo.api.grpc.call.ServiceBuilder;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.service.Maintenance;

/// `etcdserverpb.Maintenance`.
public final class MaintenanceService {

  private MaintenanceService() {}

  public static ServerServiceDefinition create(
      Maintenance maintenance, ServiceBuilder.Context context) {
    return new ServiceBuilder(MaintenanceGrpc.SERVICE_NAME, context)
        .count(MaintenanceGrpc.getServiceDescriptor())
        .unary(MaintenanceGrpc.getStatusMethod(), (_, caller) -> maintenance.status(caller))
        .unary(MaintenanceGrpc.getAlarmMethod(), maintenance::alarm)
        .unary(MaintenanceGrpc.getDefragmentMethod(), maintenance::defragment)
        .unary(MaintenanceGrpc.getHashMethod(), maintenance::hash)
        .unary(MaintenanceGrpc.getHashKVMethod(), maintenance::hashKv)
        .finiteStreamOnLearners(MaintenanceGrpc.getSnapshotMethod(), maintenance::snapshot)
        .unary(MaintenanceGrpc.getMoveLeaderMethod(), maintenance::moveLeader)
        .unary(MaintenanceGrpc.getDowngradeMethod(), maintenance::downgrade)
        .build();
  }
}
