package simulation;

import checkers.ElectedByVoters;
import checkers.OneChangeAtATime;

/// A run in which the members of the cluster change while clients read and write keys. Removed
/// members go on running, as if they had not heard of it, and must disturb nobody.
final class MembershipSimulation extends Simulation {

  private final MemberChanger changer;

  MembershipSimulation(BehaviorPool behaviors, Climate climate, long seed, boolean messages) {
    super(behaviors, Focus.MEMBERS, climate, seed, messages);
    cluster.addChecker(new OneChangeAtATime());
    cluster.addChecker(new ElectedByVoters());
    changer = new MemberChanger(cluster);
  }

  @Override
  void startClients() {
    super.startClients();
    changer.start();
  }

  /// A member that was added last still takes the whole log.
  @Override
  int maxWait() {
    return 200;
  }

  @Override
  void stopChanges() {
    changer.stop();
  }
}
