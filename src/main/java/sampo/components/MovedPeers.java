package sampo.components;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import sampo.config.HttpUrl;
import sampo.config.Settings;
import sampo.raft.MemberId;
import sampo.raft.Membership;

/// Where the peers are if the machines of all members have got new addresses at once. The log has
/// the old ones, and no majority can change it until the members have found each other.
///
/// If the flags of this member have a new peer URL for itself, those that they have for the others
/// (`--initial-cluster`) count too, as long as the log has the URLs that it had at the start.
final class MovedPeers {

  /// The new addresses by the old ones.
  private final Map<String, String> moved;

  private MovedPeers(Map<String, String> moved) {
    this.moved = moved;
  }

  /// @param members the members according to the data of this one
  /// @param names the names that members have published
  static MovedPeers of(
      Settings settings, Membership members, Function<MemberId, @Nullable String> names) {
    var known = members.urlsOf(settings.memberId());
    var moved = new HashMap<String, String>();
    if (!known.isEmpty()
        && settings.initialAdvertisePeerUrls().stream()
            .map(HttpUrl::text)
            .noneMatch(known::contains)) {
      var flags = settings.initialCluster().members();
      NodeConfig.addresses(members)
          .forEach(
              (member, old) -> {
                var urls = flags.get(String.valueOf(names.apply(member)));
                if (urls != null) {
                  moved.put(old, NodeConfig.address(urls.getFirst()));
                }
              });
    }
    return new MovedPeers(moved);
  }

  /// The Pekko address of each member.
  Map<MemberId, String> addresses(Membership members) {
    var addresses = new HashMap<>(NodeConfig.addresses(members));
    addresses.replaceAll((_, address) -> moved.getOrDefault(address, address));
    return addresses;
  }
}
