package sampo.cli.process;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.storage.CFunction;

/// Reports the state of the member to systemd (`sd_notify(3)`): one datagram to a Unix socket.
///
/// The JDK supports only streams for Unix sockets, so this class calls the C library.
///
/// @param socket a path, or `@name` in Linux's abstract namespace; empty without systemd
public record SystemdNotice(String socket) {

  public static final String READY = "READY=1";
  public static final String STOPPING = "STOPPING=1";

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  /// Constants of Linux: `AF_UNIX`, `SOCK_DGRAM`, and the size of the path in `sockaddr_un`.
  private static final short LOCAL = 1;

  private static final int DATAGRAM = 2;
  private static final int PATH_BYTES = 108;

  public static SystemdNotice of(Map<String, String> environment) {
    return new SystemdNotice(environment.getOrDefault("NOTIFY_SOCKET", ""));
  }

  /// Sends a state. If that fails, logs a warning and returns.
  public void send(String state) {
    if (socket.isEmpty()) {
      return;
    }
    try (Arena memory = Arena.ofConfined()) {
      sendDatagram(memory, state.getBytes(UTF_8));
    } catch (RuntimeException | LinkageError failed) {
      LOGGER.warn("cannot tell systemd {}: {}", state, failed.toString());
    }
  }

  private void sendDatagram(Arena memory, byte[] state) {
    byte[] path = socket.getBytes(UTF_8);
    if (path.length >= PATH_BYTES) {
      throw new IllegalArgumentException("NOTIFY_SOCKET is too long");
    }
    MemorySegment address = memory.allocate(Short.BYTES + PATH_BYTES);
    address.set(JAVA_SHORT, 0, LOCAL);
    MemorySegment.copy(path, 0, address, JAVA_BYTE, Short.BYTES, path.length);
    if (socket.startsWith("@")) {
      address.set(JAVA_BYTE, Short.BYTES, (byte) 0);
    }
    MemorySegment bytes = memory.allocateFrom(JAVA_BYTE, state);
    int descriptor = function("socket").call(LOCAL, DATAGRAM, 0);
    int sent =
        function("sendto")
            .call(descriptor, bytes.address(), state.length, 0, address.address(), length(path));
    function("close").call(descriptor);
    if (sent != state.length) {
      throw new IllegalStateException("nobody listens at " + socket);
    }
  }

  /// The length of the address. It ends an abstract name, which has no terminating NUL byte.
  private static int length(byte[] path) {
    return Short.BYTES + path.length;
  }

  private static CFunction function(String name) {
    return CFunction.find(name).orElseThrow();
  }
}
