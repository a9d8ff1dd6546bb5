package sampo.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.util.threads.Failures;

/// Repeats requests whose failure may pass.
final class Retries {

  private Retries() {}

  /// Sends a request until it succeeds or fails for good.
  ///
  /// @param request has the same effect when it runs twice
  /// @param pause completes after the time between two attempts
  /// @param goesOn whether to try again after a failure that may pass
  static <R> CompletionStage<R> of(
      Supplier<CompletionStage<R>> request,
      Supplier<? extends CompletionStage<?>> pause,
      BooleanSupplier goesOn) {
    return request
        .get()
        .handle((answer, failure) -> {
          if (failure == null) {
            return CompletableFuture.completedStage(answer);
          }
          return ClientException.isRetryable(Failures.cause(failure)) && goesOn.getAsBoolean()
              ? pause.get().thenCompose(passed -> of(request, pause, goesOn))
              : CompletableFuture.<R>failedStage(Failures.cause(failure));
        })
        .thenCompose(next -> next);
  }

  /// Whether a write may have taken effect in spite of its failure.
  static boolean mayBeApplied(Throwable failure) {
    return failure instanceof ClientException.OutcomeUnknown
        || (failure instanceof EtcdException lost && lost.error() == EtcdError.RESPONSE_LOST);
  }
}
