package sampo.api.grpc.services;

import io.grpc.ServerServiceDefinition;
import sampo.api.grpc.call.ServiceBuilder;
import sampo.etcd.etcdserverpb.WatchGrpc;
import sampo.service.Watches;

/// `etcdserverpb.Watch`.
public final class WatchService {

  private WatchService() {}

  public static ServerServiceDefinition create(Watches watches, ServiceBuilder.Context context) {
    return new ServiceBuilder(WatchGrpc.SERVICE_NAME, context)
        .stream(WatchGrpc.getWatchMethod(), watches::open).build();
  }
}
