package sampo.cli.connect;

import io.grpc.StatusRuntimeException;
import java.util.function.Supplier;
import sampo.cli.process.CommandFailed;
import sampo.net.GrpcErrors;
import sampo.tools.client.Connection;

/// Tells the user what to do about a response above [Connection#MAX_RESPONSE_BYTES].
public final class ResponseLimit {
  private ResponseLimit() {}

  private static boolean isExceeded(StatusRuntimeException failure) {
    return failure.getCause() instanceof OutOfMemoryError
        || GrpcErrors.exceedsLocalLimit(failure.getStatus());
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
              .formatted(outcome, Connection.MAX_RESPONSE_BYTES >> 20, remedy));
    }
  }
}
