package sampo.startup;

import com.google.gson.Gson;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import sampo.api.ask.AskProtocol;
import sampo.api.ask.AskProtocol.NotStarted;
import sampo.api.ask.AskProtocol.NotStarted.Intent;
import sampo.config.HttpUrl;
import sampo.config.InitialCluster;
import sampo.etcd.etcdserverpb.Member;
import sampo.etcd.etcdserverpb.MemberListResponse;
import sampo.raft.Membership;
import sampo.raft.proposal.wire.ClusterMember;
import sampo.remoting.Capability;
import sampo.remoting.OlderReleases;

/// The response of a process at a peer URL to the question for the members of its cluster. One that
/// is not understood counts as silence, so that the process that has asked waits.
public sealed interface Standing {

  /// A process that gives no response, or none that is understood. It may have data.
  record Silent() implements Standing {}

  /// A running member.
  record Serving(MemberListResponse list) implements Standing {

    long clusterId() {
      return list.getHeader().getClusterId();
    }

    /// Whether it has a leader, and has applied its own publication. Before that, its list does not
    /// tell which members have had data. Always false for members of 0.1.0 and 0.2.0.
    boolean hasLeader() {
      return list.getHeader().getLeaderId() != 0
          && list.getMembersList().stream()
              .anyMatch(each ->
                  each.getID() == list.getHeader().getMemberId() && !each.getName().isEmpty());
    }

    long revision() {
      return list.getHeader().getRevision();
    }

    /// Members up to 0.4.0 tell no revision.
    boolean isOlderRelease() {
      return revision() == 0;
    }

    String describe() {
      return "cluster %x%s"
          .formatted(clusterId(), isOlderRelease() ? "" : " at revision " + revision());
    }

    /// Whether it has neither a term nor data.
    boolean isBlank() {
      return list.getHeader().getRaftTerm() == 0
          && revision() <= 1
          && list.getMembersList().stream().allMatch(each -> each.getName().isEmpty());
    }

    /// A blank member whose cluster id is not that of its members has joined a grown or recovered
    /// cluster. With it, others would elect a leader without data.
    boolean isBootstrapping() {
      return isBlank() && clusterId() == InitialCluster.clusterIdOf(membership().members(), 0);
    }

    Optional<Member> memberAt(String address) {
      return list.getMembersList().stream()
          .filter(each -> HttpUrl.addresses(each.getPeerURLsList()).contains(address))
          .findFirst();
    }

    Set<String> addresses() {
      return list.getMembersList().stream()
          .flatMap(each -> HttpUrl.addresses(each.getPeerURLsList()).stream().limit(1))
          .collect(Collectors.toSet());
    }

    Membership membership() {
      return Membership.decode(
          list.getMembersList().stream()
              .map(each ->
                  ClusterMember.newBuilder()
                      .setId(each.getID())
                      .setIsLearner(each.getIsLearner())
                      .addAllPeerUrls(each.getPeerURLsList())
                      .build())
              .toList());
    }
  }

  /// A process that has not started its member yet. The first three components are those of
  /// [NotStarted].
  ///
  /// @param report null for a process of 0.4.0 or earlier
  record Waiting(Intent intent, long clusterId, String survivor, @Nullable StartupReport report)
      implements Standing {

    private static final Gson JSON = new Gson();

    /// @param ofAsker the capabilities of the process that has asked
    public AskProtocol.Answer encode(Set<Capability> ofAsker) {
      if (ofAsker.contains(Capability.NOT_STARTED)) {
        boolean isRead = report != null && ofAsker.contains(Capability.STARTUP_REPORT);
        return new NotStarted(intent, clusterId, survivor, isRead ? JSON.toJson(report) : "");
      }
      return new AskProtocol.Failed(
          switch (intent) {
            case JOINS -> OlderReleases.NO_DATA;
            case BOOTSTRAPS -> OlderReleases.wouldBootstrap(clusterId);
            case JOINS_WITH_BACKUPS -> "this member waits for its cluster";
            case RESTORES, GIVES_WAY -> "this member waits for the others";
          });
    }
  }

  /// Whether a process that has got this response goes on asking from its port. Others reach it
  /// only at its peer port, and each process that joins a bootstrap must hear all others.
  default boolean keepsAskerAt(boolean isPeerPort) {
    return switch (this) {
      case Silent _ -> false;
      case Waiting _ -> isPeerPort;
      case Serving member -> isPeerPort || !member.isBlank();
    };
  }

  /// @param response null if none has arrived
  static Standing decode(AskProtocol.@Nullable Answer response) {
    try {
      return switch (response) {
        case AskProtocol.Done(var list) -> {
          var member = new Serving(MemberListResponse.parseFrom(list));
          var _ = member.membership(); // fails without a voter
          yield member;
        }
        case NotStarted(var intent, long cluster, var survivor, var report) ->
            new Waiting(
                intent, cluster, survivor, Waiting.JSON.fromJson(report, StartupReport.class));
        case AskProtocol.Failed(var text) -> ofOlderRelease(text);
        case AskProtocol.Chunk _, AskProtocol.Refused _ -> new Silent();
        case null -> new Silent();
      };
    } catch (InvalidProtocolBufferException | RuntimeException malformed) {
      return new Silent();
    }
  }

  private static Standing ofOlderRelease(String text) {
    var cluster = OlderReleases.bootstrappedCluster(text);
    if (cluster.isPresent()) {
      return new Waiting(Intent.BOOTSTRAPS, cluster.getAsLong(), "", null);
    }
    return text.equals(OlderReleases.NO_DATA)
        ? new Waiting(Intent.JOINS, 0, "", null)
        : new Silent();
  }
}
