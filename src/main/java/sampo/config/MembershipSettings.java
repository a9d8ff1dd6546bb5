package sampo.config;

import org.jspecify.annotations.Nullable;

/// The settings of membership and elections.
///
/// @param strictReconfigCheck whether a membership change that would lose the quorum is refused
///   (`--strict-reconfig-check`)
/// @param maxLearners the maximum number of learners (`--max-learners`)
/// @param electionTickAdvance whether the first election timeout after a start is short
///   (`--initial-election-tick-advance`)
/// @param forceNewCluster whether the member gives all others up (`--force-new-cluster`)
/// @param leaveOnScaleIn whether a member that is told to stop leaves the cluster if Kubernetes has
///   removed its pod for good (`--leave-on-scale-in`)
/// @param role when the member serves clients, and when it leads
/// @param restore the data with which a new cluster begins
/// @param survivor the member from which the cluster continues; null for none (`--continue-from`)
public record MembershipSettings(
    boolean strictReconfigCheck,
    int maxLearners,
    boolean electionTickAdvance,
    boolean forceNewCluster,
    boolean leaveOnScaleIn,
    RoleSettings role,
    RestoreSettings restore,
    @Nullable Survivor survivor) {

  /// @throws InvalidSettings if the number of learners is negative
  public MembershipSettings {
    if (maxLearners < 0) {
      throw new InvalidSettings("--max-learners must not be negative");
    }
    if (forceNewCluster && survivor != null) {
      throw new InvalidSettings("give --force-new-cluster or --continue-from, not both");
    }
  }

  /// These settings for a member that gives all others up.
  MembershipSettings forced() {
    return new MembershipSettings(
        strictReconfigCheck,
        maxLearners,
        electionTickAdvance,
        true,
        leaveOnScaleIn,
        role,
        restore,
        null);
  }
}
