package sampo.tools.proxy;

import java.io.IOException;
import java.net.Socket;

/// Forwards TCP connections to the members, whatever they carry (etcd's `gateway`). Clients and
/// members encrypt them if they use TLS.
///
/// @param members endpoints without TLS, because the proxy copies the encrypted bytes
public record TcpProxy(EndpointPool members) implements ProxyPort.Service {

  @Override
  public void serve(Socket client) throws IOException {
    try (Socket member = members.connect("")) {
      Relay.run(client, member);
    }
  }
}
