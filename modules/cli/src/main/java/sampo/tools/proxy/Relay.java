package sampo.tools.proxy;

import java.io.IOException;
import java.net.Socket;

/// Copies bytes between a client and a member, in both directions. Each direction has a thread.
///
/// If one side ends its direction, the other direction continues until it ends too, as TCP allows.
/// If a connection fails, both are closed.
final class Relay {

  private Relay() {}

  /// Returns when both directions have ended. The caller closes the connections.
  static void run(Socket client, Socket member) {
    var responses = Thread.ofVirtual().start(() -> copy(member, client));
    copy(client, member);
    try {
      responses.join();
    } catch (InterruptedException stopping) {
      close(client, member);
      Thread.currentThread().interrupt();
    }
  }

  private static void copy(Socket from, Socket to) {
    try {
      from.getInputStream().transferTo(to.getOutputStream());
      to.shutdownOutput();
    } catch (IOException ended) {
      close(from, to);
    }
  }

  private static void close(Socket... sockets) {
    for (Socket socket : sockets) {
      try {
        socket.close();
      } catch (IOException failed) {
        // Nothing else can be done for this connection.
      }
    }
  }
}
