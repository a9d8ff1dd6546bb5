package sampo.destination;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;

/// Relays TCP connections to a local port, and injects a fault after a number of bytes of each.
final class FaultyLink implements AutoCloseable {

  enum Fault {
    CUT_RESPONSES,
    STALL_RESPONSES,
    STALL_REQUESTS,
    CORRUPT_REQUESTS
  }

  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();
  private final CountDownLatch injected = new CountDownLatch(1);
  private final Fault fault;
  private final long after;

  FaultyLink(int target, Fault fault, long after) throws IOException {
    this.fault = fault;
    this.after = after;
    Thread.ofVirtual().start(() -> accept(target));
  }

  String url() {
    return "http://127.0.0.1:" + listener.getLocalPort();
  }

  void awaitFault() throws InterruptedException {
    injected.await();
  }

  private void accept(int target) {
    boolean inRequests = fault == Fault.STALL_REQUESTS || fault == Fault.CORRUPT_REQUESTS;
    try {
      while (true) {
        Socket client = listener.accept();
        sockets.add(client);
        Socket server = new Socket(InetAddress.getLoopbackAddress(), target);
        sockets.add(server);
        Thread.ofVirtual().start(() -> copy(client, server, inRequests ? after : Long.MAX_VALUE));
        Thread.ofVirtual().start(() -> copy(server, client, inRequests ? Long.MAX_VALUE : after));
      }
    } catch (IOException closed) {
      // The test has ended.
    }
  }

  private void copy(Socket from, Socket to, long good) {
    byte[] buffer = new byte[8192];
    try {
      for (long left = good; left > 0; ) {
        int count = from.getInputStream().read(buffer, 0, (int) Math.min(left, buffer.length));
        if (count < 0) {
          to.shutdownOutput();
          return;
        }
        to.getOutputStream().write(buffer, 0, count);
        left -= count;
      }
      injected.countDown();
      switch (fault) {
        case CUT_RESPONSES -> to.shutdownOutput();
        case STALL_REQUESTS, STALL_RESPONSES -> {}
        case CORRUPT_REQUESTS -> {
          to.getOutputStream().write(from.getInputStream().read() ^ 1);
          copy(from, to, good);
        }
      }
    } catch (IOException closed) {
      // One side has ended the connection.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
