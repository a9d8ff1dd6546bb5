package checkers;

/// Everything that the simulator checks. Each [Violation] names its property, and each mutation the
/// property that its bug must violate.
public enum Property {

  // -- Raft

  /// A member votes at most once in a term, also after a restart ([OneVote]).
  ONE_VOTE,
  /// A term has at most one leader ([ElectionSafety]).
  ELECTION_SAFETY,
  /// A leader has the votes of a majority of the voters in its log ([ElectedByVoters]).
  ELECTED_BY_VOTERS,
  /// A leader replaces no entry of its log ([LeaderAppendOnly]).
  LEADER_APPEND_ONLY,
  /// Two logs are equal up to an entry with the same index and term ([LogMatching]).
  LOG_MATCHING,
  /// Each later leader has a committed entry, which never changes ([LeaderCompleteness]).
  LEADER_COMPLETENESS,
  /// All members apply the same entries in the same order ([StateMachineSafety]).
  STATE_MACHINE_SAFETY,
  /// A leader changes one voter at a time ([OneChangeAtATime]).
  ONE_CHANGE_AT_A_TIME,
  /// A committed entry is on the disks of a quorum ([CommittedOnQuorum]).
  COMMITTED_ON_QUORUM,
  /// A member acknowledges only entries that are on its disk ([DiskFirst]).
  ACKNOWLEDGED_FROM_DISK,
  /// A member applies only entries that are on its disk ([DiskFirst]).
  APPLIED_FROM_DISK,
  /// A member whose disk is intact keeps its term and its entries ([DiskFirst]).
  RESTART_KEEPS_JOURNAL,
  /// No member handles a message of a stranger, or one for another member.
  STRANGERS_IGNORED,
  /// A log keeps the entries after a snapshot that a peer installs ([SnapshotsKept]).
  SNAPSHOTS_KEPT,
  /// Stores that have applied the same log are equal ([StatesAgree]).
  STATES_AGREE,
  /// All stores apply a write after the same writes, and none loses one to a peer. In a run with
  /// one history, no member takes a peer for diverged.
  ONE_HISTORY,
  /// No unexpected exception is thrown. A check of the shipped code that ends a member is one.
  NO_EXCEPTION,

  // -- responses

  /// Some order of the operations explains all responses.
  LINEARIZABILITY,
  /// A lease lasts as long as its responses have promised ([LeaseNotEndedEarly]).
  LEASE_NOT_ENDED_EARLY,
  /// No checkpoint shortens an acknowledged renewal ([RenewalsSurviveTheLeader]).
  RENEWALS_SURVIVE_THE_LEADER,
  /// The keys of a lease are deleted with it, in one revision ([LeaseTakesItsKeys]).
  LEASE_TAKES_ITS_KEYS,
  /// A leader's decision about a lease takes effect only in its term ([OnlyTheLeaderEndsLeases]).
  ONLY_THE_LEADER_ENDS_LEASES,
  /// Each response about a lease was true during its request ([LeaseAnswersFitTheLog]).
  LEASE_ANSWERS_FIT_THE_LOG,
  /// A client that was told that it holds a lock has the first key of the queue.
  HOLDER_IS_FIRST,
  /// No call for a lock fails because its key is gone, as long as its lease lives.
  WAITING_CALLS_SURVIVE,
  /// A watcher receives exactly the events of the committed log ([WatchGuarantees]).
  WATCH_GUARANTEES,
  /// A watcher receives events while its user may read their keys, and is canceled after that.
  WATCH_RIGHTS,
  /// A full queue rejects a heavy client before a modest one.
  HEAVY_CLIENT_REJECTED_FIRST,

  // -- liveness, after the faults have ended

  /// Each client gets a response.
  CLIENTS_SERVED,
  /// All members follow one leader, and apply its whole log.
  MEMBERS_CONVERGE,
  /// A leader whose disk stalls is replaced.
  STALLED_LEADER_REPLACED,
  /// A lease expires if no client renews it.
  LEASES_END,
  /// Each client gets the lock.
  LOCKS_GRANTED,
  /// An abandoned call for a lock leaves no key.
  ABANDONED_CALLS_LEAVE,
  /// Each watcher receives all events, or its end.
  WATCHERS_CATCH_UP,
  /// Each proposal of a heavy client is applied, unless it was rejected.
  HEAVY_WRITES_APPLIED,

  // -- slow and faulty links

  /// On long and thin links, each request succeeds at its first attempt and the leader stays.
  SLOW_LINKS_SERVE,
  /// At most a minority is withdrawn while a quorum serves ([MinorityWithdrawn]).
  MINORITY_WITHDRAWN,
  /// On an unchanged network, few leaders are elected and a quorum serves ([LeadershipSettles]).
  LEADERSHIP_SETTLES,
  /// A handover cuts no member off.
  HANDOVER_KEEPS_LINKS,
  /// The member with the highest priority leads an idle cluster.
  PRIORITY_LEADS,
  /// After the faults, each member serves and none is withdrawn.
  WITHDRAWALS_END,

  // -- space

  /// Only the prefix of a runaway is limited.
  ONLY_RUNAWAYS_LIMITED,
  /// Each member has all acknowledged keys.
  KEYS_KEPT,
  /// Each member accepts writes after the keys of the runaway are deleted.
  WRITES_RESUME,
  /// A member compacts no revision within the retention, unless writes are about to need the room.
  RETENTION_KEPT,
  /// The same after a wall clock has jumped.
  AGE_IGNORES_WALL_CLOCK,
  /// History beyond the retention stops no write, also if no member has counted its age.
  EXPIRED_HISTORY_YIELDS,
  /// A member compacts nothing that its archive cannot restore, with the same exception.
  ARCHIVED_FIRST,
  /// A compaction for room takes no more history than restores the margin.
  LEAST_HISTORY_TAKEN,
  /// A watcher that keeps up loses no event and no previous value by an automatic compaction.
  WATCHERS_SPARED,
  /// With `--protect-quota`, history never leaves a modest writer without space.
  MODEST_WRITES_FIT,
  /// With `--reserved-prefixes`, neither keys nor history leave a reserved write without space.
  RESERVED_WRITES_FIT,
  /// [#MODEST_WRITES_FIT] and [#WRITES_RESUME] on a disk that is smaller than the quota.
  DISK_IS_A_LIMIT,
  /// A leader appends or rejects each proposal that it receives, unless its term ends.
  NO_FORWARD_DROPPED,
  /// A write that was rejected is never applied.
  REJECTION_IS_FINAL,
  /// A full leader rejects no compaction and no change of an alarm.
  ROOM_TO_END_ALARM,

  // -- lives

  /// An acknowledged write follows each earlier one that a directory still has, or a location if
  /// the cluster was to be recovered. So no member has begun a cluster beside the data.
  NEWEST_STATE,
  /// An acknowledged revision is above all earlier ones, unless the cluster has begun empty.
  FRESH_REVISIONS,
  /// A watcher receives no event of another history than that of its last one.
  WATCHER_KEEPS_HISTORY,
  /// No installation restores the state of another one automatically.
  OWN_BACKUPS,
  /// A member that an operator has removed does not ask to be added again.
  REMOVAL_HOLDS,
  /// All members serve one history after the operator has pasted the commands that they print.
  ADVICE_HELPS;

  /// The error to throw when this property does not hold.
  ///
  /// @param what the event that violates the property
  public Violation violation(String what) {
    return new Violation(this, what);
  }
}
