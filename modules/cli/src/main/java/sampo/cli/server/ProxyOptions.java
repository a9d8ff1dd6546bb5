package sampo.cli.server;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import sampo.cli.process.SystemdNotice;
import sampo.config.InvalidSettings;
import sampo.config.Urls;
import sampo.tools.client.Endpoint;
import sampo.tools.proxy.ProxyPort;

/// The options that [Gateway] and [GrpcProxyCommand] share, and the process that both are.
final class ProxyOptions {

  /// The verb that follows the name of the command, as in etcd.
  enum Verb {
    start
  }

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.proxy");

  /// The memory of a connection: two buffers to copy, and the buffers of TLS on both sides.
  private static final long CONNECTION_BYTES = 128 << 10;

  @SuppressWarnings("UnusedVariable") // the parser checks it
  @Parameters(paramLabel = "start", description = "Starts the proxy.")
  private Verb verb = Verb.start;

  @Option(
      names = "--listen-addr",
      paramLabel = "HOST:PORT",
      defaultValue = "127.0.0.1:23790",
      description = "Address to listen on for clients (default: ${DEFAULT-VALUE}).")
  private String address = "";

  @Option(
      names = "--endpoints",
      paramLabel = "HOST:PORT[,HOST:PORT]",
      defaultValue = "127.0.0.1:2379",
      description = "Client endpoints of the members (default: ${DEFAULT-VALUE}).")
  private String endpoints = "";

  /// @param secure whether endpoints without a scheme use TLS
  /// @throws InvalidSettings if one of them is malformed
  List<Endpoint> endpoints(boolean secure) {
    var given = Urls.parts(endpoints);
    if (given.isEmpty()) {
      throw new InvalidSettings("--endpoints names no member");
    }
    try {
      return given.stream().map(one -> Endpoint.parse(one, secure)).toList();
    } catch (IllegalArgumentException malformed) {
      throw new InvalidSettings("--endpoints: " + malformed.getMessage());
    }
  }

  /// Listens on the address for clients.
  ///
  /// @throws InvalidSettings if the address is malformed
  /// @throws IOException if the address cannot be used
  ProxyPort listen(ProxyPort.Service service) throws IOException {
    return listen("--listen-addr", address, service);
  }

  /// Listens on another address.
  ///
  /// @param flag the flag that names the address
  /// @param address `host:port` or a URL
  /// @throws InvalidSettings if the address is malformed
  /// @throws IOException if the address cannot be used
  static ProxyPort listen(String flag, String address, ProxyPort.Service service)
      throws IOException {
    InetSocketAddress parsed;
    try {
      parsed = Endpoint.parse(address, false).address();
    } catch (IllegalArgumentException malformed) {
      throw new InvalidSettings(flag + ": an address is host:port, not \"" + address + "\"");
    }
    int connections = (int) (Runtime.getRuntime().maxMemory() / CONNECTION_BYTES);
    return ProxyPort.open(parsed, connections, service);
  }

  /// Reports that the proxy serves, and waits for SIGTERM or SIGINT. If the port fails, the process
  /// ends with 1.
  ///
  /// @param ready the line by which programs know that etcd's proxy serves
  static void run(ProxyPort port, String ready, Object endpoints) throws InterruptedException {
    LOGGER.atInfo().addKeyValue("endpoints", endpoints).log(ready);
    SystemdNotice.of(System.getenv()).send(SystemdNotice.READY);
    // Otherwise the JVM would exit with 143, which service managers treat as a failure.
    Runtime.getRuntime()
        .addShutdownHook(Thread.ofPlatform().unstarted(() -> Runtime.getRuntime().halt(0)));
    port.awaitEnd();
    Runtime.getRuntime().halt(1);
  }
}
