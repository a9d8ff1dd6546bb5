package sampo.api.grpc.call;

import io.netty.handler.codec.http2.Http2Stream;
import org.jspecify.annotations.Nullable;
import sampo.memory.ClientMemory;
import sampo.memory.ClientWaits;
import sampo.memory.Uploads;

/// The account of one unary call in the [ClientMemory], from its start until [#release], and its
/// waits for the client. Only the event loop uses an instance, except for [#releaseWith].
final class CallMemory {

  private final ClientMemory memory;
  private final CallAdmission admission;
  private final @Nullable GrpcConnection connection;

  /// A call that may wait without limit must not hold the memory that others wait for.
  private final boolean isEndless;

  private boolean isRejected;
  private ClientWaits.@Nullable Wait wait;

  /// The memory of calls that this one takes besides [ClientMemory#CALL_BYTES].
  private long taken;

  /// The bytes of the requests that have needed no claim.
  private int unclaimed;

  private boolean isReleased;
  private @Nullable Runnable ofService;

  CallMemory(
      ClientMemory memory,
      @Nullable GrpcConnection connection,
      boolean isEndless,
      CallAdmission admission) {
    this.admission = admission;
    this.memory = memory;
    this.connection = connection;
    this.isEndless = isEndless;
  }

  /// Takes the memory of the call itself, and returns whether there was enough.
  boolean admit() {
    hold(ClientMemory.CALL_BYTES);
    boolean fits =
        isEndless ? admission.takeLasting(ClientMemory.CALL_BYTES) : memory.beginCall(false);
    boolean yields = memory.calls().isTight() && connection != null && connection.isHeavy();
    if ((fits && !yields) || admission.takeReserve()) {
      return true;
    }
    isRejected = !isEndless;
    memory.countRejected(isRejected ? 1 : 0);
    return false;
  }

  /// Takes the memory of a request, and returns whether it may be served.
  ///
  /// @param stream null without a connection
  boolean takeRequest(int bytes, @Nullable Http2Stream stream) {
    if (bytes <= ClientMemory.TINY_BYTES) {
      return true;
    }
    if (isEndless) {
      if (connection != null && stream != null) {
        connection.bodies().returnMemory(stream);
      }
      return admission.takeLasting(bytes);
    }
    take(bytes);
    // A burst of requests that need no claim must not overflow the queues either.
    if (connection != null && bytes < Uploads.WINDOW_BYTES) {
      unclaimed += bytes;
      connection.bodies().uploads().countServed(bytes);
    }
    return true;
  }

  /// Takes the memory of a response, unless its service has.
  void takeResponse(int bytes) {
    if (bytes > ClientMemory.TINY_BYTES && !isCountedByService()) {
      take(bytes);
    }
  }

  private void take(int bytes) {
    var _ = memory.calls().take(bytes);
    taken += bytes;
    hold(bytes);
  }

  private void hold(long bytes) {
    if (connection != null && !isEndless) {
      connection.waits().hold(bytes);
    }
  }

  /// Waits for the client, unless the call does already.
  ///
  /// @param bytes the size of the response that it has to read; 0 for a request
  void beginWait(long bytes) {
    if (connection != null && wait == null) {
      wait = connection.waits().begin(bytes, false);
    }
  }

  void endWait() {
    if (wait != null) {
      wait.end();
      wait = null;
    }
  }

  /// Returns memory that the service has taken together with that of the call; at once if that has
  /// been returned. Thread-safe.
  void releaseWith(Runnable release) {
    synchronized (this) {
      if (!isReleased) {
        var before = ofService;
        ofService =
            before == null
                ? release
                : () -> {
                  before.run();
                  release.run();
                };
        return;
      }
    }
    release.run();
  }

  private synchronized boolean isCountedByService() {
    return ofService != null;
  }

  /// The response has left this process, or the call has failed.
  void release() {
    endWait();
    memory.calls().giveBack(isEndless ? taken : ClientMemory.CALL_BYTES + taken);
    hold(-ClientMemory.CALL_BYTES - taken);
    if (connection != null && unclaimed > 0) {
      connection.bodies().uploads().countServed(-unclaimed);
    }
    admission.release();
    if (isRejected) {
      memory.countRejected(-1);
    }
    Runnable release;
    synchronized (this) {
      isReleased = true;
      release = ofService;
      ofService = null;
    }
    if (release != null) {
      release.run();
    }
  }
}
