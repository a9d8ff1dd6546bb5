package sampo.api.dashboard;

import io.netty.handler.codec.http.HttpResponseStatus;

/// A request of the page is refused for a reason that etcd does not know. The message is meant for
/// the user.
final class Refusal extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient HttpResponseStatus status;

  Refusal(HttpResponseStatus status, String message) {
    super(message, null, false, false);
    this.status = status;
  }

  HttpResponseStatus status() {
    return status;
  }
}
