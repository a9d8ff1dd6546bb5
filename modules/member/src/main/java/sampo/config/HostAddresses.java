package sampo.config;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;

/// Resolves the host of a member, which may be unknown while that member is down or starting.
public final class HostAddresses {

  private HostAddresses() {}

  /// Whether a host stands for the loopback interface on every machine. No name is resolved.
  public static boolean isLoopback(String host) {
    return host.matches("(?i)(.*\\.)?localhost|127\\.[\\d.]+|[0:]*:0*1");
  }

  /// @return empty if the name does not resolve now
  public static List<InetAddress> of(String host) {
    try {
      return List.of(InetAddress.getAllByName(host));
    } catch (UnknownHostException notYet) {
      return List.of();
    }
  }
}
