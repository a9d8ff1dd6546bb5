package sampo.api.grpc.services;

import io.grpc.ServerServiceDefinition;
import sampo.api.grpc.call.ServiceBuilder;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.service.Leases;

/// `etcdserverpb.Lease`.
public final class LeaseService {

  private LeaseService() {}

  public static ServerServiceDefinition create(Leases leases, ServiceBuilder.Context context) {
    return new ServiceBuilder(LeaseGrpc.SERVICE_NAME, context)
            .count(LeaseGrpc.getServiceDescriptor())
            .unary(LeaseGrpc.getLeaseGrantMethod(), leases::grant)
            .unary(LeaseGrpc.getLeaseRevokeMethod(), leases::revoke)
            .stream(LeaseGrpc.getLeaseKeepAliveMethod(), leases::keepAlive)
            .unary(LeaseGrpc.getLeaseTimeToLiveMethod(), leases::timeToLive)
            .unary(LeaseGrpc.getLeaseLeasesMethod(), leases::leases)
            .build();
  }
}
