package sampo.node;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.stream.Stream;
import sampo.config.HttpUrl;
import sampo.config.InvalidSettings;
import sampo.config.Settings;
import sampo.storage.SystemError;

/// Checks whether a member can listen at its URLs.
public final class PortCheck {

  private PortCheck() {}

  /// @throws InvalidSettings if an address is in use or does not belong to this machine
  public static void requireFree(Settings settings) {
    var peers = Stream.of(settings.listenPeerUrls().getFirst());
    Stream.concat(settings.clientSockets().stream(), peers).forEach(PortCheck::requireFree);
  }

  private static void requireFree(HttpUrl url) {
    if (url.isUnixSocket()) {
      requireFreeFile(url);
      return;
    }
    try (var socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(address(url));
    } catch (IOException taken) {
      throw new InvalidSettings(explain(url, taken));
    }
  }

  /// Deletes the file of a socket that no process listens at. A member that was killed has left it.
  private static void requireFreeFile(HttpUrl url) {
    Path file = Path.of(url.host());
    try {
      if (Files.exists(file) && !isSocket(file)) {
        throw new InvalidSettings("cannot listen at %s: the file is no socket".formatted(url));
      }
      if (Files.exists(file) && isServed(file)) {
        throw new InvalidSettings(explain(url, new IOException("Address already in use")));
      }
      Files.deleteIfExists(file);
    } catch (IOException e) {
      throw new InvalidSettings(explain(url, e));
    }
  }

  private static boolean isSocket(Path file) throws IOException {
    return Files.readAttributes(file, BasicFileAttributes.class).isOther();
  }

  private static boolean isServed(Path file) throws IOException {
    try (var client = SocketChannel.open(UnixDomainSocketAddress.of(file))) {
      return client.isConnected();
    } catch (ConnectException refused) {
      return false;
    }
  }

  private static String explain(HttpUrl url, IOException failure) {
    String what = String.valueOf(failure.getMessage());
    if (SystemError.ADDRESS_IN_USE.isReportedBy(failure)) {
      what = "another process listens there: stop it, or choose another port";
    } else if (SystemError.ADDRESS_NOT_AVAILABLE.isReportedBy(failure)) {
      what = "this is no address of this machine: choose one, or 0.0.0.0 for all";
    } else if (SystemError.PERMISSION_DENIED.isReportedBy(failure) && !url.isUnixSocket()) {
      what = "this user may not listen at ports below 1024: choose another port";
    }
    return "cannot listen at %s: %s".formatted(url, what);
  }

  static SocketAddress address(HttpUrl url) {
    return url.isUnixSocket()
        ? UnixDomainSocketAddress.of(url.host())
        : new InetSocketAddress(url.host(), url.port());
  }
}
