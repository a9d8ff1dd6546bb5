package sampo.tools.proxy;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.monitoring.metrics.RateLimit;
import sampo.util.threads.Threads;

/// A port that serves each connection on a virtual thread of its own. When the maximum number of
/// connections is open, further ones wait until others are closed.
public final class ProxyPort implements AutoCloseable {

  private static final Logger LOGGER = LoggerFactory.getLogger(ProxyPort.class);

  /// The pause after a connection could not be accepted, for example because the process has too
  /// many open files.
  private static final long PAUSE_MILLIS = 100;

  /// Serves a connection until it ends. The port closes it afterwards.
  @FunctionalInterface
  public interface Service {
    void serve(Socket connection) throws IOException;
  }

  private final ServerSocket socket;
  private final Semaphore free;
  private final Service service;
  private final Thread acceptor;
  private final RateLimit linesAboutLimit = new RateLimit(System::nanoTime);

  private ProxyPort(ServerSocket socket, int maxConnections, Service service) {
    this.socket = socket;
    this.free = new Semaphore(maxConnections);
    this.service = service;
    this.acceptor = Threads.named("proxy").newThread(this::accept);
  }

  /// Listens on an address.
  ///
  /// @param address with port 0 for any free port
  /// @throws IOException if the address cannot be used
  public static ProxyPort open(InetSocketAddress address, int maxConnections, Service service)
      throws IOException {
    var socket = new ServerSocket();
    try {
      socket.bind(address);
    } catch (IOException failed) {
      socket.close();
      throw new IOException("cannot listen on %s: %s".formatted(address, failed.getMessage()));
    }
    var port = new ProxyPort(socket, maxConnections, service);
    port.acceptor.start();
    return port;
  }

  public int port() {
    return socket.getLocalPort();
  }

  /// Waits until the port is closed.
  public void awaitEnd() throws InterruptedException {
    acceptor.join();
  }

  private void accept() {
    while (!socket.isClosed()) {
      if (!free.tryAcquire()) {
        if (linesAboutLimit.allows()) {
          LOGGER.warn("the maximum number of connections is open; further ones wait");
        }
        free.acquireUninterruptibly();
      }
      try {
        Socket connection = socket.accept();
        Thread.ofVirtual().start(() -> serve(connection));
      } catch (IOException failed) {
        free.release();
        pauseAfter(failed);
      }
    }
  }

  private void pauseAfter(IOException failure) {
    if (!socket.isClosed()) {
      LOGGER.warn("cannot accept a connection: {}", failure.getMessage());
      try {
        Thread.sleep(PAUSE_MILLIS);
      } catch (InterruptedException stopping) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void serve(Socket connection) {
    try (connection) {
      connection.setTcpNoDelay(true);
      connection.setKeepAlive(true);
      service.serve(connection);
    } catch (IOException ended) {
      LOGGER.debug("a connection ended: {}", ended.getMessage());
    } finally {
      free.release();
    }
  }

  /// Accepts no more connections. Those that are open stay.
  @Override
  public void close() throws IOException {
    socket.close();
  }
}
