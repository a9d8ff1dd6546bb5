package sampo.backup.destination;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import java.util.regex.Pattern;

/// Relays TCP connections to a local port, and injects a fault after a number of bytes of each. Or
/// it shows the head of each HTTP request to a script. It can then be a proxy, too.
public final class FaultyLink implements AutoCloseable {

  public enum Fault {
    CUT_RESPONSES,
    STALL_RESPONSES,
    STALL_REQUESTS,
    CORRUPT_REQUESTS
  }

  /// The fate of a request.
  enum Step {
    PASS,
    UNAVAILABLE,
    DENY,
    CHALLENGE,
    /// The server executes the request, and the client gets a 503 instead of the response.
    LOSE_RESPONSE
  }

  private static final Pattern HEAD = Pattern.compile("(GET|PUT|POST|DELETE|CONNECT) \\S+ HTTP/");

  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();
  private final CountDownLatch injected = new CountDownLatch(1);
  private final Fault fault;
  private final long after;
  private final Function<String, Step> script;
  private final Set<Socket> losers = ConcurrentHashMap.newKeySet();

  public FaultyLink(int target, Fault fault, long after) throws IOException {
    this(target, fault, after, _ -> Step.PASS);
  }

  FaultyLink(int target, Fault fault, long after, Function<String, Step> script)
      throws IOException {
    this.script = script;
    this.fault = fault;
    this.after = after;
    Thread.ofVirtual().start(() -> accept(target));
  }

  FaultyLink(int target, Function<String, Step> script) throws IOException {
    this(target, Fault.CUT_RESPONSES, Long.MAX_VALUE, script);
  }

  public String url() {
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
        if (losers.contains(to)) {
          reject(to, "503 Busy", "ServiceUnavailable");
          return;
        }
        if (passes(new String(buffer, 0, count, StandardCharsets.ISO_8859_1), from)) {
          to.getOutputStream().write(buffer, 0, count);
        }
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

  private boolean passes(String bytes, Socket client) throws IOException {
    if (!HEAD.matcher(bytes).lookingAt()) {
      return true;
    }
    Step step = script.apply(bytes);
    switch (step) {
      case PASS -> {
        if (!bytes.startsWith("CONNECT")) {
          return true;
        }
        send(client, "HTTP/1.1 200 OK\r\n\r\n");
        return false;
      }
      case LOSE_RESPONSE -> {
        return losers.add(client);
      }
      case UNAVAILABLE -> reject(client, "503 Busy", "ServiceUnavailable");
      case DENY -> reject(client, "403 Forbidden", "AccessDenied");
      case CHALLENGE -> reject(client, "407 Login\r\nProxy-Authenticate: Basic realm=\"a\"", "");
    }
    client.getInputStream().transferTo(OutputStream.nullOutputStream());
    return false;
  }

  private static void reject(Socket client, String status, String code) throws IOException {
    String body = "<Error><Code>%s</Code><Message>said the store</Message></Error>".formatted(code);
    send(client, "HTTP/1.1 " + status + "\r\nConnection: close\r\n");
    send(client, "Content-Length: " + body.length() + "\r\n\r\n" + body);
    client.shutdownOutput();
  }

  private static void send(Socket client, String text) throws IOException {
    client.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
