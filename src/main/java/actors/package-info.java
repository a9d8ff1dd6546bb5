/// The actors of a member. They implement Raft, keep its log, apply it to the store and keep the
/// time of leases. Everything else in the process talks to them by messages. This package has the
/// Raft roles, the journal, the applier and the lessor; the other actors are in its subpackages.
///
/// # Actors
///
/// ```
/// /user                 Guardian
///   /raft               one of the roles: Recovering, Bootstrapping, Follower, PreCandidate,
///                       Candidate, Leader
///     /journal          Journal
///     /journal-store    JournalStore
///       /reader         JournalReader
///       /deadline       JournalDeadline
///     /applier          Applier
///   /handshake          Handshake
///   /cluster-joiner     ClusterJoiner
/// /system
///   /lessor             Lessor
///   /inspector          Exchange, with HashProtocol
///   /reports            Exchange, with ReportProtocol
///   /snapshots          SnapshotTransfer
///   /join-requests      JoinRequests
/// ```
///
/// - The *Raft actor* owns the term, the vote, the log in memory and the commit index
///   ([RaftState]). It sends [Raft.Rpc] to the Raft actors of the other members, writes to the
///   journal, and entries and reads to the applier.
/// - [Journal] merges writes. It confirms each durable write to the Raft actor, and then sends the
///   messages to other members that depend on it.
/// - [JournalStore] owns the log on disk. Only [Journal] sends to it. When the member starts, it
///   sends the recovered state to the Raft actor.
/// - [Applier] is the only writer of the key-value store. It sends the applied index to the Raft
///   actor, and completes the requests of clients.
/// - [Lessor] owns the deadlines of leases while its member is the leader. It asks the leader's
///   lessor otherwise, and sends proposals to the Raft actor.
/// - `Exchange` asks the other members for the hashes of their stores, and for the reports that the
///   web page shows.
/// - `SnapshotTransfer` sends the whole store to members whose log lacks deleted entries, and
///   receives it from them.
/// - `Handshake` introduces the member to its peers. It fails if they refuse a new member.
/// - `JoinRequests` adds processes to the cluster that have asked for it.
/// - `ClusterJoiner` joins the Pekko cluster.
///
/// The Raft actor and its children stop together when one of them fails, and the member with them
/// ([Guardian], [FailTogether]). [Lessor], `Exchange` and `SnapshotTransfer` are restarted.
///
/// # A write, from the request to the response
///
/// 1. The service sends [Raft.Propose] to the Raft actor of its member. A follower forwards the
///    proposals to the leader.
/// 2. The leader appends them to its log as entries, and sends these to its journal and to the
///    followers.
/// 3. Each follower sends the entries to its own journal. It accepts them once they are durable.
/// 4. When a quorum has an entry on disk, the leader commits it and informs the followers.
/// 5. Each member sends the committed entries to its applier, which writes them to the store.
/// 6. The applier of the member that received the request completes it.
///
/// # Retries
///
/// A retry cancels no earlier attempt. Requests for read indexes, leases, hashes and chunks accept
/// the response to any of their copies. So a retry interval that is too short for a long link costs
/// only extra copies. Other waits for a peer follow the election timeout, or their comment says why
/// they do not.
///
/// # Where a thing is found
///
/// - [Raft]: all messages of the Raft actor. [Role]: how the roles handle terms and votes.
/// - [Replicator], [LeaderProposals], [LeaderReads], [LeadershipTransfer]: how a leader replicates
///   entries, appends proposals, serves linearizable reads and transfers leadership.
/// - [ApplierFeed]: how committed entries reach the applier, also those that are only on disk.
/// - [HeldRequests]: requests that wait until a leader is known. [UnappliedProposals]: proposals
///   that are sent to a leader, and are proposed again if that leader loses them.
/// - [LessorState], [LeaseQuestions], [LeaseProposals]: how a lessor handles its messages.
/// - `Peers`, `RemotePeers`, `PeerMessage`: messages to other members.
/// - [JournalFailure]: the message for the operator when the journal has stopped.
///
/// The data structures and rules that the actors use are in `sampo.raft`, `sampo.raft.journal` and
/// `sampo.state`.
///
/// # Glossary
///
/// The terms that users meet, such as member, term, entry, committed, revision, snapshot and
/// timeline, are in docs/start/concepts.md#glossary. These are the further terms of the code. Each
/// has one meaning in the whole project. Where Raft, etcd or Pekko have a term, it is theirs.
///
/// - *Peer*: another member, seen from this one.
/// - *Role*: the state of a member in Raft, such as follower or leader.
/// - *Request*, *response*: a call of a client, and its result. *Client*: a program that uses
///   etcd's API. *Principal*: the authenticated user of a request.
/// - *Proposal*: an encoded request that is to become an entry. *Forwarded*: sent by a follower to
///   the leader.
/// - *Durable*: stored on the disk of this member. *Journal*: the durable Raft log on disk.
/// - *Read index*: the index that must be applied before a linearizable read is served. *Round*:
///   the heartbeats with which a leader confirms its leadership for reads and leases.
/// - *Checkpoint*: a copy of an index that makes the startup faster; the checkpoint of a lease
///   records its remaining time.
/// - *Expired*: the time of a lease has passed; the leader then proposes its deletion.
/// - *Watcher*: one watch of a client. *Synced*: it has received all events up to now; *unsynced*:
///   it still reads older ones. *Stream*: the gRPC stream that carries the watchers of a client.
/// - *Listener*: an object of this process that is called when something happens.
/// - *In flight*: sent or started, but not answered or completed.
/// - *Event loop*: the thread that serves a connection.
///
/// Some older names, such as `HistoryFence`, say history for a timeline.
@NullMarked
package actors;

import org.jspecify.annotations.NullMarked;
