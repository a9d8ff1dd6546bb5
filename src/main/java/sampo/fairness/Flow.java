package sampo.fairness;

import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/// The sender of work. Users get equal shares, and so do the connections of one user.
///
/// @param user the name that the client has proved; empty if there is none
/// @param connection identifies the connection by `equals`, usually its remote address; null for
///   callers within this process
public record Flow(String user, @Nullable Object connection) {

  /// The member itself, and the application that embeds it.
  public static final Flow LOCAL = new Flow("", null);

  /// The sender with all its connections: the user at one IP address.
  public Flow client() {
    return connection instanceof InetSocketAddress address
        ? new Flow(user, address.getHostString())
        : this;
  }

  /// This flow with its IP address in place of a missing user, so that a client without a name gets
  /// no more turns by opening more connections.
  public Flow withAddressAsUser() {
    return user.isEmpty() && connection instanceof InetSocketAddress address
        ? new Flow("@" + address.getHostString(), connection)
        : this;
  }
}
