package sampo.fairness;

import org.jspecify.annotations.Nullable;

/// The sender of work. Users get equal shares, and so do the connections of one user.
///
/// @param user the name that the client has proved; empty if there is none
/// @param connection identifies the connection by `equals`, usually its remote address; null for
///   callers within this process
public record Flow(String user, @Nullable Object connection) {

  /// The member itself, and the application that embeds it.
  public static final Flow LOCAL = new Flow("", null);
}
