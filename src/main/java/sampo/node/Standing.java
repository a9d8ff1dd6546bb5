package sampo.node;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import sampo.api.ask.AskProtocol;
import sampo.api.ask.AskProtocol.NotStarted;
import sampo.api.ask.AskProtocol.NotStarted.Intent;
import sampo.config.Survivor;
import sampo.etcd.etcdserverpb.MemberListResponse;
import sampo.remoting.Capability;
import sampo.remoting.OlderReleases;

/// The response of a process at a peer URL to the question for the members of its cluster. One that
/// is not understood counts as silence, so that the process that has asked waits.
sealed interface Standing {

  /// A running member.
  record Serving(MemberListResponse list) implements Standing {

    long clusterId() {
      return list.getHeader().getClusterId();
    }

    /// Always false for members of 0.1.0 and 0.2.0.
    boolean hasLeader() {
      return list.getHeader().getLeaderId() != 0;
    }
  }

  /// A process that gives no response, or none that is understood. It may have data.
  record Silent() implements Standing {}

  /// A process that has not started its member yet.
  sealed interface Waiting extends Standing {

    /// @param ofAsker the capabilities of the process that has asked
    default AskProtocol.Answer encode(Set<Capability> ofAsker) {
      return ofAsker.contains(Capability.NOT_STARTED)
          ? notStarted()
          : new AskProtocol.Failed(text());
    }

    private NotStarted notStarted() {
      return switch (this) {
        case Joins.WITHOUT_BACKUPS -> new NotStarted(Intent.JOINS, 0, "");
        case Joins.WITH_BACKUPS -> new NotStarted(Intent.JOINS_WITH_BACKUPS, 0, "");
        case Bootstraps(long cluster) -> new NotStarted(Intent.BOOTSTRAPS, cluster, "");
        case Restores() -> new NotStarted(Intent.RESTORES, 0, "");
        case GivesWay(var to) -> new NotStarted(Intent.GIVES_WAY, to.clusterId(), to.name());
      };
    }

    private String text() {
      return switch (this) {
        case Joins.WITHOUT_BACKUPS -> OlderReleases.NO_DATA;
        case Bootstraps(long cluster) -> OlderReleases.wouldBootstrap(cluster);
        case Joins.WITH_BACKUPS -> "this member waits for its cluster";
        case Restores _, GivesWay _ -> "this member waits for the others";
      };
    }
  }

  /// A process without data that begins no cluster itself.
  enum Joins implements Waiting {
    WITHOUT_BACKUPS,
    /// Its `--backup-dir` is a directory with backups, which the others may not see.
    WITH_BACKUPS
  }

  /// A process without data that would bootstrap this cluster.
  record Bootstraps(long clusterId) implements Waiting {}

  /// A process without data that would begin a cluster with `--auto-restore`. No other may then.
  record Restores() implements Waiting {}

  /// A process with data that takes no part in their cluster any more, because of this survivor.
  record GivesWay(Survivor survivor) implements Waiting {}

  /// @param response null if none has arrived
  static Standing decode(AskProtocol.@Nullable Answer response) {
    return switch (response) {
      case AskProtocol.Done(var list) -> {
        try {
          yield new Serving(MemberListResponse.parseFrom(list));
        } catch (InvalidProtocolBufferException malformed) {
          yield new Silent();
        }
      }
      case NotStarted(var intent, long cluster, var survivor) ->
          switch (intent) {
            case JOINS -> Joins.WITHOUT_BACKUPS;
            case JOINS_WITH_BACKUPS -> Joins.WITH_BACKUPS;
            case BOOTSTRAPS -> new Bootstraps(cluster);
            case RESTORES -> new Restores();
            case GIVES_WAY -> new GivesWay(new Survivor(survivor, cluster));
          };
      case AskProtocol.Failed(var text) -> ofOlderRelease(text);
      case AskProtocol.Chunk _, AskProtocol.Refused _ -> new Silent();
      case null -> new Silent();
    };
  }

  private static Standing ofOlderRelease(String text) {
    var cluster = OlderReleases.bootstrappedCluster(text);
    if (cluster.isPresent()) {
      return new Bootstraps(cluster.getAsLong());
    }
    return text.equals(OlderReleases.NO_DATA) ? Joins.WITHOUT_BACKUPS : new Silent();
  }
}
