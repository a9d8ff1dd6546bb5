package sampo.service.request;

/// Sends the responses of a stream to a client. All methods must be called on the thread of the
/// [Caller].
///
/// @param <R> the type of the responses
public interface ResponseStream<R> {

  /// Whether the connection accepts more responses. Responses that are sent while it does not are
  /// buffered in memory. A service that sends many responses must therefore stop until
  /// [RequestListener#ready] is called.
  boolean isReady();

  /// Sends a response.
  void send(R response);

  /// Requests the next message from the client. Each call lets one request in.
  void pull();

  /// Completes the stream successfully. No method may be called afterwards.
  void end();

  /// Fails the stream. Errors that clients know are [sampo.etcd.EtcdException]s. No method may be
  /// called afterwards.
  void fail(Throwable why);
}
