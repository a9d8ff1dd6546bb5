package checkers;

import sampo.raft.MemberId;

/// Entries that a member regards as committed are durable on a quorum, so that they survive a crash
/// of all members.
public final class CommittedOnQuorum implements Checker {

  private long known;

  @Override
  public void committed(MemberId member, long term, long commitIndex, Logs logs) {
    for (; known < commitIndex; known++) {
      var id = logs.entry(member, known + 1);
      var holders = logs.holders(id);
      if (!logs.membershipOf(member).members().hasQuorumIn(holders)) {
        throw Property.COMMITTED_ON_QUORUM.violation(
            member + " has committed " + id + ", which is on disk at " + holders);
      }
    }
  }
}
