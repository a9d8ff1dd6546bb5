package checkers;

import actors.Raft;
import actors.RaftStatus;
import actors.RoleName;
import com.google.protobuf.ByteString;
import java.util.List;
import sampo.raft.Entry;
import sampo.raft.MemberId;
import sampo.state.mvcc.Store;

/// Checks a property of a cluster. It is informed of every event that matters for safety, in order,
/// and throws a [Violation] as soon as its property does not hold.
public interface Checker {

  /// A member entered a role.
  default void entered(MemberId member, RoleName role, long term, Logs logs) {}

  /// The Raft actor of a member publishes its status.
  default void reports(RaftStatus status) {}

  /// An actor of a member is about to handle a message.
  default void handles(MemberId member, Object message) {}

  /// A member sends a message of Raft.
  default void sends(MemberId to, Raft.Rpc message) {}

  /// A member sends its vote.
  default void votes(MemberId member, long term, MemberId candidate) {}

  /// A member is about to append entries to its log. They replace any entries from the first of
  /// their indexes on.
  default void appends(MemberId member, List<Entry> entries, Logs logs) {}

  /// A member regards the log as committed up to an index.
  ///
  /// @param term the current term of the member
  default void committed(MemberId member, long term, long commitIndex, Logs logs) {}

  /// A member is about to apply entries to its state machine.
  default void applies(MemberId member, List<Entry> entries) {}

  /// A member has applied a batch of entries to its store.
  default void applied(MemberId member, Store store) {}

  /// A member proposes changes of its own as the leader of a term.
  default void proposesAsLeader(MemberId member, long term, List<ByteString> proposals) {}
}
