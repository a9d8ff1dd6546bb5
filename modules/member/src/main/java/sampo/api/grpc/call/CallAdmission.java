package sampo.api.grpc.call;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;
import sampo.memory.ClientMemory;

/// The place of one call in the share of its connection, or in the [sampo.memory.CallReserve]. Only
/// the event loop uses an instance.
public final class CallAdmission {

  private final ClientMemory memory;
  private final @Nullable SocketAddress client;

  /// The clients of a Unix socket have one address, but each has a place in the reserve.
  private final @Nullable Object connection;

  private final boolean isEssential;
  private long lasting;
  private boolean isReserved;

  /// @param isEssential whether the call may use the reserve
  public CallAdmission(
      ClientMemory memory, ServerCall<?, ?> call, Metadata headers, boolean isEssential) {
    var grpc = GrpcConnection.of(call);
    this.memory = memory;
    this.client = Callers.address(call, headers);
    this.connection = grpc == null ? client : grpc.handler();
    this.isEssential = isEssential;
  }

  /// Takes the memory of a stream, and returns whether it is served. Either way [#release] follows.
  public boolean admitStream() {
    return takeLasting(ClientMemory.CALL_BYTES) || takeReserve();
  }

  boolean takeLasting(long bytes) {
    lasting += bytes;
    return memory.takeLasting(bytes, client);
  }

  boolean takeReserve() {
    isReserved = isEssential && memory.reserve().tryTake(connection);
    return isReserved;
  }

  /// Returns all that the call has taken. To be called once.
  public void release() {
    if (lasting > 0) {
      memory.giveBackLasting(lasting, client);
    }
    if (isReserved) {
      memory.reserve().giveBack(connection);
    }
  }
}
