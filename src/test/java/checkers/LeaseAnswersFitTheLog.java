package checkers;

import checkers.LeaseHistory.Lease;

/// Each response about a lease was true at some moment between its request and its arrival: no
/// lease is renewed or given keys after its end, and no existing lease is reported as missing
/// (guarantees L2, L3, L4).
public final class LeaseAnswersFitTheLog {

  private final LeaseHistory leases;

  public LeaseAnswersFitTheLog(LeaseHistory leases) {
    this.leases = leases;
  }

  /// Checks a response that implies that the lease exists.
  ///
  /// @param sent when the request was sent, in nanoseconds
  /// @param received when the response arrived
  /// @param what the request and the response, for the message of the violation
  public void saidToExist(long id, long sent, long received, Object what) {
    var existed = leases.of(id).stream().anyMatch(l -> l.began() <= received && endOf(l) >= sent);
    if (!existed) {
      throw violation(id, sent, received, what + " of a lease that does not exist");
    }
  }

  /// Checks a response that implies that the lease does not exist.
  public void saidToBeMissing(long id, long sent, long received, Object what) {
    var existed = leases.of(id).stream().anyMatch(l -> l.began() < sent && endOf(l) > received);
    if (existed) {
      throw violation(id, sent, received, what + " denies an existing lease");
    }
  }

  private long endOf(Lease lease) {
    var end = leases.end(lease);
    return end == null ? Long.MAX_VALUE : end.at();
  }

  private Violation violation(long id, long sent, long received, String what) {
    return Property.LEASE_ANSWERS_FIT_THE_LOG.violation(
        what
            + ": "
            + id
            + ", sent at "
            + sent
            + ", received at "
            + received
            + "; "
            + leases.of(id));
  }
}
