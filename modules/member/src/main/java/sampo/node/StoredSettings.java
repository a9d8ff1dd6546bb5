package sampo.node;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.api.ask.AskProtocol.NotStarted.Intent;
import sampo.config.HttpUrl;
import sampo.config.Settings;
import sampo.datadir.PeerUrlChoice;
import sampo.datadir.StoredMembers;
import sampo.etcd.etcdserverpb.MemberListResponse;
import sampo.startup.Standing;

/// Lets the data of a member outrank its `--initial-` flags, before its startup is decided.
///
/// 1. Reads the [StoredMembers]. Without them, the flags stay as they are.
/// 2. Chooses the member's peer URL ([PeerUrlChoice]).
/// 3. Asks the peers for it if the member may have missed an update. It does not wait for them.
final class StoredSettings {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  /// The first round may end before the connections are open.
  private static final int ROUNDS = 3;

  private StoredSettings() {}

  /// A second call changes nothing.
  static Settings resolve(Settings flags) {
    StoredMembers stored = flags.given().isResolved() ? null : StoredMembers.find(flags);
    if (stored == null) {
      return flags;
    }
    var choice = new PeerUrlChoice(flags, stored);
    HttpUrl url = choice.isInDoubt() ? askPeers(choice).orElseGet(choice::url) : choice.url();
    if (flags.given().error() != null) {
      LOGGER.info("the stored members count, not the --initial- flags: {}", flags.given().error());
    }
    if (!url.equals(flags.initialAdvertisePeerUrls().getFirst())) {
      LOGGER.info("{} takes its peer URL from the member list: {}", flags.name(), url);
    }
    return flags.resumingAt(url, stored.hasPeers());
  }

  private static Optional<HttpUrl> askPeers(PeerUrlChoice choice) {
    var peers = choice.peerUrls().map(HttpUrl::address).collect(Collectors.toSet());
    var own = new Standing.Waiting(Intent.JOINS, 0, "", null);
    var asker = choice.flags().resumingAt(choice.replyUrl(), true);
    try (var survey = PeerSurvey.atFreePort(asker)) {
      for (int round = 0; round < ROUNDS; round++) {
        List<MemberListResponse> lists =
            survey.ask(peers, () -> own).values().stream()
                .filter(Standing.Serving.class::isInstance)
                .map(each -> ((Standing.Serving) each).list())
                .filter(list -> list.getHeader().getClusterId() == choice.stored().clusterId())
                .toList();
        if (!lists.isEmpty()) {
          return lists.stream().flatMap(list -> missedUpdate(choice, list).stream()).findFirst();
        }
      }
    }
    return Optional.empty();
  }

  private static Optional<HttpUrl> missedUpdate(PeerUrlChoice choice, MemberListResponse list) {
    boolean hasLeader = list.getHeader().getLeaderId() != 0;
    return list.getMembersList().stream()
        .filter(member -> member.getID() == choice.stored().self().value())
        .findFirst()
        .flatMap(member -> choice.missedUpdate(member.getPeerURLsList(), hasLeader));
  }
}
