package actors.peers;

import sampo.raft.MemberId;
import sampo.raft.journal.LostData;

/// A member has bootstrapped its cluster a second time: it had lost its data, and its flags name no
/// other member that it could have asked. No repair helps, so this is no [LostData].
///
/// The member stops when a former peer reaches it, and does not start again with that directory.
/// The writes that it has acknowledged until then are only in that directory.
public final class SecondCluster extends RuntimeException {

  private static final long serialVersionUID = 1;

  SecondCluster(MemberId witness, MemberId self) {
    super(
        LostData.knownTo(witness, self).getMessage()
            + ". It has begun a second cluster, and the others lack any write that it has taken"
            + " since. Move its data directory aside, and start it with"
            + " --initial-cluster-state=existing and an --initial-cluster that names the other"
            + " members too",
        null,
        false,
        false);
  }
}
