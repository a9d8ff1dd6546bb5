package sampo.config;

import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;

/// Chooses the one of several `--listen-peer-urls` at which a member listens: the one that its
/// peers reach by the advertised URL.
final class ListenPeerUrls {

  private ListenPeerUrls() {}

  /// The URLs with the chosen one first. It has the advertised port, and then the advertised
  /// address. Behind NAT, or while a name does not resolve yet, it is one that other machines can
  /// reach.
  static List<HttpUrl> chosenFirst(List<HttpUrl> urls, HttpUrl advertised) {
    if (urls.size() == 1) {
      return urls;
    }
    boolean hasChoice = urls.stream().filter(url -> url.port() == advertised.port()).count() != 1;
    List<InetAddress> wanted = hasChoice ? HostAddresses.of(advertised.host()) : List.of();
    Comparator<HttpUrl> order =
        Comparator.<HttpUrl, Boolean>comparing(url -> url.port() != advertised.port())
            .thenComparing(url -> url.secure() != advertised.secure())
            .thenComparing(url ->
                HostAddresses.of(url.host()).stream()
                    .noneMatch(a -> a.isAnyLocalAddress() || wanted.contains(a)))
            .thenComparing(url ->
                HostAddresses.of(url.host()).stream().allMatch(InetAddress::isLoopbackAddress));
    return urls.stream().sorted(order).toList();
  }
}
