package sampo.datadir;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import sampo.config.HttpUrl;
import sampo.config.Settings;

/// Chooses the peer URL of a member with data: the stored one, unless
/// `--initial-advertise-peer-urls` gives a new one. Remoting accepts only messages that are
/// addressed to exactly this host and port.
///
/// Flags that may describe another member keep their URL, so that [OwnerCheck] rejects them.
public record PeerUrlChoice(Settings flags, StoredMembers stored) {

  /// The URL that follows from the flags and the data.
  public HttpUrl url() {
    HttpUrl flag = flags.initialAdvertisePeerUrls().getFirst();
    return ownUrl()
        .map(own -> flags.given().peerUrl() == null ? withoutFlag(own, flag) : withFlag(own, flag))
        .orElse(flag);
  }

  private HttpUrl withoutFlag(HttpUrl own, HttpUrl byDefault) {
    if (listensAt(own)) {
      return own;
    }
    // No peer expects a single member elsewhere, as when its directory was copied to a laptop.
    boolean keepsDefault = !hasOwnersName() || (!stored.hasPeers() && listensAt(byDefault));
    return peerUrls().filter(this::listensAt).findFirst().orElse(keepsDefault ? byDefault : own);
  }

  private HttpUrl withFlag(HttpUrl own, HttpUrl flag) {
    if (flag.address().equals(own.address()) || (mayListenAt(flag) && !mayListenAt(own))) {
      return flag;
    }
    boolean isOutdated =
        stored.usedFlag() == null
            ? hasOwnersName() && mayListenAt(own) && !mayListenAt(flag)
            : flag.address().equals(stored.usedFlag()) && (hasOwnersName() || listensAt(own));
    return isOutdated ? own : flag;
  }

  /// Whether the member may have missed a `member update` of its URL, so that it should ask its
  /// peers. One behind NAT never listens at its URL, and asks only after a change.
  public boolean isInDoubt() {
    HttpUrl url = url();
    return stored.hasPeers()
        && hasOwnersName()
        && !flags.service().membership().forceNewCluster()
        && !binding(url, flags).equals(stored.reachedAt())
        && (!mayListenAt(url) || (flags.given().peerUrl() != null && !isFlag(url)));
  }

  /// A URL with the host at which the peers reach this member if it has missed an update.
  public HttpUrl replyUrl() {
    HttpUrl listened = flags.listenPeerUrls().getFirst();
    HttpUrl flag = flags.given().peerUrl();
    if (!listened.isWildcard()) {
      return listened;
    }
    return flag == null ? url() : flag;
  }

  /// The URL of an update that the member has missed, if its flags agree with that.
  ///
  /// @param listed the URLs that a peer lists for the member
  /// @param hasLeader whether that peer has a leader, so that its list is recent
  public Optional<HttpUrl> missedUpdate(List<String> listed, boolean hasLeader) {
    return HttpUrl.firstOf(listed)
        .filter(url -> ownUrl().filter(url::equals).isEmpty())
        .filter(url -> (mayListenAt(url) && !mayListenAt(url())) || (hasLeader && isFlag(url)));
  }

  /// The stored URL of each other member.
  public Stream<HttpUrl> peerUrls() {
    return stored.members().peersOf(stored.self()).stream()
        .flatMap(peer -> HttpUrl.firstOf(stored.members().urlsOf(peer)).stream());
  }

  /// The address of a member together with those at which it listens.
  static String binding(HttpUrl url, Settings settings) {
    return url.address() + " " + settings.listenPeerUrls().stream().sorted().toList();
  }

  private Optional<HttpUrl> ownUrl() {
    return HttpUrl.firstOf(stored.members().urlsOf(stored.self())).filter(url -> url.port() != 0);
  }

  private boolean isFlag(HttpUrl url) {
    HttpUrl flag = flags.given().peerUrl();
    return flag != null && flag.address().equals(url.address());
  }

  private boolean hasOwnersName() {
    return flags.name().equals(stored.name());
  }

  private boolean listensAt(HttpUrl url) {
    return atPortOf(url).anyMatch(each -> host(each).equals(host(url)));
  }

  /// Host names are not resolved: that of a pod has no address until the pod runs.
  private boolean mayListenAt(HttpUrl url) {
    return listensAt(url) || atPortOf(url).anyMatch(each -> each.isWildcard() || !url.isBindable());
  }

  private Stream<HttpUrl> atPortOf(HttpUrl url) {
    return flags.listenPeerUrls().stream().filter(each -> each.port() == url.port());
  }

  private static String host(HttpUrl url) {
    return url.host().equals("localhost") ? "127.0.0.1" : url.host();
  }
}
