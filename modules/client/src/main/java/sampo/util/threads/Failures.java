package sampo.util.threads;

import java.util.concurrent.CompletionException;

/// The failures of futures.
public final class Failures {

  private Failures() {}

  /// The failure of a task, without the wrapper that a dependent stage of a future adds.
  public static Throwable cause(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
  }
}
