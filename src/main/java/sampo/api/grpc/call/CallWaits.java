package sampo.api.grpc.call;

import io.grpc.Attributes;
import io.grpc.ServerCall;
import org.jspecify.annotations.Nullable;
import sampo.memory.ClientWaits;
import sampo.service.request.LargeRead;

/// The calls of gRPC that wait for their client. Calls within this process have no connection, and
/// so nothing to end.
public final class CallWaits {

  /// The attribute of a connection's calls that holds its waits.
  public static final Attributes.Key<ClientWaits> OF_CONNECTION =
      Attributes.Key.create("client-waits");

  private CallWaits() {}

  /// Begins to wait for the client of a call.
  ///
  /// @param bytes the size of the answer; 0 for a request
  static ClientWaits.@Nullable Wait begin(ServerCall<?, ?> call, long bytes) {
    var waits = call.getAttributes().get(OF_CONNECTION);
    return waits == null ? null : waits.begin(bytes, false);
  }

  /// Whether the client of a call's connection has more than a chunk to read.
  static boolean isBehind(ServerCall<?, ?> call) {
    var waits = call.getAttributes().get(OF_CONNECTION);
    return waits != null && waits.waitingBytes() > LargeRead.CHUNK_BYTES;
  }

  /// Begins to wait for the client of a stream, which may be slow unless memory is scarce.
  static ClientWaits.@Nullable Wait beginLasting(ServerCall<?, ?> call, long bytes) {
    var waits = call.getAttributes().get(OF_CONNECTION);
    return waits == null ? null : waits.begin(bytes, true);
  }
}
