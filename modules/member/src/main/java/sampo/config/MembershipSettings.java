package sampo.config;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The settings of membership and elections.
///
/// @param strictReconfigCheck whether a membership change that would lose the quorum is refused
///   (`--strict-reconfig-check`)
/// @param maxLearners the maximum number of learners (`--max-learners`)
/// @param electionTickAdvance whether the first election timeout after a start is short
///   (`--initial-election-tick-advance`)
/// @param forceNewCluster whether the member gives all others up (`--force-new-cluster`)
/// @param bumpAmount the revisions that it then skips (`--force-new-cluster-bump-amount`)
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
    long bumpAmount,
    boolean leaveOnScaleIn,
    RoleSettings role,
    RestoreSettings restore,
    @Nullable Survivor survivor) {

  /// @throws InvalidSettings if a number is negative
  public MembershipSettings {
    if (maxLearners < 0) {
      throw new InvalidSettings("--max-learners must not be negative");
    }
    if (bumpAmount < 0) {
      throw new InvalidSettings("--force-new-cluster-bump-amount must not be negative");
    }
    if (forceNewCluster && survivor != null) {
      throw new InvalidSettings("give --force-new-cluster or --continue-from, not both");
    }
  }

  /// As [Settings#notes].
  List<String> notes() {
    var notes = new ArrayList<String>();
    if (bumpAmount > 0 && !forceNewCluster) {
      notes.add("--force-new-cluster-bump-amount has no effect without --force-new-cluster");
    }
    if (restore.acceptsLoss() && !restore.isDeclared()) {
      notes.add(
          "--initial-snapshot-accept-loss has no effect without --initial-snapshot, -to or"
              + " -timeline");
    }
    return notes;
  }

  /// These settings with `--initial-snapshot`.
  MembershipSettings restoring(String snapshot) {
    return new MembershipSettings(
        strictReconfigCheck,
        maxLearners,
        electionTickAdvance,
        forceNewCluster,
        bumpAmount,
        leaveOnScaleIn,
        role,
        new RestoreSettings(
            restore.automatic(),
            snapshot,
            restore.to(),
            restore.timeline(),
            restore.identity(),
            restore.declaredAt(),
            restore.acceptsLoss()),
        survivor);
  }

  /// These settings with or without `--force-new-cluster`.
  MembershipSettings forced(boolean isForced) {
    return new MembershipSettings(
        strictReconfigCheck,
        maxLearners,
        electionTickAdvance,
        isForced,
        isForced ? bumpAmount : 0,
        leaveOnScaleIn,
        role,
        restore,
        isForced ? null : survivor);
  }
}
