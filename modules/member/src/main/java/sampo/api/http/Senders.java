package sampo.api.http;

import io.netty.handler.codec.http.HttpRequest;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;
import sampo.fairness.Flow;

/// Tells from the head of a request how the memory of its body is counted. Called on an event loop.
public interface Senders {

  /// For endpoints without users, which respond within a timeout.
  Senders ANONYMOUS = new Senders() {};

  /// The user and the connection in whose share a large body waits.
  ///
  /// @param certificateUser as in [Request]
  default Flow flow(
      HttpRequest head, @Nullable String certificateUser, @Nullable SocketAddress client) {
    return new Flow("", client);
  }

  /// Whether the response may wait for other clients without limit, as that of a lock does.
  default boolean mayWaitWithoutLimit(HttpRequest head) {
    return false;
  }
}
