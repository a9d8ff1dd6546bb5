package sampo.pekko.state;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.client.ClientException;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.net.RetryPolicy;
import sampo.util.DoublingBackoff;
import sampo.util.threads.Failures;
import sampo.util.time.Time;

/// Retries idempotent requests, so that an entity does not fail because of an election or a burst.
///
/// @param retryFor no attempt starts later than this after the first one
record RetriedRequests(Time time, Executor executor, Duration retryFor) {

  private static final Logger LOG = LoggerFactory.getLogger(RetriedRequests.class);

  private static final DoublingBackoff BACKOFF_MILLIS = new DoublingBackoff(50, 1000);

  /// @return fails with [ClientException.OutcomeUnknown] if any attempt has, and none has succeeded
  <R> CompletionStage<R> send(Supplier<CompletionStage<R>> request) {
    return send(request, time.nanoTime(), BACKOFF_MILLIS.first(), null);
  }

  private <R> CompletionStage<R> send(
      Supplier<CompletionStage<R>> request, long start, long backoff, @Nullable Throwable earlier) {
    return request
        .get()
        .exceptionallyCompose(wrapped -> {
          var failure = Failures.cause(wrapped);
          var reported = earlier instanceof ClientException.OutcomeUnknown ? earlier : failure;
          var delay = Duration.ofMillis(ThreadLocalRandom.current().nextLong(backoff) + 1);
          if (!isTransient(failure)
              || delay.plusNanos(time.nanoTime() - start).compareTo(retryFor) > 0) {
            return CompletableFuture.failedFuture(reported);
          }
          // The cause may be a wrong setting, which the application should not wait for.
          if (earlier == null && failure instanceof ClientException.NoMemberReachable) {
            LOG.warn("retrying a request for a durable state: {}", failure.getMessage());
          }
          long next = BACKOFF_MILLIS.after(backoff);
          var due = new CompletableFuture<Void>();
          time.schedule(delay, executor, () -> due.complete(null));
          return due.thenCompose(passed -> send(request, start, next, reported));
        });
  }

  private static boolean isTransient(Throwable failure) {
    if (failure instanceof EtcdException rejected) {
      return rejected.error() == EtcdError.RESPONSE_LOST
          || RetryPolicy.CLIENT_RECIPE.isRetryable(rejected.code(), rejected.error());
    }
    return failure instanceof ClientException.OutcomeUnknown
        || failure instanceof ClientException.TimedOut
        || failure instanceof ClientException.NoMemberReachable
        || failure instanceof ClientException.TooManyInFlight;
  }
}
