package sampo.client;

import io.grpc.Status;
import org.apache.pekko.annotation.InternalApi;
import sampo.net.RetryPolicy;

/// Recognizes calls that failed because of their connection, and not because of a member's answer.
///
/// Not for applications: this class stays public only because it was released so.
@InternalApi
public final class LostConnection {

  private LostConnection() {}

  /// Whether a call can succeed at another member, or later. For a write it is unknown whether it
  /// was applied.
  public static boolean isUnavailable(Status status) {
    return RetryPolicy.FAILOVER.isRetryable(status);
  }
}
