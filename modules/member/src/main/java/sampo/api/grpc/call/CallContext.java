package sampo.api.grpc.call;

import sampo.api.MemberServices;
import sampo.monitoring.metrics.GrpcMetrics;
import sampo.service.request.MemberContext;

/// The objects that all calls of a server share.
///
/// @param maxMessageBytes size limit of a request
/// @param inFlight where calls are registered for a graceful shutdown
public record CallContext(
    MemberContext member,
    MemberServices services,
    GrpcMetrics metrics,
    int maxMessageBytes,
    LeaderLoss leaderLoss,
    Diversion diversion,
    InFlightCalls inFlight) {}
