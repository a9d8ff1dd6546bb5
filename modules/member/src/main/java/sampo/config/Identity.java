package sampo.config;

import org.jspecify.annotations.Nullable;
import sampo.raft.MemberId;
import sampo.raft.Membership;

/// The ids of a member that does not compute them from `--initial-cluster`, because its data folder
/// or the other members know them.
///
/// @param members the members when this one joined or was restored; null if the flags name them
public record Identity(long clusterId, MemberId member, @Nullable Membership members, Basis basis) {

  /// How the member has come by its ids at this startup.
  public enum Basis {
    /// From its flags or its directory, without asking.
    ASSUMED,
    /// After it has asked the other members.
    CONFIRMED,
    /// From members that know it from before it lost its data.
    REJOINS
  }
}
