package sampo.tools.copy;

import io.grpc.netty.NettyChannelBuilder;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/// The members of a cluster, as a client finds them.
///
/// @param members the endpoints
/// @param dial creates a connection to one of them
/// @param timeout of one request
public record Endpoints(
    List<String> members, Function<String, NettyChannelBuilder> dial, Duration timeout) {}
