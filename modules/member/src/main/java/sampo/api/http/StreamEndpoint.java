package sampo.api.http;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.concurrent.Executor;

/// Serves requests whose body and response are both streams, at the same time. The response is a
/// sequence of lines. Everything runs on the event loop of the connection.
public interface StreamEndpoint {

  /// Whether a POST to this path opens a stream.
  boolean serves(String path);

  /// Opens a stream.
  ///
  /// @param head the request without its body
  /// @param answer sends the response
  Inbound open(Request head, Outbound answer);

  /// Receives what the client does.
  interface Inbound {

    /// A part of the request body has arrived.
    void received(byte[] bytes);

    /// The request body is complete. The client may still read the response.
    void ended();

    /// [Outbound#isReady] has become true again.
    void resumed();

    /// The client has disconnected.
    void cancelled();
  }

  /// Sends the response.
  interface Outbound {

    /// The event loop of the connection. All other methods must be called there.
    Executor thread();

    /// Whether the client reads as fast as lines are sent. Lines can be sent regardless, but they
    /// are then kept in the memory of this member.
    boolean isReady();

    /// Sends a line.
    ///
    /// @param status the status of the response; ignored after the first line
    /// @param line must end with a line feed
    void send(HttpResponseStatus status, byte[] line);

    /// Reads the request body as it arrives, or pauses reading.
    void setAutoRead(boolean more);

    /// Ends the response.
    void end();
  }

  /// Serves no stream.
  StreamEndpoint NONE =
      new StreamEndpoint() {
        @Override
        public boolean serves(String path) {
          return false;
        }

        @Override
        public Inbound open(Request head, Outbound answer) {
          throw new IllegalArgumentException("no stream at " + head.path());
        }
      };
}
