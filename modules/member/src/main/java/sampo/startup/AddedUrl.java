package sampo.startup;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import sampo.config.HttpUrl;

/// Finds the URL under which a member was added, if its flags spell that differently: one has the
/// name of its host, and the other the address. Members know each other by the text of a host.
public final class AddedUrl {

  private AddedUrl() {}

  /// The only URL of a member that has never started which has the same port and the same, single
  /// address. A name with several addresses may stand for several machines.
  ///
  /// @param resolver returns the addresses of a host; none if they are unknown
  public static Optional<HttpUrl> find(
      HttpUrl own, Collection<Standing> peers, Function<String, List<InetAddress>> resolver) {
    var same =
        peers.stream()
            .flatMap(one ->
                one instanceof Standing.Serving peer && peer.hasLeader()
                    ? peer.list().getMembersList().stream()
                    : Stream.empty())
            .filter(member -> member.getName().isEmpty())
            .flatMap(member -> HttpUrl.firstOf(member.getPeerURLsList()).stream())
            .distinct()
            .filter(url -> url.port() == own.port() && !url.address().equals(own.address()))
            .filter(url -> areOne(resolver.apply(url.host()), resolver.apply(own.host())))
            .toList();
    return same.size() == 1 ? Optional.of(same.getFirst().withSchemeOf(own)) : Optional.empty();
  }

  /// A machine may have one address of each family.
  static boolean areOne(List<InetAddress> some, List<InetAddress> others) {
    var all = Stream.concat(some.stream(), others.stream()).distinct().toList();
    return !Collections.disjoint(some, others)
        && all.stream().map(Inet4Address.class::isInstance).distinct().count() == all.size();
  }
}
