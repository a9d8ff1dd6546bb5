package sampo.service.request;

/// Receives the requests and events of a stream from a client. All methods are called on the thread
/// of the [Caller]. The first request arrives without a call of [ResponseStream#pull].
///
/// @param <Q> the type of the requests
public interface RequestListener<Q> {

  /// The client sent a request.
  void next(Q request);

  /// The client half-closed the stream: it sends no more requests, but still reads responses.
  void halfClosed();

  /// The connection is ready for responses again, after [ResponseStream#isReady] was false.
  void ready();

  /// The client cancelled or disconnected, or the member closed the connection. No method is called
  /// after this one.
  void gone();

  /// Whether the stream waits in vain at a withdrawn member, and its client loses nothing by
  /// opening it again. Asked once in each election timeout of a withdrawal.
  default boolean gainsFromReopening() {
    return false;
  }
}
