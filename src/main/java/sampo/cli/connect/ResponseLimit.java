package sampo.cli.connect;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;
import sampo.cli.process.CommandFailed;

/// The size of the largest response that a command accepts. gRPC holds a response in memory until
/// it is complete, and rejects a larger one as soon as it has read its length.
public final class ResponseLimit {

  /// A decoded response needs more memory than its bytes, and a third of the heap is for new
  /// objects.
  private static final int OF_HEAP =
      (int) Math.min(Integer.MAX_VALUE, Runtime.getRuntime().maxMemory() / 3);

  private static final ScopedValue<Integer> LOWERED = ScopedValue.newInstance();

  /// gRPC logs each frame that arrives after it has rejected a response. The field keeps the level
  /// from being collected with its logger.
  private static final Logger FRAMES = Logger.getLogger("io.grpc.internal.AbstractClientStream");

  static {
    FRAMES.setLevel(Level.WARNING);
  }

  private ResponseLimit() {}

  /// The limit for a request of this thread.
  static int bytes() {
    return Math.min(OF_HEAP, LOWERED.orElse(OF_HEAP));
  }

  /// Sends a request with a lower limit.
  public static <A> A lowered(int bytes, Supplier<A> request) {
    return ScopedValue.where(LOWERED, bytes).call(request::get);
  }

  static boolean isExceeded(StatusRuntimeException failure) {
    var status = failure.getStatus();
    return failure.getCause() instanceof OutOfMemoryError
        || (status.getCode() == Status.Code.RESOURCE_EXHAUSTED
            && String.valueOf(status.getDescription()).contains("message exceeds maximum size"));
  }

  /// @throws CommandFailed with the limit and the remedy, if the response is too large
  public static <A> A ofRead(Supplier<A> request) {
    return explained(
        request, "", "Use --limit or --keys-only, or leave out --sort-by and --order. Or raise");
  }

  /// @throws CommandFailed with the limit and the remedy, if the response is too large
  public static <A> A ofWrite(Supplier<A> request) {
    return explained(
        request,
        "the request was applied, but ",
        "Read the previous key-values with get --rev. For the next time, raise");
  }

  private static <A> A explained(Supplier<A> request, String outcome, String remedy) {
    try {
      return request.get();
    } catch (StatusRuntimeException failure) {
      if (!isExceeded(failure)) {
        throw failure;
      }
      throw new CommandFailed(
          CommandFailed.FAILED,
          ("%sthe response is too large for the memory of this command, which holds at most %d MiB,"
                  + " a third of its heap. %s the heap, as with SAMPO_JAVA_OPTS=-Xmx6g")
              .formatted(outcome, OF_HEAP >> 20, remedy));
    }
  }
}
