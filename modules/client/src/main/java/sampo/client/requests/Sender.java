package sampo.client.requests;

/// For whom a client sends a request.
public enum Sender {
  /// The application, or a watch or a cache of it.
  APPLICATION,

  /// A session. It retries its writes, so they leave a member that hangs; and it may outlive the
  /// application's close of the client.
  SESSION
}
