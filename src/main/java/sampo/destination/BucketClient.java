package sampo.destination;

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
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.s3.S3Client;

/// Sends the requests for a bucket, with a timeout, and explains their failures to an operator.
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

  /// @param verb what the request does, for messages
  /// @param name the file or the prefix, for messages
  /// @param bytes the bytes that the store has to receive or to process
  /// @throws NoSuchFileException if the bucket exists, and the object does not
  /// @throws InterruptedIOException if the thread is interrupted, which it stays
  <T> T send(String verb, String name, long bytes, Function<S3Client, T> request)
      throws IOException {
    S3Client client = s3();
    Duration limit =
        settings.timeout().multipliedBy(TIMEOUTS_OF_A_REQUEST + bytes / BYTES_OF_A_TIMEOUT);
    return await(verb, name, limit, () -> request.apply(client));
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
      throw new IOException(cannot(verb, name, "no response within " + limit.toSeconds() + " s"));
    } catch (ExecutionException failed) {
      throw explained(verb, name, Objects.requireNonNull(failed.getCause()));
    } finally {
      task.cancel(true);
    }
  }

  String cannot(String verb, String name, String reason) {
    return "cannot %s %s/%s: %s".formatted(verb, bucket, name, reason);
  }

  /// The result has no cause, because the log and the commands print the innermost message.
  private IOException explained(String verb, String name, Throwable failure) {
    if (failure instanceof Error error) {
      throw error;
    }
    IOException result;
    if (!(failure instanceof AwsServiceException response)) {
      result = new IOException(cannot(verb, name, withoutResponse(failure)));
    } else if (code(response).equals("NoSuchKey")) {
      result = new NoSuchFileException(bucket + "/" + name);
    } else {
      result = new IOException(cannot(verb, name, rejection(response)));
    }
    result.addSuppressed(failure);
    return result;
  }

  private static String code(AwsServiceException response) {
    var details = response.awsErrorDetails();
    return details == null ? "" : Objects.requireNonNullElse(details.errorCode(), "");
  }

  private static String rejection(AwsServiceException response) {
    String remedy =
        switch (code(response)) {
          case "NoSuchBucket" -> "create the bucket, or correct its name";
          case "InvalidAccessKeyId", "SignatureDoesNotMatch", "ExpiredToken", "InvalidToken" ->
              "check AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_SESSION_TOKEN";
          case "AccessDenied" -> "check the credentials, and their permissions for this prefix";
          case "PermanentRedirect", "AuthorizationHeaderMalformed", "InvalidRegion" ->
              "set AWS_REGION to the region of the bucket";
          case "RequestTimeTooSkewed" -> "correct the clock of this machine";
          case "" -> "check that AWS_ENDPOINT_URL names an S3-compatible store";
          default -> String.valueOf(response.awsErrorDetails().errorMessage());
        };
    return "the store responds with %s: %s"
        .formatted((response.statusCode() + " " + code(response)).strip(), remedy);
  }

  private static String withoutResponse(Throwable failure) {
    if (String.valueOf(failure.getMessage()).startsWith("Unable to load credentials")) {
      return "no credentials were found: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or"
          + " AWS_PROFILE, or AWS_EC2_METADATA_DISABLED=false for the role of an EC2 instance";
    }
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof IOException) {
        return "%s (%s): check AWS_ENDPOINT_URL and %s"
            .formatted(
                cause.getMessage(),
                cause.getClass().getSimpleName(),
                cause instanceof SSLException ? "AWS_CA_BUNDLE" : "the network");
      }
    }
    return failure.toString();
  }

  private synchronized S3Client s3() throws IOException {
    if (s3 == null) {
      try {
        s3 = settings.client();
      } catch (IOException | RuntimeException invalid) {
        throw new IOException("cannot use %s: %s".formatted(bucket, invalid.getMessage()));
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
