package sampo.backup.destination;

import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import sampo.backup.destination.AccessFailure.Kind;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.s3.S3Client;

/// Sends the requests for a bucket, with a timeout.
///
/// Each request runs on a virtual thread, whose socket an interrupt closes. On a platform thread
/// nothing ends a write to a store that has stopped reading, not even the shutdown of the member.
final class BucketClient implements Closeable {

  /// The SDK tries a request three times, with a backoff. This many timeouts cover that.
  private static final int TIMEOUTS_OF_A_REQUEST = 4;

  /// A request gets one more timeout for this many bytes, so a slow link is no failure.
  private static final long BYTES_OF_A_TIMEOUT = 2 << 20;

  private final Location.Bucket bucket;
  private final BucketSettings settings;

  /// Created by the first request, because that takes too long for the startup of a member.
  private @Nullable S3Client s3;

  /// Whether the store has ever responded, so that its address is right.
  private volatile boolean hasResponded;

  BucketClient(Location.Bucket bucket, BucketSettings settings) {
    this.bucket = bucket;
    this.settings = settings;
  }

  String bucket() {
    return bucket.name();
  }

  String key(String name) {
    return bucket.prefix() + name;
  }

  ServerSideEncryption encryption() {
    return settings.encryption();
  }

  Retries retries() {
    return new Retries(settings.timeout());
  }

  /// As [#send], for a step of a transfer: it waits for a store that has become unavailable.
  <T> T sendWithRetries(String verb, String name, long bytes, Function<S3Client, T> request)
      throws IOException {
    for (var retries = retries(); ; ) {
      try {
        return send(verb, name, bytes, request);
      } catch (AccessFailure failure) {
        if (!hasResponded) {
          throw failure;
        }
        retries.awaitAfter(failure);
      }
    }
  }

  /// @param verb what the request does, for messages
  /// @param name the file or the prefix, for messages
  /// @param bytes the bytes that the store has to receive or to process
  /// @throws NoSuchFileException if the bucket exists, and the object does not
  /// @throws AccessFailure if the request fails otherwise
  /// @throws InterruptedIOException if the thread is interrupted, which it stays
  <T> T send(String verb, String name, long bytes, Function<S3Client, T> request)
      throws IOException {
    S3Client client = s3();
    Duration limit =
        settings.timeout().multipliedBy(TIMEOUTS_OF_A_REQUEST + bytes / BYTES_OF_A_TIMEOUT);
    T response = await(verb, name, limit, () -> request.apply(client));
    hasResponded = true;
    return response;
  }

  /// Reads from the body of a response, which the caller must abort after a failure.
  int receive(String name, Callable<Integer> read) throws IOException {
    return await("read", name, settings.timeout().multipliedBy(TIMEOUTS_OF_A_REQUEST), read);
  }

  private <T> T await(String verb, String name, Duration limit, Callable<T> work)
      throws IOException {
    var task = new FutureTask<>(work);
    Thread.ofVirtual().name("sampo-s3").start(task);
    try {
      return task.get(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException(cannot(verb, name, "interrupted"));
    } catch (TimeoutException late) {
      throw new AccessFailure(
          Kind.UNAVAILABLE, cannot(verb, name, "no response within " + limit.toSeconds() + " s"));
    } catch (ExecutionException failed) {
      throw explained(verb, name, Objects.requireNonNull(failed.getCause()));
    } finally {
      task.cancel(true);
    }
  }

  String cannot(String verb, String name, String reason) {
    return "cannot %s %s/%s: %s".formatted(verb, bucket, name, reason);
  }

  private IOException explained(String verb, String name, Throwable failure) {
    if (failure instanceof Error error) {
      throw error;
    }
    if (failure instanceof AwsServiceException) {
      hasResponded = true;
    }
    var known = BucketFailure.of(failure, new Proxies(settings.environment()).areSet());
    IOException result =
        switch (BucketFailure.code(failure)) {
          case "NoSuchKey" -> new NoSuchFileException(bucket + "/" + name);
          case "NoSuchUpload" -> new NoSuchUpload(cannot(verb, name, known.reason()));
          default -> new AccessFailure(known.kind(), cannot(verb, name, known.reason()));
        };
    result.addSuppressed(failure);
    return result;
  }

  /// The store does not know a multipart upload: it was aborted, or it is complete.
  static final class NoSuchUpload extends IOException {
    private static final long serialVersionUID = 1;

    NoSuchUpload(String message) {
      super(message);
    }
  }

  private synchronized S3Client s3() throws IOException {
    if (s3 == null) {
      try {
        s3 = settings.client();
      } catch (IOException | RuntimeException invalid) {
        throw new AccessFailure(
            Kind.MISCONFIGURED, "cannot use %s: %s".formatted(bucket, invalid.getMessage()));
      }
    }
    return s3;
  }

  @Override
  public synchronized void close() {
    if (s3 != null) {
      s3.close();
      s3 = null;
    }
  }
}
