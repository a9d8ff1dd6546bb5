package sampo.client;

import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdException;

/// Observes the requests of a client, for metrics and traces; see [SampoClient#observe].
@FunctionalInterface
public interface RequestObserver {

  /// A request that has ended.
  ///
  /// @param operation as in [RequestObserver#started]
  /// @param duration since the application has made the request, with all attempts
  /// @param attempts the number of times that it was sent to a member; 0 if it was refused before
  /// @param member the address of the member that answered last; null if none did
  /// @param failure an [EtcdException] or a [ClientException]; null after a success
  record Ended(
      String operation,
      Duration duration,
      int attempts,
      @Nullable String member,
      @Nullable Throwable failure) {

    /// `OK`, the name of etcd's error, such as `PERMISSION_DENIED`, or that of a [ClientException],
    /// such as `TimedOut`. There are few of them, so that a metric can have them as a label.
    public String outcome() {
      if (failure == null) {
        return "OK";
      }
      return failure instanceof EtcdException refused
          ? refused.error().name()
          : failure.getClass().getSimpleName();
    }
  }

  /// Called on the thread of the application when it makes a request. The client also makes
  /// requests by itself, for its watches and sessions.
  ///
  /// @param operation the name of the request: `RANGE`, `PUT`, `DELETE_RANGE`, `TXN`, `COMPACTION`,
  ///   `LEASE_GRANT` and so on. `WATCH` is one request for the next events, which a member answers
  ///   after some time if there are none.
  /// @return is called when the request has ended, before the stage of the application completes,
  ///   on a thread for callbacks. It must not block.
  Consumer<Ended> started(String operation);
}
