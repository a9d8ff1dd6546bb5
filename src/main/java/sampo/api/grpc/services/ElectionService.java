package sampo.api.grpc.services;

import io.grpc.ServerServiceDefinition;
import sampo.api.grpc.call.ServiceBuilder;
import sampo.etcd.v3electionpb.ElectionGrpc;
import sampo.service.locks.Elections;

/// `v3electionpb.Election`.
public final class ElectionService {

  private ElectionService() {}

  public static ServerServiceDefinition create(
      Elections elections, ServiceBuilder.Context context) {
    return new ServiceBuilder(ElectionGrpc.SERVICE_NAME, context)
            .count(ElectionGrpc.getServiceDescriptor())
            .blockingUnary(ElectionGrpc.getCampaignMethod(), elections::campaign)
            .unary(ElectionGrpc.getProclaimMethod(), elections::proclaim)
            .unary(ElectionGrpc.getLeaderMethod(), elections::leader)
            .stream(ElectionGrpc.getObserveMethod(), elections::observe)
            .unary(ElectionGrpc.getResignMethod(), elections::resign)
            .build();
  }
}
