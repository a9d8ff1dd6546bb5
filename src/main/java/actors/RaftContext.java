package actors;

import actors.peers.Peers;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorRef;
import sampo.raft.EntryId;
import sampo.raft.HistoryFence;
import sampo.raft.MemberId;
import sampo.raft.Membership;

/// The collaborators and settings of a member's Raft actor.
///
/// @param membership the members of the cluster, as long as no entry of the log names them
/// @param fetchSnapshot fetches a snapshot of a member's store, unless one is being fetched. Once
///   it is complete, this member starts again with it
/// @param dice the source of randomness, for election timeouts. It comes from outside, so that a
///   simulation can repeat a run from its seed.
/// @param stamp adds the current time to a proposal that this member appends as the leader
public record RaftContext(
    MemberId self,
    Membership membership,
    RaftSettings settings,
    Peers<Raft.Rpc> peers,
    ActorRef<Journal.Message> journal,
    ActorRef<Applier.Message> applier,
    Consumer<MemberId> fetchSnapshot,
    RandomGenerator dice,
    UnaryOperator<ByteString> stamp,
    Listener listener,
    Bootstrap bootstrap,
    HistoryFence fence) {

  /// An id that tells the responses to a request from those to an earlier process.
  long randomId() {
    return dice.nextLong();
  }

  /// Keeps a member that has lost its data from taking part as if it were new ([Bootstrapping]).
  ///
  /// @param asksFirst whether a member without data asks the others first whether it is new
  /// @param rejoins whether a member that has lost its data takes them from the others. Otherwise
  ///   it ends
  /// @param hasLostJournal whether a journal of this member was ever lost. If the journal has no
  ///   term, the member is not new then, even if no other member knows it
  /// @param isForced whether this member gives all others up (`--force-new-cluster`)
  /// @param known whether a member has joined the cluster, according to the store of this member;
  ///   thread-safe
  /// @param peerUrls those of the flags, which a member that is forced takes if it has moved
  public record Bootstrap(
      boolean asksFirst,
      boolean rejoins,
      boolean hasLostJournal,
      boolean isForced,
      Predicate<MemberId> known,
      List<String> peerUrls) {

    /// For a member that keeps its peer URLs.
    public Bootstrap(
        boolean asksFirst,
        boolean rejoins,
        boolean hasLostJournal,
        boolean isForced,
        Predicate<MemberId> known) {
      this(asksFirst, rejoins, hasLostJournal, isForced, known, List.of());
    }

    /// Takes a member without data for a new one.
    public static final Bootstrap TRUSTING = new Bootstrap(false, false, false, false, _ -> false);
  }

  /// Receives the status and the transitions of the Raft actor, on its thread. Must not block.
  public interface Listener {

    /// The status may have changed.
    void status(RaftStatus status);

    /// The journal has been read, and ends with this entry. Called before the first status.
    default void recovered(EntryId last) {}

    /// Whether this member has lost its data, and may not vote yet. Called before each status.
    default void lostData(boolean isLost) {}

    /// The log names other members, whether the change is committed or not.
    void members(Membership now);

    /// The member has entered a role, or something happened in its role that operators want to
    /// know.
    ///
    /// @param role the current role
    /// @param what the event, for the log
    void transition(MemberId member, RoleName role, long term, String what);

    /// This member has started a term, or gives up its lead in one.
    void causesElection(long term, ElectionCause cause);

    /// The leader has dropped a proposal that a member has forwarded, because it may not enter the
    /// log.
    void refused(MemberId from, Exception reason);

    /// A voter has not granted a vote or pre-vote, to this member or as this member.
    ///
    /// @param term the term that the candidate has started, or would start
    /// @param why the reason, for operators
    void noVote(MemberId voter, MemberId candidate, long term, String why);
  }
}
