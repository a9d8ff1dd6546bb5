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
/// (`--initial-cluster`) count too, each until the log has another URL for that member. After that
/// only the log counts, because the member may return to its old address.
///
/// Thread-safe.
final class MovedPeers {

  /// The address of a member in the log at the start, and the one in the flags.
  private record Move(String from, String to) {}

  private final Map<MemberId, Move> moves;

  private MovedPeers(Map<MemberId, Move> moves) {
    this.moves = moves;
  }

  /// @param members the members according to the data of this one
  /// @param names the names that members have published
  static MovedPeers of(
      Settings settings, Membership members, Function<MemberId, @Nullable String> names) {
    var known = members.urlsOf(settings.memberId());
    var moves = new HashMap<MemberId, Move>();
    if (!known.isEmpty()
        && settings.initialAdvertisePeerUrls().stream()
            .map(HttpUrl::text)
            .noneMatch(known::contains)) {
      var flags = settings.initialCluster().members();
      NodeConfig.addresses(members)
          .forEach((member, old) -> {
            var urls = flags.get(String.valueOf(names.apply(member)));
            if (urls != null) {
              moves.put(member, new Move(old, NodeConfig.address(urls.getFirst())));
            }
          });
    }
    return new MovedPeers(moves);
  }

  /// The Pekko address of each member.
  ///
  /// @param logged the members according to the end of the log
  /// @param applied those of the store. Only they end a move for good, because a new leader can
  ///   replace an update that is not committed
  synchronized Map<MemberId, String> addresses(Membership logged, Membership applied) {
    var committed = NodeConfig.addresses(applied);
    moves.entrySet().removeIf(move -> !move.getValue().from().equals(committed.get(move.getKey())));
    var addresses = new HashMap<>(NodeConfig.addresses(logged));
    moves.forEach((member, move) -> addresses.replace(member, move.from(), move.to()));
    return addresses;
  }
}
