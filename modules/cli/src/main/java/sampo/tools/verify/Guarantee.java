package sampo.tools.verify;

/// The guarantees of etcd about watches, leases, compactions and permissions, and those of
/// `SampoClient`. The guarantees that etcd documents have the names of its documentation (etcd.io:
/// learning/api_guarantees).
public enum Guarantee {
  /// The revisions of events never decrease.
  ORDERED("ordered"),
  /// No event is sent twice.
  UNIQUE("unique"),
  /// No event is missing between two events that were sent.
  RELIABLE("reliable"),
  /// All events of a revision are in one response, or in fragments of one response.
  ATOMIC("atomic"),
  /// A watcher with a start revision receives all events from that revision on, or is canceled
  /// because that revision is compacted.
  RESUMABLE("resumable"),
  /// After a progress notification with a revision, no event up to that revision is sent.
  BOOKMARKABLE("bookmarkable"),
  /// Only events that match the request are sent.
  FILTERED("filtered"),
  /// The create revision and the version in an event are correct.
  CREATION("creation"),
  /// The previous pair in an event is the pair right before the event.
  PREVIOUS_PAIR("previous pair"),
  /// No event from before the start revision is sent.
  NEVER_BACK_IN_TIME("never back in time"),
  /// A watcher is created once and canceled once. No other watcher has the same id in between.
  ANSWERED_ONCE("answered once"),
  /// A watcher is created, and receives events, only for a user who may read its whole range at
  /// that time.
  PERMITTED("permitted"),
  /// Every event that is sent has happened, and every acknowledged write is sent. Events may be
  /// late, but they are never wrong.
  NEVER_WRONG("never wrong"),
  /// A lease lives at least as long as the TTL in each response.
  LEASE_NOT_ENDED_EARLY("lease not ended early"),
  /// When a lease ends, all its keys are deleted in one revision, and no key is attached to it
  /// afterwards.
  LEASE_TAKES_ITS_KEYS("lease takes its keys"),
  /// A lease that has ended cannot be renewed.
  LEASE_ENDS_FOR_GOOD("lease ends for good"),
  /// A key belongs to the lease of its last put, or to none. The end of another lease does not
  /// delete it.
  KEY_HAS_LAST_LEASE("key hangs on its last lease"),
  /// The granted TTL is not shorter than the requested TTL.
  LEASE_NOT_SHORTER_THAN_ASKED("lease no shorter than asked"),
  /// A renewal of a missing lease is answered with TTL 0, and the stream stays open for other
  /// leases.
  LEASE_REPORTED_GONE("lease said to be gone"),
  /// A lease that is not renewed ends.
  LEASE_ENDS("lease ends"),
  /// Compacted revisions can neither be read nor watched again.
  COMPACTED_FOR_GOOD("compacted for good"),
  /// Revisions that are not compacted can be read as they were, and are never reported as
  /// compacted.
  KEPT_BY_COMPACTIONS("kept by compactions"),
  /// A compaction succeeds exactly if its revision exists and is not compacted yet.
  COMPACTS_FORWARD("compacts forward"),
  /// A write of `SampoClient` that succeeds takes effect once, however often it was sent, and one
  /// of unknown outcome at most once. None takes effect after a later write of the same client.
  TAKES_EFFECT_ONCE("takes effect once"),
  /// Two sessions never have a lock at the same time, by the clock of their owners.
  LOCK_HAS_ONE_OWNER("lock has one owner"),
  /// Each owner of a lock has a higher fencing token than the owners before it.
  FENCING_TOKENS_GROW("fencing tokens grow"),
  /// While members serve, a watch of `SampoClient` soon delivers each event to a waiting consumer.
  KEEPS_UP("keeps up");

  private final String text;

  Guarantee(String text) {
    this.text = text;
  }

  @Override
  public String toString() {
    return text;
  }
}
