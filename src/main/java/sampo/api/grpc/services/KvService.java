package sampo.api.grpc.services;

import io.grpc.ServerServiceDefinition;
import sampo.api.grpc.call.ServiceBuilder;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.service.Kv;

/// `etcdserverpb.KV`.
public final class KvService {

  private KvService() {}

  public static ServerServiceDefinition create(Kv kv, ServiceBuilder.Context context) {
    return new ServiceBuilder(KVGrpc.SERVICE_NAME, context)
        .count(KVGrpc.getServiceDescriptor())
        .chunkedUnary(KVGrpc.getRangeMethod(), kv::range)
        .finiteStream(KVGrpc.getRangeStreamMethod(), kv::rangeStream)
        .unary(KVGrpc.getPutMethod(), kv::put)
        .chunkedUnary(KVGrpc.getDeleteRangeMethod(), kv::deleteRange)
        .chunkedUnary(KVGrpc.getTxnMethod(), kv::txn)
        .unary(KVGrpc.getCompactMethod(), kv::compact)
        .build();
  }
}
