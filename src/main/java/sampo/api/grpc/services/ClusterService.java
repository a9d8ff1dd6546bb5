package sampo.api.grpc.services;

import io.grpc.ServerServiceDefinition;
import sampo.api.grpc.call.ServiceBuilder;
import sampo.etcd.etcdserverpb.ClusterGrpc;
import sampo.service.Members;

/// `etcdserverpb.Cluster`.
public final class ClusterService {

  private ClusterService() {}

  public static ServerServiceDefinition create(Members members, ServiceBuilder.Context context) {
    return new ServiceBuilder(ClusterGrpc.SERVICE_NAME, context)
        .count(ClusterGrpc.getServiceDescriptor())
        .unary(ClusterGrpc.getMemberListMethod(), members::list)
        .unary(ClusterGrpc.getMemberAddMethod(), members::add)
        .unary(ClusterGrpc.getMemberRemoveMethod(), members::remove)
        .unary(ClusterGrpc.getMemberUpdateMethod(), members::update)
        .unary(ClusterGrpc.getMemberPromoteMethod(), members::promote)
        .build();
  }
}
