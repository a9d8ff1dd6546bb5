package sampo.api.grpc.services;

import io.grpc.ServerServiceDefinition;
import sampo.api.grpc.call.ServiceBuilder;
import sampo.history.wire.HistoryGrpc;
import sampo.service.History;

/// `sampo.history.History`, which etcd does not have.
public final class HistoryService {

  private HistoryService() {}

  public static ServerServiceDefinition create(History history, ServiceBuilder.Context context) {
    return new ServiceBuilder(HistoryGrpc.SERVICE_NAME, context)
        .unary(HistoryGrpc.getFindRevisionMethod(), history::findRevision)
        .unary(HistoryGrpc.getTimeMarksMethod(), history::timeMarks)
        .build();
  }
}
