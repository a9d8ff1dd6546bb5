package sampo.client;

import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import sampo.util.text.HostNames;
import scala.Option;

/// Parses the addresses of members: contact points and peer URLs.
final class ClientAddresses {

  private static final String PREFIX = "pekko://";
  private static final String SYSTEM = "sampo";

  private ClientAddresses() {}

  /// The Pekko address of a contact point.
  ///
  /// @param text `host:port` or `pekko://sampo@host:port`
  /// @throws ClientException.WrongAddress if it has neither form
  static Address ofContactPoint(String text) {
    String written = text.startsWith(PREFIX) ? text : PREFIX + SYSTEM + "@" + text;
    int host = written.indexOf('@') + 1;
    int port = written.lastIndexOf(':');
    String uri =
        written.substring(0, host)
            + HostNames.inPekko(written.substring(host, Math.max(host, port)))
            + written.substring(Math.max(host, port));
    Option<Address> address = AddressFromURIString.unapply(uri);
    if (address.isEmpty() || !isComplete(address.get())) {
      throw new ClientException.WrongAddress(
          "\"%s\" is no address of a member: wanted is host:peer-port or %s%s@host:peer-port"
              .formatted(text, PREFIX, SYSTEM));
    }
    return address.get();
  }

  /// The Pekko address of the member with this peer URL.
  ///
  /// @param url such as `http://10.0.0.1:2380`
  /// @throws ClientException.WrongAddress if it does not have this form
  static Address ofPeerUrl(String url) {
    int slashes = url.indexOf("://");
    return ofContactPoint(slashes < 0 ? url : url.substring(slashes + 3));
  }

  private static boolean isComplete(Address address) {
    return address.getHost().isPresent() && address.getPort().filter(port -> port > 0).isPresent();
  }
}
