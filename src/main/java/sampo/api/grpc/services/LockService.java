package sampo.api.grpc.services;

import io.grpc.ServerServiceDefinition;
import sampo.api.grpc.call.ServiceBuilder;
import sampo.etcd.v3lockpb.LockGrpc;
import sampo.service.locks.Locks;

/// `v3lockpb.Lock`.
public final class LockService {

  private LockService() {}

  public static ServerServiceDefinition create(Locks locks, ServiceBuilder.Context context) {
    return new ServiceBuilder(LockGrpc.SERVICE_NAME, context)
        .count(LockGrpc.getServiceDescriptor())
        .blockingUnary(LockGrpc.getLockMethod(), locks::lock)
        .unary(LockGrpc.getUnlockMethod(), locks::unlock)
        .build();
  }
}
