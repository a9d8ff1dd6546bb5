package sampo.pekko.plugin;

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
import sampo.util.DoublingBackoff;
import sampo.util.threads.Failures;
import sampo.util.time.Time;

/// Retries idempotent requests, so that an entity does not fail because of an election or a burst.
///
/// @param retryFor no attempt starts later than this after the first one
public record RetriedRequests(Time time, Executor executor, Duration retryFor) {

  private static final Logger LOG = LoggerFactory.getLogger(RetriedRequests.class);

  private static final DoublingBackoff BACKOFF_MILLIS = new DoublingBackoff(50, 1000);

  /// @return fails with [ClientException.OutcomeUnknown] if any attempt has, and none has succeeded
  public <R> CompletionStage<R> send(Supplier<CompletionStage<R>> request) {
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
          if (!ClientException.isRetryable(failure)
              || delay.plusNanos(time.nanoTime() - start).compareTo(retryFor) > 0) {
            return CompletableFuture.failedFuture(reported);
          }
          // The cause may be a wrong setting, which the application should not wait for.
          if (earlier == null && failure instanceof ClientException.NoMemberReachable) {
            LOG.warn("retrying a request of Pekko Persistence: {}", failure.getMessage());
          }
          long next = BACKOFF_MILLIS.after(backoff);
          var due = new CompletableFuture<Void>();
          time.schedule(delay, executor, () -> due.complete(null));
          return due.thenCompose(passed -> send(request, start, next, reported));
        });
  }
}
