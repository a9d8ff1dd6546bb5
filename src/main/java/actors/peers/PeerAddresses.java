package actors.peers;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import sampo.raft.HistoryFence;
import sampo.raft.MemberId;
import sampo.remoting.Capability;

/// The members of a cluster, this one included, with the addresses of their actor systems, such as
/// `pekko://sampo@10.0.0.1:2380`. Everything that talks to peers looks here each time.
///
/// The log of this member says who they are ([#follow]). A member that lags behind may not know the
/// leader from its log yet, so that it would refuse the messages from which it could learn it.
/// Therefore members tell each other whom they know ([#learn]). This only decides whose messages
/// arrive; Raft counts votes by the log alone.
///
/// Thread-safe.
public final class PeerAddresses {

  /// The number of calls of [#forgetRemoved] for which a removed member is still a peer, so that it
  /// learns of its removal from the log. They come once a second.
  private static final int CALLS_KEPT_AFTER_REMOVAL = 5;

  /// The most members that are learned from others. Clusters have few.
  private static final int MAX_MEMBERS = 100;

  private static final int MAX_LENGTH = 400;

  private final long clusterId;
  private final HistoryFence fence;

  /// The members that the log has named before and does not name any more, each with the calls for
  /// which it is still a peer.
  private final Map<MemberId, Integer> removed = new HashMap<>();

  private final Map<MemberId, Set<Capability>> capabilities = new ConcurrentHashMap<>();

  private volatile Consumer<MemberId> onUnknownPeer = _ -> {};
  private volatile Consumer<MemberId> onBulkConnectionLost = _ -> {};
  private Map<MemberId, String> named;
  private volatile Map<MemberId, String> members;

  /// For a process without a history.
  public PeerAddresses(long clusterId, Map<MemberId, String> members) {
    this(clusterId, members, HistoryFence.none());
  }

  public PeerAddresses(long clusterId, Map<MemberId, String> members, HistoryFence fence) {
    this.fence = fence;
    this.clusterId = clusterId;
    this.named = Map.copyOf(members);
    this.members = named;
  }

  public long clusterId() {
    return clusterId;
  }

  /// Tells the peers that have the history of this member from those that have only its ids.
  public HistoryFence fence() {
    return fence;
  }

  /// The address of each member.
  public Map<MemberId, String> members() {
    return members;
  }

  /// The members that the log names.
  public synchronized Map<MemberId, String> named() {
    return named;
  }

  /// The members at an address, whose host is in the form of Pekko.
  public Stream<MemberId> at(String host, int port) {
    return members.entrySet().stream()
        .filter(member -> {
          var address = AddressFromURIString.parse(member.getValue());
          return address.host().contains(host) && address.port().contains(port);
        })
        .map(Map.Entry::getKey);
  }

  /// Notes the capabilities that a peer has announced, in place of its earlier ones.
  public void announced(MemberId peer, Set<Capability> now) {
    capabilities.put(peer, now);
  }

  /// Whether a peer has announced a capability; false until its first greeting.
  public boolean supports(MemberId peer, Capability capability) {
    return capabilities.getOrDefault(peer, Set.of()).contains(capability);
  }

  /// Replaces the members by those that the log names. Members that it does not name any more stay
  /// for a while.
  public synchronized void follow(Map<MemberId, String> now) {
    named.keySet().forEach(id -> removed.putIfAbsent(id, CALLS_KEPT_AFTER_REMOVAL));
    removed.keySet().removeAll(now.keySet());
    var all = new HashMap<>(members);
    all.keySet().retainAll(removed.keySet());
    all.putAll(now);
    named = Map.copyOf(now);
    members = Map.copyOf(all);
  }

  /// Forgets members some time after their removal.
  synchronized void forgetRemoved() {
    removed.replaceAll((_, calls) -> Math.max(0, calls - 1));
    if (members.keySet().stream().anyMatch(id -> removed.getOrDefault(id, 1) == 0)) {
      var rest = new HashMap<>(members);
      rest.keySet().removeIf(id -> removed.getOrDefault(id, 1) == 0);
      members = Map.copyOf(rest);
    }
  }

  /// Adds members that a peer knows and this member does not, unless there are too many, or an
  /// address is malformed.
  synchronized void learn(Map<MemberId, String> others) {
    if (members.keySet().containsAll(others.keySet())
        || others.size() > MAX_MEMBERS
        || !others.values().stream().allMatch(PeerAddresses::isAddress)) {
      return;
    }
    var all = new HashMap<>(others);
    all.keySet().removeAll(removed.keySet());
    all.putAll(members);
    members = all.size() > MAX_MEMBERS ? members : Map.copyOf(all);
  }

  private static boolean isAddress(String text) {
    return text.length() < MAX_LENGTH
        && AddressFromURIString.unapply(text).exists(Address::hasGlobalScope);
  }

  /// Whether a message comes from another member of this cluster, and is for this one.
  ///
  /// @param self the member that has received the message
  public boolean isOfPeer(PeerMessage message, MemberId self) {
    return message.clusterId() == clusterId
        && message.to().equals(self)
        && isPeer(message.body().from(), self);
  }

  /// Whether a process with this id is another member of this cluster.
  public boolean isPeer(MemberId member, MemberId self) {
    return members.containsKey(member) && !member.equals(self);
  }

  /// Sets the listener for [#noteUnknownPeer], which must not block.
  void onUnknownPeer(Consumer<MemberId> listener) {
    onUnknownPeer = listener;
  }

  /// Reports a process of this cluster that takes this member for its peer, but was never a member
  /// by the log.
  public void noteUnknownPeer(MemberId from) {
    onUnknownPeer.accept(from);
  }

  /// Adds a listener for [#noteBulkConnectionLost], which must not block.
  public synchronized void onBulkConnectionLost(Consumer<MemberId> listener) {
    onBulkConnectionLost = onBulkConnectionLost.andThen(listener);
  }

  /// Reports the end of the connection that takes [PeerMessage.Bulk] to a peer.
  public void noteBulkConnectionLost(MemberId to) {
    onBulkConnectionLost.accept(to);
  }

  /// The members beside this one.
  public Set<MemberId> othersThan(MemberId self) {
    var others = new TreeSet<>(members.keySet());
    others.remove(self);
    return others;
  }
}
