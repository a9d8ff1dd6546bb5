package sampo.tools.copy;

import java.time.Duration;
import java.util.List;
import sampo.tools.client.Dial;

/// The members of a cluster, as a client finds them.
///
/// @param members the endpoints
/// @param dial creates a connection to one of them
/// @param timeout of one request
public record ClusterEndpoints(List<String> members, Dial dial, Duration timeout) {}
