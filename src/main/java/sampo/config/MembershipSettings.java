package sampo.config;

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
/// @param initialSnapshot the backup with which a new cluster begins; empty for none
///   (`--initial-snapshot`)
public record MembershipSettings(
    boolean strictReconfigCheck,
    int maxLearners,
    boolean electionTickAdvance,
    boolean forceNewCluster,
    boolean leaveOnScaleIn,
    String initialSnapshot) {

  /// @throws InvalidSettings if the number of learners is negative
  public MembershipSettings {
    if (maxLearners < 0) {
      throw new InvalidSettings("--max-learners must not be negative");
    }
  }
}
